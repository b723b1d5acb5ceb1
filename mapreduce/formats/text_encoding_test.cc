#include "mapreduce/formats/text_encoding.h"

#include <gtest/gtest.h>

#include "common/testing/status_matchers.h"
#include "mapreduce/formats/decoded_source.h"

namespace tusk::mapreduce {
namespace {

TEST(TextMarkTest, SaysHowTheTextIsWritten) {
  EXPECT_EQ(FindTextMark("\xEF\xBB\xBFid").encoding, "UTF-8");
  EXPECT_EQ(FindTextMark("\xEF\xBB\xBFid").bytes, 3u);
  EXPECT_EQ(FindTextMark(std::string_view("\xFF\xFEi\0", 4)).encoding, "UTF-16LE");
  EXPECT_EQ(FindTextMark(std::string_view("\xFF\xFE\0\0", 4)).encoding, "UTF-32LE");
  EXPECT_EQ(FindTextMark("\xFE\xFF").encoding, "UTF-16BE");
  EXPECT_EQ(FindTextMark("id").bytes, 0u);
  EXPECT_EQ(FindTextMark("").bytes, 0u);
}

TEST(TextDecoderTest, WhatIsNotOfTheEncodingIsReplacedAndTheRestStays) {
  ASSERT_OK_AND_ASSIGN(const auto korean, TextDecoder::Create("EUC-KR"));
  std::string out;
  EXPECT_TRUE(korean->Decode("\xC7\xD1\xB1\xDB", &out));
  EXPECT_EQ(out, "한글");
  EXPECT_FALSE(
      korean->Decode("a\xFF"
                     "b",
                     &out));
  EXPECT_EQ(out,
            "a\xEF\xBF\xBD"
            "b");
  EXPECT_FALSE(korean->Decode("a\xC7", &out));  // cut off
  EXPECT_EQ(out, "a\xEF\xBF\xBD");
  EXPECT_TRUE(korean->Decode("again", &out));
  EXPECT_EQ(out, "again");
}

std::string Decoded(const std::string& encoding, std::string_view record) {
  std::string out;
  TextDecoder::Create(encoding).value()->Decode(record, &out);
  return out;
}

TEST(TextDecoderTest, ALetterThatWaitsForItsAccentIsNeitherLostNorMoved) {
  EXPECT_EQ(Decoded("CP1255", "\xF9\xEC\xE5\xED"), "\u05E9\u05DC\u05D5\u05DD");
  EXPECT_EQ(Decoded("CP1255", "\xF9\xFF\xEC"), "\u05E9\uFFFD\u05DC");
  EXPECT_EQ(Decoded("CP1258", "Viet"), "Viet");
  EXPECT_EQ(Decoded("TCVN", "Nam"), "Nam");
  EXPECT_EQ(EncodeText("SHIFT_JISX0213", "か").value(), "\x82\xA9");
}

TEST(TextDecoderTest, ABadCharacterIsReplacedWhole) {
  using namespace std::string_view_literals;
  EXPECT_EQ(Decoded("UTF-16LE", "a\0\x3D\xD8,\0z\0"sv), "a\uFFFD,z");
  EXPECT_EQ(Decoded("UTF-16BE", "\xDE\0\0z\xD8\x3D"sv), "\uFFFDz\uFFFD");
  EXPECT_EQ(Decoded("UTF-32LE", "\0\0\x11\0z\0\0\0"sv), "\uFFFDz");
  EXPECT_EQ(Decoded("EUC-KR", "\xAD\xA1\xC7\xD1\xB1\xDB"), "\uFFFD한글");
  EXPECT_EQ(Decoded("EUC-KR", "\xC7,z"), "\uFFFD,z");
  EXPECT_EQ(Decoded("ISO-2022-JP", "\x1B$B$\"/!$$\x1B(Bz"), "あ\uFFFDいz");
}

TEST(TextDecoderTest, ALongRecordIsNotCutWithinACharacter) {
  std::string text = "a";
  for (int i = 0; i < 5000; ++i) text += "한";
  EXPECT_EQ(Decoded("EUC-KR", EncodeText("EUC-KR", text).value()), text);
}

TEST(EncodeTextTest, ALineEndComesWithoutWhatBeginsAText) {
  EXPECT_EQ(EncodeText("ISO-2022-KR", "\n").value(), "\n");
  EXPECT_EQ(EncodeText("UTF-16", "\n").value().size(), 2u);
}

TEST(DecodedSourceTest, IsNeededForShiftsAndForDelimitersThatMayBeHalfACharacter) {
  for (const char* encoding : {"ISO-2022-JP", "ISO-2022-KR", "ISO-2022-CN", "UTF-7"}) {
    EXPECT_TRUE(MustDecodeBeforeCutting(encoding, "")) << encoding;
  }
  // conda-forge's libiconv lacks this one, and then its name is refused.
  EXPECT_EQ(MustDecodeBeforeCutting("IBM930", ""), CheckEncodingName("IBM930").ok());
  for (const char* encoding : {"UTF-8", "BYTES", "CP1252", "CP1255", "UTF-16LE"}) {
    EXPECT_FALSE(MustDecodeBeforeCutting(encoding, "|")) << encoding;
  }
  EXPECT_TRUE(MustDecodeBeforeCutting("SHIFT_JIS", "|"));
  EXPECT_FALSE(MustDecodeBeforeCutting("SHIFT_JIS", "\n\n"));
  EXPECT_FALSE(MustDecodeBeforeCutting("SHIFT_JIS", ""));
}

// Reads `text` through a source that gives one byte at a time.
std::string Streamed(const std::string& encoding, std::string_view text, bool damaged = false) {
  struct Bytes final : ByteSource {
    explicit Bytes(std::string_view text) : rest(text) {}
    StatusOr<size_t> Read(char* to, size_t) override {
      const size_t got = rest.copy(to, 1);
      rest.remove_prefix(got);
      return got;
    }
    std::string_view rest;
  };
  DecodedSource source(std::make_unique<Bytes>(text), encoding);
  std::string out;
  char piece[2];
  while (const size_t got = source.Read(piece, sizeof piece).value()) out.append(piece, got);
  EXPECT_EQ(source.damaged(), damaged);
  return out;
}

TEST(DecodedSourceTest, KeepsShiftsAndCharactersAcrossLinesAndPieces) {
  EXPECT_EQ(Streamed("ISO-2022-JP", "\x1B(J\\1\n\\2"), "¥1\n¥2");
  EXPECT_EQ(Streamed("UTF-7", "a+AAo-+ZeVnLA"), "a\n日本");
  EXPECT_EQ(Streamed("SHIFT_JIS", "\x83|\x83||\x83", /*damaged=*/true), "ポポ|\uFFFD");
  EXPECT_EQ(Streamed("SHIFT_JIS", "\xEF\xBB\xBFポ"), "ポ");
}

TEST(EncodingNameTest, AnUnknownOneIsRefusedByTheOptionsName) {
  EXPECT_OK(CheckEncodingName("cp1252"));
  EXPECT_OK(CheckEncodingName("bytes"));
  EXPECT_OK(CheckEncodingName("utf-8"));
  EXPECT_THAT(CheckEncodingName("klingon"), MessageContains("tusk.input.encoding=KLINGON"));
}

bool IsUtf8(std::string_view text, size_t piece, bool in_the_middle = false) {
  Utf8Check check(in_the_middle);
  for (; !text.empty(); text.remove_prefix(std::min(piece, text.size()))) {
    check.Feed(text.substr(0, piece));
  }
  return check.ok();
}

TEST(Utf8CheckTest, TheSameWhateverThePieces) {
  const std::string ascii(100, 'a');
  for (const size_t piece : {size_t{1}, size_t{3}, size_t{32}, size_t{1000}}) {
    EXPECT_TRUE(IsUtf8(ascii + "Grüße, 한글, \xF0\x9F\x98\x80" + ascii, piece));
    EXPECT_FALSE(IsUtf8(ascii +
                            "Gr\xFC\xDF"
                            "e" +
                            ascii,
                        piece));
    EXPECT_FALSE(IsUtf8("\xC0\xAF", piece));      // a longer form than needed
    EXPECT_FALSE(IsUtf8("\xED\xA0\x80", piece));  // half of a pair
    EXPECT_FALSE(IsUtf8("\xF4\x90\x80\x80", piece));
    EXPECT_TRUE(
        IsUtf8("\xBC"
               "e" +
                   ascii,
               piece, /*in_the_middle=*/true));
    EXPECT_FALSE(
        IsUtf8("\xBC"
               "e" +
                   ascii,
               piece));
  }
}

}  // namespace
}  // namespace tusk::mapreduce
