// The page rank of examples/page_rank, written with members of Rdd alone, so that earlier versions
// of Tusk can run it too: IN OUT ITERATIONS kept|forgotten
//
// With "forgotten", a Map hides the partitioner of links and ranks, and each join shuffles both.
#include <tusk/rdd.h>

#include <charconv>

using Page = int64_t;
using Pages = std::vector<Page>;
using Rank = std::pair<Page, double>;

int main(int argc, char** argv) {
  auto session = tusk::Session::Open(argc, argv);
  const auto& args = session.args();
  const auto passed = [forget = args.at(3) == "forgotten"](const auto& pairs) {
    return forget ? pairs.Map([](const auto& pair) { return pair; }) : pairs;
  };
  const auto parse = [](std::string_view line) {
    std::pair<Page, Pages> link(0, Pages(1));
    const char* const tab = std::from_chars(line.begin(), line.end(), link.first).ptr;
    std::from_chars(tab + 1, line.end(), link.second[0]);
    return link;
  };
  const auto append = [](Pages a, const Pages& b) {
    a.insert(a.end(), b.begin(), b.end());
    return a;
  };
  const auto links = passed(session.TextFile(args[0], 4).Map(parse).ReduceByKey(append)).Cache();
  auto ranks = links.MapValues([](const Pages&) { return 1.0; });
  for (int i = 0; i < std::stoi(args[2]); ++i) {
    ranks = links.Join(passed(ranks))
                .FlatMap<Rank>([](const auto& page, tusk::Emitter<Rank>& out) {
                  const auto& [targets, rank] = page.second;
                  for (const Page target : targets) out.Emit({target, rank / targets.size()});
                })
                .ReduceByKey([](double a, double b) { return a + b; })
                .MapValues([](double sum) { return 0.15 + 0.85 * sum; });
  }
  return session.Finish(ranks.SaveAsTextFile(args[1]));
}
