// A namesystem on a disk in memory, for the targets that feed one: the fixture of its unit tests.
#pragma once

#include <string>

#include "common/base/check.h"
#include "namenode/namesystem/testing/namesystem_fixture.h"

namespace tusk::fuzz {

class NamesystemWorld : public namenode::NamesystemTest {
 public:
  NamesystemWorld() { testing::GTEST_FLAG(break_on_failure) = true; }  // an EXPECT ends the run
  void TestBody() override {}
  namenode::OneThreadNamesystem& names() { return *this; }

  // What was answered is on the disk: after a restart the namespace is the same.
  void CheckRestart() {
    Settle();
    CHECK(fatal_.ok());
    const std::string before = Dump() + DumpSnapshots();
    Restart();
    Settle();
    const std::string after = Dump() + DumpSnapshots();
    if (before != after) {
      fprintf(stderr, "before the restart:\n%safter it:\n%s", before.c_str(), after.c_str());
    }
    CHECK(before == after);
  }

 private:
  std::string DumpSnapshots() {
    std::string text;
    for (const auto& root : namenode::ops::ListSnapshottableDirectories(*ns_, Super())) {
      const std::string above = root.parent_path == "/" ? "" : root.parent_path;
      const std::string name = root.status.name.empty() ? "" : "/" + root.status.name;
      List(above + name + "/.snapshot", /*levels=*/4, &text);
    }
    return text;
  }

  void List(const std::string& path, int levels, std::string* text) {
    const auto page = namenode::ops::GetListing(*ns_, Super(), path, "", /*need_location=*/true);
    if (!page.ok() || !page->has_value()) return;
    for (const FileStatus& entry : (*page)->entries) {
      const std::string below = path + "/" + entry.name;
      *text += below + " " + std::to_string(entry.length) + "\n";
      if (entry.is_directory() && levels > 1) List(below, levels - 1, text);
    }
  }
};

}  // namespace tusk::fuzz
