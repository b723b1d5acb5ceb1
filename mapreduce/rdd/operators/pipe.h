// Sends a collection through another program.
#pragma once

#include <map>

#include "mapreduce/rdd/rdd.h"

namespace tusk {
namespace rdd {

template <class T>
struct LineEncoder final : Encoder<T, void> {
  static std::unique_ptr<Operator> Decode(Reader&) { return MakeOperator<LineEncoder>(); }

  Status Push(std::span<const T> batch) override {
    this->value_bytes.clear();
    for (const T& record : batch) {
      Writable<T>::AppendText(record, &this->value_bytes);
      this->value_bytes.push_back('\n');
    }
    return this->sink().Add("", this->value_bytes);
  }
};

TUSK_EXPORT NodeHandle AddPipe(const EncodedInput& lines, const std::string& command,
                               const std::map<std::string, std::string>& environment,
                               const Where& where);

}  // namespace rdd

// Runs `command` once for each partition, with the records as lines on its input, and gives the
// lines that it prints. The command is split at blanks outside of quotes; no shell runs. It must
// read all its input and end with 0, or the attempt fails with the last lines of its stderr.
template <class T>
Rdd<std::string> Pipe(const Rdd<T>& records, const std::string& command,
                      const std::map<std::string, std::string>& environment = {},
                      Where where = Where::current()) {
  static_assert(
      HasText<T>,
      "Pipe: give the record's type a tusk::Writable with AppendText, or Map it to a string");
  if constexpr (HasText<T>) {
    return Rdd<std::string>(rdd::AddPipe({records.node(), rdd::SpecOf<rdd::LineEncoder<T>>()},
                                         command, environment, where));
  }
  return {};
}

}  // namespace tusk
