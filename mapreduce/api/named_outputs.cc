#include "mapreduce/api/named_outputs.h"

#include <algorithm>
#include <cstdio>

#include "client/file_system.h"
#include "common/base/utf8.h"

namespace tusk::mapreduce {
namespace {

// Each open file holds buffers and a pipeline of DataNodes.
constexpr size_t kMostFiles = 500;

bool IsControl(char c) {
  return static_cast<unsigned char>(c) < ' ';
}

// Names often come from the data. None may leave the attempt's folder or meet the committer's own.
bool IsSafe(std::string_view name) {
  const std::string path = "/" + std::string(name) + "/";
  const auto holds = [&path](const char* part) { return path.find(part) != std::string::npos; };
  return std::ranges::none_of(name, IsControl) && !holds("//") && !holds("/./") && !holds("/../") &&
         !holds(":") && !holds("/_temporary/") && !holds("/_SUCCESS/");
}

}  // namespace

StatusOr<std::string> OutputBaseName(const TaskContext& task, const JobOptions& options) {
  const std::string key = "mapreduce.output.basename";
  const std::string name = options.Get(key).value_or(task.Option(key).value_or("part"));
  if (IsSafe(name) && name.find('/') == std::string::npos) return name;
  return InvalidArgumentError(key + " cannot be " + Quoted(name) +
                              ": give the beginning of a file name, without \"/\" or \":\"");
}

std::string TaskFileName(std::string_view name, bool of_mapper, int partition) {
  char suffix[32];
  std::snprintf(suffix, sizeof(suffix), "-%c-%05d", of_mapper ? 'm' : 'r', partition);
  return std::string(name) + suffix;
}

std::string Quoted(std::string_view text) {
  std::string shown(Utf8Prefix(text, 60));
  std::ranges::replace_if(shown, IsControl, ' ');
  return "\"" + shown + (shown.size() < text.size() ? "...\"" : "\"");
}

StatusOr<std::string> NamedOutputs::Prepare(std::string_view name) {
  const std::string what = "Named output " + Quoted(name);
  ASSIGN_OR_RETURN(const std::string base, OutputBaseName(*task_, *options_));
  if (name == base || !IsSafe(name)) {
    return InvalidArgumentError(
        what +
        " cannot be used: give a path within the output folder, such "
        "as \"errors\" or \"2024/part\", without \"..\" or \":\" and other than " +
        Quoted(base));
  }
  if (files_.size() == kMostFiles) {
    return ResourceExhaustedError(what + " is one more than the " + std::to_string(kMostFiles) +
                                  " that a task may write: use fewer names or more reducers");
  }
  const auto directory = task_->OutputDirectory();
  if (of_mapper_ && directory.status().code() == Code::kFailedPrecondition) {
    return UnimplementedError(what +
                              ": mappers can write files only in a job without reducers; "
                              "emit the record and let the reducer write it");
  }
  RETURN_IF_ERROR(directory.status());
  // One folder at a time, so that the folder of a job that was given up does not come back.
  for (size_t slash = 0; (slash = name.find('/', slash + 1)) != std::string_view::npos;) {
    RETURN_IF_ERROR(task_->file_system().Mkdirs(
        *directory + "/" + std::string(name.substr(0, slash)), {0777}, /*create_parent=*/false));
  }
  return TaskFileName(name, of_mapper_, task_->attempt().partition);
}

Status NamedOutputs::OtherTypes(std::string_view name) {
  return InvalidArgumentError(
      "Named output " + Quoted(name) +
      " was begun with another format or other types: keep to one for each name");
}

Status NamedOutputs::Close() {
  for (const auto& [name, file] : files_) {
    ASSIGN_OR_RETURN(const int64_t bytes, file->Close());
    task_->counters().Add(counter::kFileSystemGroup, counter::kHdfsBytesWritten, bytes);
  }
  return Status::Ok();
}

}  // namespace tusk::mapreduce
