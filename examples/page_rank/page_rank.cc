// Ranks the pages of a graph whose lines are "FROM TO": tusk job run pagerank IN OUT ITERATIONS
//
// Links and ranks are partitioned alike, so their join needs no shuffle: in each iteration only the
// contributions travel. As in Spark's example, a page to which no ranked page links drops out.
#include <tusk/rdd_operators.h>

#include <charconv>
#include <cstdlib>
#include <stdexcept>

using Page = int64_t;
using Rank = std::pair<Page, double>;

static std::pair<Page, Page> ParseLink(std::string_view line) {
  Page pages[2] = {};
  int count = 0;
  bool ok = true;
  for (const std::string_view word : tusk::Words(line)) {
    const auto [end, error] = std::from_chars(word.begin(), word.end(), pages[count++ % 2]);
    ok &= error == std::errc() && end == word.end();
  }
  if (ok && count == 2) return {pages[0], pages[1]};
  throw std::invalid_argument("expected two numbers of pages: " + std::string(line.substr(0, 80)));
}

int main(int argc, char** argv) {
  auto session = tusk::Session::Open(argc, argv);
  const auto& args = session.args();
  const int iterations = args.size() == 3 ? std::atoi(args[2].c_str()) : 0;
  if (iterations < 1 || iterations > 1000) {
    return session.Finish(
        tusk::InvalidArgumentError("Usage: pagerank <in> <out> <iterations, 1 to 1000>"));
  }

  const auto edges =
      session.TextFile(args[0], session.engine().default_parallelism())
          .Filter([](std::string_view line) { return !line.empty() && line[0] != '#'; })
          .Map([](std::string_view line) { return ParseLink(line); });
  const auto links = tusk::GroupByKey(edges).Cache();
  auto ranks = links.MapValues([](const std::vector<Page>&) { return 1.0; });
  for (int i = 0; i < iterations; ++i) {
    ranks = links.Join(ranks)
                .FlatMap<Rank>([](const auto& page, tusk::Emitter<Rank>& out) {
                  const auto& [targets, rank] = page.second;
                  for (const Page target : targets) out.Emit({target, rank / targets.size()});
                })
                .ReduceByKey([](double a, double b) { return a + b; })
                .MapValues([](double sum) { return 0.15 + 0.85 * sum; });
  }
  return session.Finish(ranks.SaveAsTextFile(args[1]));
}
