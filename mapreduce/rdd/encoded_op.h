// The base of libtusk's operators on encoded records (encoders.h), and how they get into the
// lineage. Their encoders and decoder travel within their bound bytes.
//
// Threads: an operator belongs to one task attempt.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "mapreduce/rdd/encoders.h"
#include "mapreduce/rdd/rdd_node.h"

namespace tusk::rdd {

// Writes an operator into the bound bytes of another. One without a descriptor is read as null.
Status WriteNestedOp(const mapreduce::OpSpec& op, Writer& out);
std::unique_ptr<Operator> ReadNestedOp(Reader& in);

class EncodedOp : public TaskOperator {
 public:
  using In = void;
  using Out = void;

  // Reads what WithEnds has written. The operator's own bound values follow in `in`.
  explicit EncodedOp(Reader& in);
  Status RunTask(TaskContext& task, Inputs& inputs) final;

 protected:
  using Each = std::function<Status(std::string_view key, std::string_view value)>;

  // Reads the inputs and gives records to out(), or sets result_ if this is an action.
  virtual Status Compute(TaskContext& task, Inputs& inputs) = 0;

  // These run a narrow input through its encoder, once for each input.
  Status Feed(Inputs& inputs, int input, PairSink& sink);
  Status ForEach(Inputs& inputs, int input, const Each& each);

  bool HasEncoder(int input) const { return encoders_[input] != nullptr; }
  PairSink& out() const { return static_cast<PairSink&>(*decoder_); }
  // Returns "Zip at job.cc:42, partition 3: ", with which messages begin.
  std::string Place() const;

 private:
  std::string place_;
  std::vector<std::unique_ptr<Operator>> encoders_;
  std::unique_ptr<Operator> decoder_;
};

// Gives Op, which has a constructor from a Reader, the Decode that its descriptor needs.
template <class Op>
struct EncodedOpOf : EncodedOp {
  using EncodedOp::EncodedOp;
  static std::unique_ptr<Operator> Decode(Reader& in) { return MakeOperator<Op>(in); }
};

// Returns `op`, an EncodedOp, with its place and its ends before its own bound bytes. The error of
// an input becomes the result.
StatusOr<mapreduce::OpSpec> WithEnds(const mapreduce::OpSpec& op, const std::string& name,
                                     std::span<const EncodedInput> inputs,
                                     const mapreduce::OpSpec& decoder, const Where& where);

// Adds `node`, whose operator is an EncodedOp. If it names no parents, each partition reads the
// partition of the same number of every input.
NodeHandle AddEncoded(mapreduce::LineageNode node, std::initializer_list<EncodedInput> inputs,
                      const mapreduce::OpSpec& decoder, const Where& where);

// Runs the EncodedOp `sink` on `partitions` (empty means all) and returns their results.
StatusOr<std::vector<std::string>> RunEncoded(const char* action, const mapreduce::OpSpec& sink,
                                              const EncodedInput& input, const Where& where,
                                              std::vector<int> partitions = {},
                                              std::string output_directory = {});

}  // namespace tusk::rdd
