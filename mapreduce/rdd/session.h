// The members of Session (mapreduce/api/program.h) with which an RDD program begins.
//
//   int main(int argc, char** argv) {
//     auto session = tusk::Session::Open(argc, argv);   // the first statement
//     auto words = session.TextFile(session.args().at(0)).FlatMap<std::string_view>(...);
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "mapreduce/api/program.h"
#include "mapreduce/rdd/broadcast.h"
#include "mapreduce/rdd/rdd.h"

namespace tusk {

template <class T>
Rdd<T> Session::Parallelize(const std::vector<T>& records, int partitions, Where where) {
  static_assert(Serializable<T>, "Parallelize: give the record type a Codec");
  const int count = partitions > 0 ? partitions : std::max(1, engine_->default_parallelism());
  std::vector<mapreduce::PartitionInput> inputs;
  for (int p = 0; p < count; ++p) {
    const size_t begin = records.size() * static_cast<size_t>(p) / static_cast<size_t>(count);
    const size_t end = records.size() * static_cast<size_t>(p + 1) / static_cast<size_t>(count);
    const std::vector<T> part(records.begin() + static_cast<std::ptrdiff_t>(begin),
                              records.begin() + static_cast<std::ptrdiff_t>(end));
    inputs.push_back({Encoded(part), {}, 0});
  }
  return Rdd<T>(rdd::AddSource(engine_, mapreduce::DescriptorOf<rdd::ParallelizeOp<T>>(),
                               "Parallelize", std::move(inputs), where));
}

template <class T>
tusk::Broadcast<T> Session::Broadcast(T value) {
  static_assert(Serializable<T>, "Broadcast: give the value's type a Codec");
  const mapreduce::BroadcastId id = engine_->AddBroadcast(Encoded(value));
  return tusk::Broadcast<T>(id, std::make_shared<const T>(std::move(value)));
}

}  // namespace tusk
