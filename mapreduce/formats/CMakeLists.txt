tusk_library(
  mapreduce_formats
  SRCS file_input.cc file_systems.cc line_reader.cc line_splits.cc text.cc text_encoding.cc damaged_text.cc fixed_length.cc output_file.cc
       combined_input.cc decoded_source.cc java_writable.cc sequence_codec.cc sequence_file.cc
  DEPS Iconv::Iconv mapreduce_api mapreduce_plan client common_base common_config common_io)
tusk_test(mapreduce_formats_test SRCS line_reader_test.cc file_input_test.cc text_encoding_test.cc sequence_codec_test.cc
                                       output_file_test.cc
          DEPS mapreduce_formats common_testing
          LABELS unit)
tusk_library(mapreduce_avro_values SRCS avro_values.cc DEPS mapreduce_formats common_base)
