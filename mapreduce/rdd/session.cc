#include "mapreduce/rdd/session.h"

#include "mapreduce/formats/file_input.h"

namespace tusk {

Rdd<std::string_view> Session::TextFile(const std::string& path, int partitions, Where where) {
  rdd::NodeHandle failed{engine_, {}, 0, {}};
  const auto options =
      mapreduce::JobOptions().Over([this](std::string_view key) { return engine_->Option(key); });
  auto inputs = mapreduce::SplitFiles(
      file_system(), options, mapreduce::InputPaths(file_system(), path), /*record_bytes=*/1,
      /*at_least=*/partitions);
  if (!inputs.ok()) {
    failed.error = inputs.status();
    return Rdd<std::string_view>(failed);
  }
  return Rdd<std::string_view>(rdd::AddSource(engine_, mapreduce::DescriptorOf<rdd::TextFileOp>(),
                                              "TextFile " + path, std::move(inputs).value(),
                                              where));
}

}  // namespace tusk
