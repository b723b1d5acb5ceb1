// Which values the options of a streaming job may have.
#include <strings.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "common/base/text.h"
#include "mapreduce/engine/plan/task_timeout.h"
#include "mapreduce/formats/file_input.h"
#include "mapreduce/formats/sequence_file.h"
#include "mapreduce/formats/text_encoding.h"
#include "mapreduce/streaming/field_selection.h"
#include "mapreduce/streaming/key_fields.h"
#include "mapreduce/streaming/line_protocol.h"
#include "mapreduce/streaming/streaming_job.h"
#include "mapreduce/streaming/streaming_phases.h"
#include "mapreduce/streaming/xml_input.h"

namespace tusk::mapreduce {
namespace {

Status Refused(const std::string& key, const std::string& value, const std::string& instead) {
  return UnimplementedError(key + "=" + value + " is not supported" +
                            (instead.empty() ? "" : "; " + instead));
}

// Settings that name a Java class, and those of them that there is a counterpart for.
struct ClassOption {
  const char* key;
  std::array<std::string_view, 8> known;  // by the simple name
  const char* instead;
};
constexpr ClassOption kClasses[] = {
    {stream_option::kInputFormat,
     {"TextInputFormat", "KeyValueTextInputFormat", "NLineInputFormat", "CombineTextInputFormat",
      "SequenceFileInputFormat", "SequenceFileAsTextInputFormat", "CombineSequenceFileInputFormat",
      "StreamInputFormat"},
     "`mapred streaming -help` lists the input formats"},
    {stream_option::kOutputFormat,
     {"TextOutputFormat", "SequenceFileOutputFormat"},
     "the output formats are TextOutputFormat and SequenceFileOutputFormat"},
    {stream_option::kComparator,
     {"KeyFieldBasedComparator", "Text$Comparator"},
     "the key comparator is KeyFieldBasedComparator"},
    {"mapreduce.job.output.group.comparator.class",
     {"KeyFieldBasedComparator", "Text$Comparator"},
     "the comparator of groups is KeyFieldBasedComparator"},
    {stream_option::kPartitioner,
     {"HashPartitioner", "KeyFieldBasedPartitioner"},
     "the partitioners are HashPartitioner and KeyFieldBasedPartitioner"},
    {"mapred.mapper.class", {}, "name a program by -mapper"},
    {"mapreduce.job.map.class", {}, "name a program by -mapper"},
    {"mapred.map.runner.class", {}, "name a program by -mapper"},
    {"mapred.combiner.class", {}, "name a program by -combiner"},
    {"mapreduce.job.combine.class", {}, "name a program by -combiner"},
    {"mapred.reducer.class", {}, "name a program by -reducer"},
    {"mapreduce.job.reduce.class", {}, "name a program by -reducer"},
    {"mapreduce.input.pathFilter.class", {}, "name the files by a pattern after -input"},
    {"mapreduce.output.lazyoutputformat.outputformat", {}, "use -lazyOutput"},
    {"stream.io.identifier.resolver.class", {}, ""},
    {stream_option::kRecordReader,
     {"StreamXmlRecordReader"},
     "the record reader is StreamXmlRecordReader"},
};

std::string_view SimpleName(std::string_view class_name) {
  return class_name.substr(class_name.rfind('.') + 1);
}

Status CheckClasses(const JobOptions& options) {
  for (const ClassOption& option : kClasses) {
    const std::string value = options.Get(option.key).value_or("");
    if (value.empty()) continue;
    const std::string_view simple = SimpleName(value);
    if (std::find(option.known.begin(), option.known.end(), simple) != option.known.end()) continue;
    return Refused(option.key, value, option.instead);
  }
  return Status::Ok();
}

// "org.apache.hadoop.mapred.lib.TokenCountMapper": packages in small letters, then a class.
bool IsJavaClass(std::string_view command) {
  const std::string_view simple = SimpleName(command);
  if (simple.size() == command.size() || simple.empty()) return false;
  const auto is_word = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '.' || c == '$';
  };
  const std::string_view package = command.substr(0, command.size() - simple.size());
  return std::all_of(command.begin(), command.end(), is_word) &&
         std::isupper(static_cast<unsigned char>(simple[0])) != 0 &&
         std::none_of(package.begin(), package.end(),
                      [](char c) { return std::isupper(static_cast<unsigned char>(c)) != 0; }) &&
         std::count(command.begin(), command.end(), '.') > 1;
}

Status CheckCommands(const JobOptions& options) {
  constexpr std::pair<const char*, const char*> kCommands[] = {
      {stream_option::kMapper, "-mapper"},
      {stream_option::kCombiner, "-combiner"},
      {stream_option::kReducer, "-reducer"}};
  for (const auto& [key, flag] : kCommands) {
    const std::string command = options.Get(key).value_or("");
    if (command.empty() || command == "NONE" || IsIdentity(command)) continue;
    if (const std::string_view role = flag; IsFieldSelection(command) && role != "-combiner") {
      RETURN_IF_ERROR(FieldSelection::Of(options, role == "-mapper").status());
      continue;
    }
    if (IsJavaClass(command)) {
      return UnimplementedError(std::string(flag) + " " + command +
                                ": Java classes are not supported; name a program");
    }
    const auto words = SplitCommand(command);
    if (!words.ok()) return words.status().WithContext(flag);
  }
  return Status::Ok();
}

Status CheckNumbers(const JobOptions& options) {
  struct Number {
    const char* key;
    int64_t least;
  };
  constexpr Number kNumbers[] = {
      {stream_option::kReduces, 0},         {stream_option::kMapKeyFields, 0},
      {stream_option::kReduceKeyFields, 0}, {stream_option::kPartitionFields, 0},
      {stream_option::kTruncateLimit, -1},  {stream_option::kMapMemory, -1},
      {stream_option::kReduceMemory, -1},   {kTaskTimeoutKey, 0},
  };
  for (const auto& [key, least] : kNumbers) {
    const std::string text = options.Get(key).value_or("");
    if (text.empty()) continue;
    if (!ParseNumberWithin<int64_t>(text, least).has_value()) {
      return InvalidArgumentError(std::string(key) + "=" + text + ": a number of at least " +
                                  std::to_string(least) + " is expected");
    }
  }
  return Status::Ok();
}

Status CheckRecordReader(const JobOptions& options) {
  if (!options.Get(stream_option::kRecordReader).has_value()) return Status::Ok();
  if (!options.Get(kXmlBeginMark).has_value() || !options.Get(kXmlEndMark).has_value()) {
    return InvalidArgumentError(
        "-inputreader needs two marks, such as StreamXmlRecordReader,begin=<page>,end=</page>");
  }
  if (constexpr char kSlow[] = "stream.recordreader.slowmatch"; IsTrue(options.Get(kSlow))) {
    return Refused(kSlow, "true", "the marks are plain text");
  }
  return Status::Ok();
}

// What Hadoop does beside programs that read and write lines.
Status CheckOthers(const JobOptions& options) {
  for (const char* key : {stream_option::kMapInput, stream_option::kMapOutput,
                          stream_option::kReduceInput, stream_option::kReduceOutput}) {
    const std::string value = options.Get(key).value_or("text");
    for (const char* other : {"rawbytes", "typedbytes"}) {
      if (::strcasecmp(value.c_str(), other) == 0) {
        return Refused(key, value,
                       "programs read and write lines of text (-io text or keyonlytext)");
      }
    }
  }
  if (IsTrue(options.Get("mapreduce.job.skiprecords"))) {
    return Refused("mapreduce.job.skiprecords", "true", "let the program skip what it cannot read");
  }
  for (const char* key : {"mapreduce.map.skip.maxrecords", "mapreduce.reduce.skip.maxgroups",
                          "stream.minRecWrittenToEnableSkip_"}) {
    if (NumberOption(options, key, 0) > 0) {
      return Refused(key, *options.Get(key), "let the program skip what it cannot read");
    }
  }
  return Status::Ok();
}

}  // namespace

int64_t NumberOption(const JobOptions& options, const char* key, int64_t fallback) {
  return ParseNumber<int64_t>(options.Get(key).value_or("")).value_or(fallback);
}

bool IsIdentity(const std::string& command) {
  return command.empty() || command == "org.apache.hadoop.mapred.lib.IdentityMapper" ||
         command == "org.apache.hadoop.mapred.lib.IdentityReducer";
}

bool IsAggregate(const std::string& command) {
  return ::strcasecmp(command.c_str(), "aggregate") == 0;
}

bool IsKeyOnly(const JobOptions& options, const char* key) {
  return ::strcasecmp(options.Get(key).value_or("").c_str(), "keyonlytext") == 0;
}

bool WritesKeysOnly(const JobOptions& options) {
  const std::string reducer = options.Get(stream_option::kReducer).value_or("");
  if (options.Get(stream_option::kReduces) == "0" || IsIdentity(reducer)) {
    const std::string mapper = options.Get(stream_option::kMapper).value_or("");
    return !IsIdentity(mapper) && !IsFieldSelection(mapper) &&
           IsKeyOnly(options, stream_option::kMapOutput);
  }
  if (IsFieldSelection(reducer)) {
    const auto selection = FieldSelection::Of(options, /*is_map=*/false);
    return selection.ok() && !selection->selects_both();
  }
  return !IsAggregate(reducer) && IsKeyOnly(options, stream_option::kReduceOutput);
}

Status CheckStreamingOptions(const JobOptions& options) {
  RETURN_IF_ERROR(CheckClasses(options));
  RETURN_IF_ERROR(CheckCommands(options));
  RETURN_IF_ERROR(CheckNumbers(options));
  RETURN_IF_ERROR(CheckRecordReader(options));
  RETURN_IF_ERROR(CheckOthers(options));
  for (const char* key : {stream_option::kComparatorOptions, stream_option::kPartitionerOptions}) {
    const auto parsed = KeyFields::Parse(options.Get(key).value_or(""), "\t");
    if (!parsed.ok()) return parsed.status().WithContext(key);
  }
  RETURN_IF_ERROR(CheckEncodingName(options.Get(kInputEncoding).value_or("")));
  if (options.Get(stream_option::kOutputFormat)
          .value_or("")
          .ends_with("SequenceFileOutputFormat")) {
    if (WritesKeysOnly(options)) {
      return UnimplementedError(
          "a sequence file of keys without values is not supported; write text");
    }
    return SequenceCompression(options).status();
  }
  return OutputCompression(options.Get(output_option::kCompress),
                           options.Get(output_option::kCodec))
      .status();
}

std::vector<std::string> StreamingWarnings(const JobOptions& options) {
  struct Pair {
    const char* options_key;
    const char* class_key;
    const char* class_name;
  };
  constexpr Pair kPairs[] = {
      {stream_option::kComparatorOptions, stream_option::kComparator,
       "org.apache.hadoop.mapreduce.lib.partition.KeyFieldBasedComparator"},
      {stream_option::kPartitionerOptions, stream_option::kPartitioner,
       "org.apache.hadoop.mapred.lib.KeyFieldBasedPartitioner"},
  };
  std::vector<std::string> warnings;
  for (const Pair& pair : kPairs) {
    if (options.Get(pair.options_key).value_or("").empty()) continue;
    if (SimpleName(options.Get(pair.class_key).value_or("")) == SimpleName(pair.class_name)) {
      continue;
    }
    warnings.push_back(std::string(pair.options_key) + " has no effect without " + pair.class_key +
                       "=" + pair.class_name);
  }
  // A job needs all of its tasks, and takes all the slots that it gets; nobody is told of its end.
  // Debug scripts are not run by Hadoop on YARN either.
  for (const char* key :
       {"mapreduce.map.failures.maxpercent", "mapreduce.reduce.failures.maxpercent",
        "mapreduce.job.running.map.limit", "mapreduce.job.running.reduce.limit",
        "mapreduce.job.end-notification.url", "mapreduce.map.debug.script",
        "mapreduce.reduce.debug.script"}) {
    const std::string value = options.Get(key).value_or("");
    if (!value.empty() && value != "0") {
      warnings.push_back(std::string(key) + "=" + value + " is not supported and has no effect");
    }
  }
  return warnings;
}

}  // namespace tusk::mapreduce
