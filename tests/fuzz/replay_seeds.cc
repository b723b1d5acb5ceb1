// The main function of a fuzz target in a build without libFuzzer: it runs each seed once. A target
// that finds something wrong ends the process.
#include <cstdio>
#include <cstdlib>

#include "common/base/check.h"
#include "tests/fuzz/fuzz_target.h"

int main() {
  setenv("TUSK_TEST_SEED", "1", 0);
  const std::vector<tusk::fuzz::Input> seeds = tusk::fuzz::Seeds();
  CHECK(!seeds.empty()) << "a fuzz target needs seeds";
  for (const tusk::fuzz::Input& seed : seeds) tusk::fuzz::RunTarget(seed);
  std::printf("%zu seeds\n", seeds.size());
  return 0;
}
