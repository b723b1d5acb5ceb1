#include "mapreduce/rdd/partitioning.h"

#include <cinttypes>
#include <cstdio>

#include "mapreduce/api/partitioner.h"

namespace tusk {
namespace {

struct HashFunction final : rdd::PartitionFunction {
  static constexpr const char* kKind = "hash";
  static std::unique_ptr<Operator> Decode(Reader&) { return std::make_unique<HashFunction>(); }

  int64_t Partition(std::string_view key, int partitions) override {
    return partitions == 1 ? 0 : HashPartitioner().Partition(key, key, partitions);
  }
};

}  // namespace

std::shared_ptr<const rdd::Partitioner> rdd::MakePartitioner(mapreduce::OpSpec function,
                                                             const std::type_info* key) {
  // Names are compared within the driver only, so an address may stand for the code.
  Writer identity;
  identity.Raw(function.descriptor);
  identity.String(function.bound);
  char name[64];
  std::snprintf(name, sizeof(name), "%s %016" PRIx64, function.descriptor->kind,
                mapreduce::HashBytes(identity.str()));
  return std::make_shared<Partitioner>(Partitioner{name, std::move(function), key});
}

Partitioning HashPartitioning(int partitions) {
  return {partitions, std::make_shared<rdd::Partitioner>(rdd::Partitioner{
                          HashFunction::kKind, {mapreduce::DescriptorOf<HashFunction>()}})};
}

}  // namespace tusk
