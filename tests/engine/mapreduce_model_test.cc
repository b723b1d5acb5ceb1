// Each feature and format of MapReduce against a sequential model, and what bad input gives.
#include <tusk/rdd.h>

#include "mapreduce/streaming/streaming_job.h"
#include "tests/engine/troubled_jobs.h"

namespace tusk::mapreduce {
namespace {

using std::string_view;
using Key = std::pair<string_view, int32_t>;

constexpr const char* kCodecs[] = {"gzip", "deflate", "bzip2", "zstd", "lz4", "snappy"};

INSTANTIATE_TEST_SUITE_P(Modes, TroubledJobs, testing::Values(JobMode::kDisk, JobMode::kMemory),
                         [](const auto& mode) { return std::string(JobModeName(mode.param)); });

int32_t Number(string_view text) {
  return std::stoi(std::string(text));
}

void ExpectOneLine(const StatusOr<JobResult>& result, const std::string& part) {
  EXPECT_THAT(result, MessageContains(part));
  EXPECT_EQ(result.status().message().find('\n'), std::string::npos) << result.status().message();
}

// Order.

struct ToKey : Troubled<Mapper<string_view, string_view, Key, NullWritable>> {
  void Map(string_view place, string_view number, Context& context) override {
    context.Increment("test", "mapped");
    context.Emit({place, Number(number)}, {});
  }
};
// Takes the place from the group's first key, and each number from the current one.
struct FromKey : Troubled<Reducer<Key, NullWritable, string_view, int32_t>> {
  void Reduce(const Key& key, Values& values, Context& context) override {
    const string_view place = key.first;
    for ([[maybe_unused]] const NullWritable value : values) context.Emit(place, key.second);
  }
};
// Orders by place and then by falling number, unless the job asks for one of the usual mistakes.
struct ChosenOrder {
  void Setup(TaskAttemptContext& context) { mistake = context.Option("mistake").value_or(""); }
  int Compare(const Key& a, const Key& b) {
    if (mistake.empty()) {
      return a.first != b.first ? a.first.compare(b.first)
                                : (a.second < b.second) - (a.second > b.second);
    }
    if (mistake == "always less") return -1;
    if (mistake == "never equal") return a < b ? -1 : 1;
    if (mistake == "never less") return a != b;
    if (mistake == "overflow") return static_cast<int32_t>(int64_t{a.second} - b.second);
    return a == b ? 0 : static_cast<int>(random.Below(3)) - 1;
  }
  std::string mistake;
  Random random{1};
};
struct SecondarySort {
  using Input = KeyValueTextInput;
  using Mapper = ToKey;
  using Partitioner = ByFirst;
  using SortComparator = ChosenOrder;
  using GroupingComparator = ByFirst;
  using Reducer = FromKey;
  using Output = TextOutput;
};
struct TotalSort : SecondarySort {
  using Partitioner = TotalOrderPartitioner;
};

std::vector<Reading> InChosenOrder(std::vector<Reading> readings) {
  std::ranges::sort(readings, [](const Reading& a, const Reading& b) {
    return std::tie(a.first, b.second) < std::tie(b.first, a.second);
  });
  return readings;
}

std::map<std::string, int32_t> Highest(const std::vector<Reading>& readings) {
  const std::vector<Reading> ordered = InChosenOrder(readings);
  return {ordered.begin(), ordered.end()};
}

int64_t Groups(const JobResult& result) {
  return result.counters.Get(counter::kTaskGroup, counter::kReduceInputGroups);
}

TEST_P(TroubledJobs, ASecondarySortGivesEachGroupItsValuesInOrder) {
  ASSERT_OK_AND_ASSIGN(const JobResult result, InTrouble(NewJob<SecondarySort>()));
  Lines lines = ReadLines();
  std::ranges::stable_sort(lines, {},
                           [](string_view line) { return line.substr(0, line.find('\t')); });
  EXPECT_EQ(lines, LinesOf(InChosenOrder(readings_)));
  EXPECT_EQ(Groups(result), std::ssize(Highest(readings_)));
}

struct SamePlace {
  template <class K>
  int Compare(const K& a, const K& b) const {
    return a.first.compare(b.first);
  }
};
struct WithoutPartitioner {
  using Input = KeyValueTextInput;
  using Mapper = ToKey;
  using Reducer = FromKey;
  using Output = TextOutput;
};
struct GroupedByFirst : WithoutPartitioner {
  using GroupingComparator = ByFirst;
};
struct GroupedByPlace : WithoutPartitioner {
  using GroupingComparator = SamePlace;
};
struct SortedByPlace : WithoutPartitioner {
  using SortComparator = SamePlace;
};
struct HashedGroups : GroupedByFirst {
  using Partitioner = HashPartitioner;
};

TEST_P(TroubledJobs, AJobWithoutAPartitionerKeepsItsGroupsWhole) {
  for (Job job : {NewJob<GroupedByFirst>("in", "first"), NewJob<GroupedByPlace>("in", "grouped"),
                  NewJob<SortedByPlace>("in", "sorted")}) {
    ASSERT_OK_AND_ASSIGN(const JobResult result, job.Run());
    EXPECT_EQ(Groups(result), std::ssize(Highest(readings_))) << job.output();
  }
  EXPECT_THAT(NewJob<HashedGroups>().Run(), MessageContains("leave out the job's Partitioner"));
}

TEST_P(TroubledJobs, ATotalOrderHasEvenRangesAndKeepsGroupsWhole) {
  ASSERT_OK_AND_ASSIGN(const JobResult result, InTrouble(NewJob<TotalSort>()));
  EXPECT_EQ(ReadLines(), LinesOf(InChosenOrder(readings_)));
  EXPECT_EQ(Groups(result), std::ssize(Highest(readings_)));
  EXPECT_EQ(result.counters.Get("test", "mapped"), kRecords);
  for (const std::string part : {"0", "1", "2", "3"}) {
    EXPECT_NEAR(ReadLines("out/part-r-0000" + part).size(), kRecords / 4, kRecords / 10);
  }
}

TEST_P(TroubledJobs, ATotalOrderSamplesOneLargeFileAmongManySmallOnes) {
  std::filesystem::create_directory(Path("mixed"));
  WriteLines("mixed/large", ReadLines("in"));
  for (int i = 0; i < 300; ++i) WriteLines("mixed/small" + std::to_string(i), {"z\t1"});
  ASSERT_OK(NewJob<TotalSort>("mixed").Run());
  for (const std::string part : {"0", "1", "2", "3"}) {
    EXPECT_LT(ReadLines("out/part-r-0000" + part).size(), kRecords / 2);
  }
}

TEST_P(TroubledJobs, AKeyOfHadoop1CountsUnderItsNewName) {
  Job job = NewJob<TotalSort>();
  job.Set("mapred.output.compress", "true");
  ASSERT_OK(job.Run());
  EXPECT_EQ(Files("out/part-*.deflate").size(), 4u);
}

TEST_P(TroubledJobs, ATotalOrderTakesEqualKeysAndNoKeys) {
  const Lines equal(kRecords, "everywhere\t123456789");
  WriteLines("in", equal);
  ASSERT_OK(InTrouble(NewJob<TotalSort>()));
  EXPECT_EQ(ReadLines("out/part-r-00000"), equal);
  WriteLines("empty-file", {});
  std::filesystem::create_directory(Path("empty-folder"));
  for (const std::string in : {"empty-file", "empty-folder"}) {
    ASSERT_OK(NewJob<TotalSort>(in, in + ".out").Run());
    EXPECT_EQ(Files(in + ".out/part-*").size(), 4u);
  }
}

TEST_P(TroubledJobs, AComparatorThatContradictsItselfFailsTheJobInOneLine) {
  for (const char* mistake : {"always less", "never equal", "never less", "overflow", "random"}) {
    SCOPED_TRACE(mistake);
    for (Job job : {NewJob<SecondarySort>(), NewJob<TotalSort>()}) {
      job.Set("mistake", mistake);
      job.SetReducers(std::string(mistake) == "overflow" ? 1 : 2);
      ExpectOneLine(job.Run(), "Comparison method violates its general contract!");
    }
  }
}

// Inputs.

struct Parse : Troubled<Mapper<string_view, string_view, string_view, int32_t>> {
  void Map(string_view place, string_view number, Context& context) override {
    context.Emit(place, Number(number));
  }
};
struct PassOn : Troubled<Mapper<string_view, int32_t, string_view, int32_t>> {
  void Map(string_view place, int32_t number, Context& context) override {
    context.Emit(place, number);
  }
};
struct Max : Reducer<string_view, int32_t, string_view, int32_t> {
  void Reduce(string_view place, Values& numbers, Context& context) override {
    int32_t most = INT32_MIN;
    for (const int32_t number : numbers) most = std::max(most, number);
    context.Emit(place, most);
  }
};
struct AroundPivot {
  void Setup(TaskAttemptContext& context) { pivot = context.Option("pivot").value_or("place2"); }
  int Partition(string_view place, string_view, int) const { return place < pivot ? 1 : 0; }
  std::string pivot;
};
struct Copy {
  using Input = KeyValueTextInput;
  using Mapper = Parse;
  using Output = TextOutput;
};
struct Maxima : Copy {
  using Combiner = Max;
  using Partitioner = AroundPivot;
  using SortComparator = std::greater<>;
  using Reducer = Troubled<Max>;
};
struct ToSequence : Copy {
  using Output = SequenceFileOutput;
};
struct FromSequence : Copy {
  using Input = SequenceFileInput<string_view, int32_t>;
  using Mapper = PassOn;
};

TEST_P(TroubledJobs, APartitionerReadsOptionsAndACombinerFollowsTheComparator) {
  Job job = NewJob<Maxima>();
  job.Set("pivot", "place3");
  ASSERT_OK(InTrouble(job));
  const Lines model = LinesOf(Highest(readings_));
  EXPECT_EQ(ReadLines(), Lines(model.rbegin(), model.rend()));
  EXPECT_TRUE(ReadLines("out/part-r-00000").back().starts_with("place3\t"));
}

TEST_P(TroubledJobs, SeveralInputsHaveFormatsAndMappersOfTheirOwn) {
  const Lines lines = LinesOf(readings_);
  WriteLines("a", {lines.begin(), lines.begin() + kRecords / 2});
  WriteLines("b", {lines.begin() + kRecords / 2, lines.end()});
  ASSERT_OK(NewJob<ToSequence>("b", "sequence").Run());
  Job job = NewJob<Maxima>("a");
  job.AddInput<FromSequence::Input, PassOn>(Path("sequence"));
  ASSERT_OK(InTrouble(job));
  EXPECT_EQ(Sorted(ReadLines()), LinesOf(Highest(readings_)));
  job.SetReducers(0);
  job.SetOutput(Path("map-only"));
  ASSERT_OK(InTrouble(job));
  EXPECT_EQ(ReadLines("map-only/part-m-*"), lines);
  job.AddInput<KeyValueTextInput, ToKey>(Path("a"));
  ExpectOneLine(job.Run(), "Type mismatch");
}

struct NameFile : Troubled<Mapper<int64_t, string_view, string_view, string_view>> {
  void Map(int64_t, string_view line, Context& context) override {
    context.Emit(context.input_file(), line);
  }
};
template <class I>
struct LinesWithFiles : Copy {
  using Input = I;
  using Mapper = NameFile;
};

TEST_P(TroubledJobs, TinyFilesShareMappersThatKnowEachRecordsFile) {
  std::filesystem::create_directory(Path("tiny"));
  Lines model;
  for (int i = 10'000; i < 12'500; ++i) {
    const std::string name = "tiny/" + std::to_string(i);
    const Lines lines(random_.Below(3), std::to_string(random_.Next()));
    WriteLines(name, lines);
    for (const std::string& line : lines) model.push_back(Path(name) + "\t" + line);
  }
  ASSERT_OK(InTrouble(NewJob<LinesWithFiles<CombinedInput<TextInput>>>("tiny")));
  EXPECT_EQ(Sorted(ReadLines()), model);
  EXPECT_EQ(Files("out/part-*").size(), 3u);
}

TEST_P(TroubledJobs, CombinedSplitsKeepToOneWorkerAndLeftoversGoTogether) {
  JobOptions options;
  options.Set(kSplitBytes, "20");
  std::vector<PartitionInput> splits;
  for (const char* host : {"a", "b", "a", "b", "a", "b"}) splits.push_back({"", {host}, 10});
  ASSERT_OK_AND_ASSIGN(splits, CombineSplits(program_.file_system(), options, splits));
  ASSERT_EQ(splits.size(), 3u);
  EXPECT_EQ(splits[0].hosts, Lines{"a"});
  EXPECT_EQ(splits[1].hosts, Lines{"b"});
  EXPECT_EQ(splits[2].hosts, Lines{});
}

TEST_P(TroubledJobs, EachMapperGetsSoManyLinesOrWholeRecordsOfAFixedLength) {
  Lines records;
  Lines model;
  for (int i = 0; i < kRecords; ++i) {
    records.push_back(std::to_string(1'000'000'000'000'000'000 + random_.Below(1ULL << 60)));
    model.push_back(Path("in") + "\t" + records.back());
  }
  WriteLines("in", records);
  Job by_lines = NewJob<LinesWithFiles<NLineInput>>();
  by_lines.Set(kLinesPerMap, "7000");
  ASSERT_OK(InTrouble(by_lines));
  EXPECT_EQ(ReadLines(), model);
  EXPECT_EQ(ReadLines("out/part-m-00001").size(), 7000u);
  Job fixed = NewJob<LinesWithFiles<FixedLengthInput>>("in", "fixed");
  fixed.Set(FixedLengthInput::kRecordLength, "20");
  ASSERT_OK(InTrouble(fixed));
  Lines lines = ReadLines("fixed/part-*");
  EXPECT_EQ(std::erase(lines, ""), model.size());  // Each record holds its line end.
  EXPECT_EQ(lines, model);
}

// Codecs and sequence files.

Job Compressed(Job job, const std::string& codec, const std::string& type = "BLOCK") {
  job.Set(output_option::kCompress, "true");
  job.Set(output_option::kCodec, codec);
  job.Set(output_option::kCompressType, type);
  job.Set(output_option::kSequenceBlockBytes, "10000");
  return job;
}

TEST_P(TroubledJobs, TextOfEveryCodecIsReadBack) {
  for (const std::string codec : kCodecs) {
    ASSERT_OK(InTrouble(Compressed(NewJob<Copy>("in", codec), codec)));
    EXPECT_EQ(FormatOfFileName(Files(codec + "/part-*").at(0).path), *ParseFormat(codec));
    ASSERT_OK(InTrouble(NewJob<Copy>(codec, codec + "-back")));
    EXPECT_EQ(ReadLines(codec + "-back/part-*"), LinesOf(readings_)) << codec;
  }
}

TEST_P(TroubledJobs, SequenceFilesOfEveryCodecAreSplitAndReadBack) {
  std::vector<std::pair<std::string, std::string>> kinds = {{"gzip", "NONE"}, {"lz4", "RECORD"}};
  for (const char* codec : kCodecs) kinds.emplace_back(codec, "BLOCK");
  for (const auto& [codec, type] : kinds) {
    const std::string name = codec + type;
    Job write = Compressed(NewJob<ToSequence>("in", name), codec, type);
    write.Set(kSplitBytes, "150000");
    ASSERT_OK(InTrouble(write));
    Job read = NewJob<FromSequence>(name, name + "-back");
    read.Set(kSplitBytes, std::to_string(30'000 + random_.Below(10'000)));
    ASSERT_OK(InTrouble(read));
    EXPECT_EQ(ReadLines(name + "-back/part-*"), LinesOf(readings_)) << name;
  }
}

TEST_P(TroubledJobs, ACorruptCompressedBlockIsNamedWithItsFile) {
  // lz4 and snappy have no checksum, so the damage has to be of a kind that they can notice.
  const auto damage = [this](const std::string& folder) {
    const FileEntry file = Files(folder + "/part-*").at(0);
    std::fstream(file.path).seekp(file.status.length / 4)
        << std::string(file.status.length / 2, '\xff');
    return file.path;
  };
  for (const std::string codec : kCodecs) {
    SCOPED_TRACE(codec);
    ASSERT_OK(Compressed(NewJob<Copy>("in", codec), codec).Run());
    const std::string text = damage(codec);
    ExpectOneLine(NewJob<LinesWithFiles<NLineInput>>(codec).Run(), text + ": ");
    ASSERT_OK(Compressed(NewJob<ToSequence>("in", codec + "-seq"), codec).Run());
    const std::string sequence = damage(codec + "-seq");
    ExpectOneLine(NewJob<FromSequence>(codec + "-seq").Run(), sequence + ": ");
  }
  EXPECT_TRUE(Files("out").empty());
}

TEST_P(TroubledJobs, StreamingWritesSequenceFilesOfTextWhichOtherTypesCannotRead) {
  ASSERT_OK(NewJob<ToSequence>("in", "numbers").Run());
  const auto stream = [this](const std::string& in, const std::string& out, const char* format) {
    return RunStreamingJob(
        &program_, *ParseStreamingArguments(
                       {"-input", Path(in), "-output", Path(out), "-mapper", "cat", "-inputformat",
                        "CombineSequenceFileInputFormat", "-outputformat", format}));
  };
  ASSERT_OK(stream("numbers", "texts", "SequenceFileOutputFormat"));
  ExpectOneLine(NewJob<FromSequence>("texts").Run(), "wrong value class");
  ExpectOneLine(NewJob<FromSequence>("in").Run(), "/in: not a SequenceFile");
  ASSERT_OK(stream("texts", "out", "TextOutputFormat"));
  EXPECT_EQ(Sorted(ReadLines()), Sorted(LinesOf(readings_)));
}

// Outputs.

struct FileBySign : Troubled<Reducer<Key, NullWritable, string_view, int32_t>> {
  void Setup(Context& context) override {
    negative = context.Option("name").value_or("below/0/part");
  }
  void Reduce(const Key& key, Values& values, Context& context) override {
    for (const NullWritable nothing : values) {
      if (key.second < 0) context.Write(negative, key, nothing);
      if (key.second >= 0) context.Write<SequenceFileOutput>("others", key.first, key.second);
    }
  }
  std::string negative;
};
struct BySign : SecondarySort {
  using Reducer = FileBySign;
};

TEST_P(TroubledJobs, NamedOutputsHoldEachRecordOnce) {
  Job job = NewJob<BySign>();
  job.SetLazyOutput();
  ASSERT_OK(InTrouble(job));
  EXPECT_TRUE(Files("out/part-*").empty());
  ASSERT_OK(NewJob<FromSequence>("out/others-r-*", "others").Run());
  std::vector<Reading> model[2];
  for (const Reading& reading : readings_) model[reading.second >= 0].push_back(reading);
  EXPECT_EQ(Sorted(ReadLines("out/below/0/part-r-*")), Sorted(LinesOf(model[0])));
  EXPECT_EQ(Sorted(ReadLines("others/part-*")), Sorted(LinesOf(model[1])));
}

TEST_P(TroubledJobs, TheBaseNameBeginsEachOutputFileAndStaysInTheFolder) {
  WriteLines("in", {"a\t1"});
  for (const std::string name : {"", "../up", "a/b", "counts"}) {
    Job job = NewJob<SecondarySort>();
    job.Set("mapreduce.output.basename", name);
    EXPECT_EQ(job.Run().ok(), name == "counts") << name;
  }
  EXPECT_EQ(ReadLines("out/counts-r-*").size(), 1);
  EXPECT_TRUE(Files("out/part-*").empty());
}

TEST_P(TroubledJobs, ANamedOutputStaysInItsFolderAndKeepsItsFormat) {
  WriteLines("in", {"a\t1", "a\t-1"});
  for (const std::string name : {"", "../up", "/root", "part", "_temporary/x", "others"}) {
    Job job = NewJob<BySign>();
    job.Set("name", name);
    ExpectOneLine(job.Run(), "Named output \"" + name + "\"");
  }
}

// The distributed cache, and chains.

struct KeepListed : Parse {
  void Setup(Context& context) override {
    std::ifstream in(context.CacheFile("list/part-r-00000"));
    for (std::string line; std::getline(in, line);) places.insert(line.substr(0, line.find('\t')));
  }
  void Map(string_view place, string_view number, Context& context) override {
    if (places.contains(place)) context.Write("kept", place, number);
  }
  std::set<std::string, std::less<>> places;
};
struct Filter : Copy {
  using Mapper = KeepListed;
};

TEST_P(TroubledJobs, OneJobsOutputIsTheNextOnesCacheFileAsItIsThen) {
  for (const std::string pivot : {"place2", "place4"}) {
    std::filesystem::remove_all(Path("maxima"));
    Job maxima = NewJob<Maxima>("in", "maxima");
    maxima.Set("pivot", pivot);
    ASSERT_OK(maxima.Run());
    Job filter = NewJob<Filter>("in", pivot);
    ExpectOneLine(filter.Run(), "there is no cache file");
    filter.AddCacheFile(Path("maxima#list"));
    ASSERT_OK(InTrouble(filter));
    Lines model = LinesOf(readings_);
    std::erase_if(model, [&pivot](const std::string& line) { return line < pivot; });
    EXPECT_EQ(ReadLines(pivot + "/kept-m-*"), model);
  }
}

TEST_P(TroubledJobs, AChainLeavesOnlyItsLastOutputWhichAnRddCanRead) {
  const std::vector<Job> jobs = {NewJob<ToSequence>("in", ""), NewJob<FromSequence>("", ""),
                                 NewJob<Maxima>("", "out[1]")};
  ASSERT_OK(InTrouble([&] { return RunChain(program_, jobs); }));
  EXPECT_EQ(Sorted(ReadLines("out*/part-*")), LinesOf(Highest(readings_)));
  Session& session = program_;
  EXPECT_EQ(session.TextFile(Path("out*")).Count().value(), std::ssize(Highest(readings_)));
  ExpectOneLine(RunChain(program_, jobs), "already exists");
  ExpectOneLine(RunChain(program_, {NewJob<Copy>(), NewJob<Copy>("")}), "named by two jobs");
  ExpectOneLine(RunChain(program_, {NewJob<Copy>("in", ""), NewJob<Copy>("missing")}),
                "does not exist");
  EXPECT_TRUE(Files(".out*").empty());
}

}  // namespace
}  // namespace tusk::mapreduce
