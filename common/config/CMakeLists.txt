tusk_library(common_config SRCS config_key.cc configuration.cc default_xml.cc hadoop_xml.cc
                           key_suffix.cc resource_managers.cc site_protections.cc site_warnings.cc
             DEPS common_base pugixml::pugixml)
tusk_program(tusk-default-xml SRCS default_xml_main.cc DEPS common_config)
tusk_test(common_config_test SRCS configuration_test.cc key_tables_test.cc hadoop_xml_test.cc resource_managers_test.cc
          DEPS common_config common_testing LABELS unit)
if(TUSK_TESTS)
  target_compile_definitions(common_config_test PRIVATE TUSK_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  add_test(NAME conf.default_xml_files_say_what_the_keys_declare
           COMMAND tusk-default-xml --check ${PROJECT_SOURCE_DIR}/conf)
  add_dependencies(unit_tests tusk-default-xml)
  set_tests_properties(conf.default_xml_files_say_what_the_keys_declare PROPERTIES LABELS unit,group:common)
endif()
