#include "mapreduce/rdd/encoded_op.h"

#include "mapreduce/engine/plan/code_registry.h"

namespace tusk::rdd {

using mapreduce::OpSpec;

Status BadRecordBytes() {
  return DataLossError(
      "a record does not decode: the Decode of its type must read just what its Encode writes");
}

Status WriteNestedOp(const OpSpec& op, Writer& out) {
  std::optional<mapreduce::RemoteOp> remote;
  if (op.descriptor != nullptr) {
    ASSIGN_OR_RETURN(remote, mapreduce::NameOf(op));
  }
  Codec<decltype(remote)>::Encode(remote, out);
  return Status::Ok();
}

std::unique_ptr<Operator> ReadNestedOp(Reader& in) {
  std::optional<mapreduce::RemoteOp> remote;
  Codec<decltype(remote)>::Decode(in, remote);
  if (!remote.has_value() || !in.ok()) return nullptr;
  auto op = mapreduce::Rebuild(*remote);
  if (op.ok()) return std::move(op).value();
  in.Fail();
  return nullptr;
}

EncodedOp::EncodedOp(Reader& in) {
  in.String(&place_);
  uint64_t count = 0;
  in.Varint(&count);
  while (encoders_.size() < count && in.ok()) encoders_.push_back(ReadNestedOp(in));
  decoder_ = ReadNestedOp(in);
}

Status EncodedOp::RunTask(TaskContext& task, Inputs& inputs) {
  if (decoder_ == nullptr) return Compute(task, inputs);
  out().set_next(next());
  out().partition = partition_;
  RETURN_IF_ERROR(Compute(task, inputs));
  return out().Finish(task);
}

Status EncodedOp::Feed(Inputs& inputs, int input, PairSink& sink) {
  sink.input = input;
  encoders_[input]->set_next(&sink);
  return encoders_[input]->Run(*task_, inputs);
}

Status EncodedOp::ForEach(Inputs& inputs, int input, const Each& each) {
  struct Calling final : PairSink {
    explicit Calling(const Each& function) : each(function) {}
    Status Add(std::string_view key, std::string_view value) override { return each(key, value); }
    const Each& each;
  } sink(each);
  return Feed(inputs, input, sink);
}

std::string EncodedOp::Place() const {
  return place_ + ", partition " + std::to_string(partition_) + ": ";
}

StatusOr<OpSpec> WithEnds(const OpSpec& op, const std::string& name,
                          std::span<const EncodedInput> inputs, const OpSpec& decoder,
                          const Where& where) {
  Writer out;
  out.String(name + " at " + PlaceOf(where));
  out.Varint(inputs.size());
  for (const EncodedInput& input : inputs) {
    RETURN_IF_ERROR(input.node.error);
    RETURN_IF_ERROR(WriteNestedOp(input.encoder, out));
  }
  RETURN_IF_ERROR(WriteNestedOp(decoder, out));
  return OpSpec{op.descriptor, out.Take() + op.bound};
}

NodeHandle AddEncoded(mapreduce::LineageNode node, std::initializer_list<EncodedInput> inputs,
                      const OpSpec& decoder, const Where& where) {
  const NodeHandle& first = inputs.begin()->node;
  node.name = node.op.descriptor->kind;
  auto op = WithEnds(node.op, node.name, inputs, decoder, where);
  if (!op.ok()) return Failed(op.status());
  node.op = std::move(op).value();
  if (node.parents.empty()) {
    node.partitions = first.partitions;
    for (const EncodedInput& input : inputs) {
      node.parents.emplace_back(mapreduce::NarrowDependency{.parent = input.node.id});
    }
  }
  return AddNode(*first.engine, std::move(node), where);
}

StatusOr<std::vector<std::string>> RunEncoded(const char* action, const OpSpec& sink,
                                              const EncodedInput& input, const Where& where,
                                              std::vector<int> partitions,
                                              std::string output_directory) {
  const auto op = WithEnds(sink, action, {&input, 1}, {}, where);
  if (!op.ok()) return AtPlace(op.status(), action, where);
  ASSIGN_OR_RETURN(mapreduce::JobResult result,
                   RunAction(input.node, op->descriptor, op->bound, action, where,
                             std::move(output_directory), std::move(partitions)));
  return std::move(result.results);
}

}  // namespace tusk::rdd
