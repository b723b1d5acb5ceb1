// Word count without a combiner, so that each word of the text goes through the shuffle:
// tusk job run wordcount-uncombined IN... OUT
#include <tusk/mapreduce.h>

struct SplitIntoWords final : tusk::Mapper<int64_t, std::string_view, std::string_view, int64_t> {
  void Map(int64_t /*offset*/, std::string_view line, Context& context) override {
    for (std::string_view word : tusk::Words(line)) context.Emit(word, 1);
  }
};

struct Sum final : tusk::Reducer<std::string_view, int64_t, std::string_view, int64_t> {
  void Reduce(std::string_view word, Values& counts, Context& context) override {
    int64_t sum = 0;
    for (int64_t count : counts) sum += count;
    context.Emit(word, sum);
  }
};

struct WordCount {
  using Input = tusk::TextInput;
  using Mapper = SplitIntoWords;
  using Reducer = Sum;
  using Output = tusk::TextOutput;
};

int main(int argc, char** argv) {
  return tusk::Program::Open(argc, argv).Run<WordCount>("word count");
}
