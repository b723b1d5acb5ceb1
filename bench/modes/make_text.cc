// Writes the text whose words are counted: that of `tusk bench modes`, with 200,000 different words.
//
//   bench_make_text BYTES FILE
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <string>

#include "cli/commands/bench/zipf_text.h"

int main(int argc, char** argv) {
  int64_t left = argc == 3 ? std::atoll(argv[1]) : 0;
  if (left <= 0) {
    std::fprintf(stderr, "usage: bench_make_text BYTES FILE\n");
    return 2;
  }
  tusk::cli::ZipfText text(/*words=*/200'000);
  std::ofstream out(argv[2], std::ios::binary);
  for (std::string lines; left > 0 && out; left -= std::ssize(lines)) {
    lines.clear();
    text.AppendLines(std::min<int64_t>(left, 1 << 20), &lines);
    out << lines;
  }
  out.close();
  if (!out) std::perror(argv[2]);
  return out ? 0 : 1;
}
