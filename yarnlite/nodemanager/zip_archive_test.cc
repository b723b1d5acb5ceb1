#include "yarnlite/nodemanager/zip_archive.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "common/process/child_process.h"
#include "common/testing/status_matchers.h"
#include "common/testing/temp_dir.h"

namespace tusk::yarnlite {
namespace {

class ZipArchiveTest : public testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directory(dir_.File("out")); }
  // Runs `script` with z, an open zipfile.ZipFile.
  void Make(const std::string& script) {
    const std::string python = "import stat, zipfile\nz = zipfile.ZipFile('" + dir_.File("a.zip") +
                               "', 'w', zipfile.ZIP_DEFLATED)\n" + script + "\nz.close()\n";
    const auto made = RunCommand({.argv = {"python3", "-c", python}}, "", std::chrono::seconds(20));
    ASSERT_OK(made);
    ASSERT_TRUE(made->status.ok()) << made->errors;
  }
  Status Unpack() { return Unzip(dir_.File("a.zip"), dir_.File("out")); }
  std::string Content(const std::string& name) {
    std::ostringstream text;
    text << std::ifstream(dir_.File("out/" + name), std::ios::binary).rdbuf();
    return text.str();
  }
  TempDir dir_;
};

TEST_F(ZipArchiveTest, FilesFoldersModesAndLinksComeOut) {
  Make(R"(
z.writestr('conf/empty/', '')
z.writestr('conf/words.txt', 'word ' * 200000)
z.writestr(zipfile.ZipInfo('stored'), 'as it is')
run = zipfile.ZipInfo('bin/run'); run.external_attr = 0o100755 << 16; z.writestr(run, '#!/bin/sh')
link = zipfile.ZipInfo('link'); link.external_attr = (stat.S_IFLNK | 0o777) << 16; z.writestr(link, 'bin/run')
with z.open('large', 'w', force_zip64=True) as out: out.write(b'sixty-four bits')
)");
  ASSERT_OK(Unpack());
  std::string words;
  for (int i = 0; i < 200000; ++i) words += "word ";
  EXPECT_EQ(Content("conf/words.txt"), words);
  EXPECT_EQ(Content("stored"), "as it is");
  EXPECT_EQ(Content("link"), "#!/bin/sh");
  EXPECT_EQ(Content("large"), "sixty-four bits");
  EXPECT_TRUE(std::filesystem::is_directory(dir_.File("out/conf/empty")));
  const auto mode = std::filesystem::status(dir_.File("out/bin/run")).permissions();
  EXPECT_NE(mode & std::filesystem::perms::owner_exec, std::filesystem::perms::none);
}

TEST_F(ZipArchiveTest, NothingIsWrittenOutsideOfTheFolder) {
  Make("z.writestr('../outside', 'x')");
  EXPECT_THAT(Unpack(), MessageContains("outside"));
  EXPECT_FALSE(std::filesystem::exists(dir_.File("outside")));
  // Nor through a link of the archive's own.
  Make(R"(
link = zipfile.ZipInfo('up'); link.external_attr = (stat.S_IFLNK | 0o777) << 16; z.writestr(link, '..')
z.writestr('up/outside', 'x')
)");
  EXPECT_FALSE(Unpack().ok());
  EXPECT_FALSE(std::filesystem::exists(dir_.File("outside")));
}

TEST_F(ZipArchiveTest, AStartScriptMayStandBeforeTheArchive) {
  Make("z.writestr('word', 'tusk')");
  std::ostringstream bytes;
  bytes << "#!/bin/sh\n" << std::ifstream(dir_.File("a.zip")).rdbuf();
  std::ofstream(dir_.File("a.zip")) << bytes.str();
  ASSERT_OK(Unpack());
  EXPECT_EQ(Content("word"), "tusk");
}

TEST_F(ZipArchiveTest, WhatWouldFillTheDiskIsNotBegun) {
  Make("z.writestr('huge', 'x'); z.filelist[0].file_size = 1 << 62");
  EXPECT_THAT(Unpack(), MessageContains("would not fit"));
}

TEST_F(ZipArchiveTest, ADamagedArchiveIsRefused) {
  Make("z.writestr('words.txt', 'word ' * 1000)");
  std::ostringstream bytes;
  bytes << std::ifstream(dir_.File("a.zip"), std::ios::binary).rdbuf();
  const std::string whole = bytes.str();
  std::ofstream(dir_.File("a.zip"), std::ios::binary) << whole.substr(0, whole.size() / 2);
  EXPECT_THAT(Unpack(), HasCode(Code::kDataLoss));
  std::string changed = whole;
  changed[45] = static_cast<char>(changed[45] ^ 0x55);  // within the compressed words
  std::ofstream(dir_.File("a.zip"), std::ios::binary) << changed;
  EXPECT_THAT(Unpack(), HasCode(Code::kDataLoss));
}

}  // namespace
}  // namespace tusk::yarnlite
