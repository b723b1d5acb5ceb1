#include "mapreduce/formats/text_encoding.h"

#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstring>

#include "common/base/text.h"

namespace tusk::mapreduce {
namespace {

constexpr std::string_view kReplacement = "\xEF\xBF\xBD";  // U+FFFD
constexpr auto kFailed = static_cast<size_t>(-1);

iconv_t NoConverter() {
  return reinterpret_cast<iconv_t>(-1);  // NOLINT: what iconv_open returns
}

// Every encoding with characters of several bytes, or with shifts between scripts, has this one.
constexpr char kWideLetter[] = "\xE4\xB8\xAD";  // U+4E2D
// In Shift_JIS, GBK, Big5 and their like, no byte below it continues a character.
constexpr unsigned char kLeastTrailByte = 0x30;
constexpr size_t kLongestCharacter = 4;

// Appends what iconv makes of `bytes`, and removes from them what it has taken. Returns 0, EILSEQ at
// bytes that are not of the encoding, or EINVAL at a character that is cut off.
int Convert(iconv_t converter, std::string_view* bytes, std::string* out) {
  while (!bytes->empty()) {
    char room[4096];
    auto* in = const_cast<char*>(bytes->data());
    size_t left = std::min(bytes->size(), sizeof room / 4);
    const bool all = left == bytes->size();
    char* to = room;
    size_t free = sizeof room;
    const int error = ::iconv(converter, &in, &left, &to, &free) == kFailed ? errno : 0;
    out->append(room, sizeof room - free);
    bytes->remove_prefix(static_cast<size_t>(in - bytes->data()));
    if (error == EILSEQ || (error == EINVAL && all)) return error;
  }
  return 0;
}

// Returns the converter to its first state. It may hold back a letter, in case an accent follows.
void Flush(iconv_t converter, std::string* out) {
  char room[32];
  char* to = room;
  size_t free = sizeof room;
  ::iconv(converter, nullptr, nullptr, &to, &free);
  out->append(room, sizeof room - free);
}

// Two letters are shorter together than apart only if a shift comes before them.
bool HasShifts(const std::string& encoding) {
  const auto one = EncodeText(encoding, kWideLetter);
  const auto two = EncodeText(encoding, std::string(kWideLetter) + kWideLetter);
  return one.ok() && two.ok() && two->size() < 2 * one->size();
}

Status Unknown(std::string_view name) {
  return InvalidArgumentError(std::string(kInputEncoding) + "=" + std::string(name) +
                              ": no such encoding; it is utf-8, bytes or a name that `iconv -l` "
                              "lists, for example cp1252 or cp949");
}

}  // namespace

TextMark FindTextMark(std::string_view first_bytes) {
  if (first_bytes.starts_with("\xEF\xBB\xBF")) return {3, "UTF-8"};
  // Before UTF-16: its little-endian mark begins like this one.
  if (first_bytes.starts_with(std::string_view("\xFF\xFE\0\0", 4))) return {4, "UTF-32LE"};
  if (first_bytes.starts_with(std::string_view("\0\0\xFE\xFF", 4))) return {4, "UTF-32BE"};
  if (first_bytes.starts_with("\xFF\xFE")) return {2, "UTF-16LE"};
  if (first_bytes.starts_with("\xFE\xFF")) return {2, "UTF-16BE"};
  return {};
}

size_t ApplyTextMark(std::string_view first_bytes, std::string* encoding) {
  const TextMark mark = FindTextMark(first_bytes);
  if (mark.bytes == 0 || *encoding == "BYTES") return 0;
  *encoding = mark.encoding;
  return mark.bytes;
}

std::string NormalEncodingName(std::string_view name) {
  std::string upper = ToUpper(name);
  if (upper.empty() || upper == "UTF8") return "UTF-8";
  // Without a mark iconv would take the machine's byte order, which is the one of Windows.
  if (upper == "UTF-16" || upper == "UTF16" || upper == "UNICODE") return "UTF-16LE";
  if (upper == "UTF-32" || upper == "UTF32") return "UTF-32LE";
  return upper;
}

Status CheckEncodingName(std::string_view name) {
  const std::string normal = NormalEncodingName(name);
  if (normal == "UTF-8" || normal == "BYTES") return Status::Ok();
  return TextDecoder::Create(normal).status();
}

bool MustDecodeBeforeCutting(const std::string& encoding, const std::string& delimiter) {
  if (encoding == "UTF-8" || encoding == "BYTES") return false;
  if (HasShifts(encoding)) return true;
  if (delimiter.empty() || !EncodeText(encoding, kWideLetter).ok()) return false;
  const std::string bytes = EncodeText(encoding, delimiter).value_or("");
  return EncodeText(encoding, "\n").value_or("").size() == 1 && !bytes.empty() &&
         static_cast<unsigned char>(bytes.front()) >= kLeastTrailByte;
}

StatusOr<std::unique_ptr<TextDecoder>> TextDecoder::Create(const std::string& encoding) {
  const iconv_t converter = ::iconv_open("UTF-8", encoding.c_str());
  if (converter == NoConverter()) return Unknown(encoding);
  const size_t unit_bytes = EncodeText(encoding, "\n").value_or("\n").size();
  return std::unique_ptr<TextDecoder>(new TextDecoder(converter, unit_bytes, HasShifts(encoding)));
}

TextDecoder::~TextDecoder() {
  ::iconv_close(converter_);
}

bool TextDecoder::Decode(std::string_view record, std::string* out) {
  out->clear();
  return Append(&record, /*last=*/true, out);
}

bool TextDecoder::Append(std::string_view* bytes, bool last, std::string* out) {
  bool whole = true;
  for (int error; (error = Convert(converter_, bytes, out)) != 0;) {
    if (error == EINVAL && !last) break;
    whole = false;
    // A letter that is held back comes before the replacement, but a shift has to last.
    if (!shifts_) Flush(converter_, out);
    out->append(kReplacement);
    bytes->remove_prefix(error == EINVAL ? bytes->size() : RefusedBytes(*bytes));
  }
  if (last) Flush(converter_, out);
  return whole;
}

// Going on within a character would pair the wrong bytes for the rest of the record.
size_t TextDecoder::RefusedBytes(std::string_view bytes) {
  if (unit_bytes_ > 1) return std::min(unit_bytes_, bytes.size());
  size_t length = 1;
  for (; length < std::min(bytes.size(), kLongestCharacter); ++length) {
    // ASCII after a first byte is a character of its own, unless a shift has given it another meaning.
    if (static_cast<unsigned char>(bytes[length]) < (shifts_ ? '!' : 0x80)) break;
    std::string_view beginning = bytes.substr(0, length);
    std::string nothing;
    if (Convert(converter_, &beginning, &nothing) != EINVAL) break;
  }
  return std::min(length, bytes.size());
}

StatusOr<std::string> EncodeText(const std::string& encoding, std::string_view text) {
  const iconv_t converter = ::iconv_open(encoding.c_str(), "UTF-8");
  if (converter == NoConverter()) return Unknown(encoding);
  // Some encodings begin a text with a mark or an escape sequence, which this line end takes along.
  std::string_view rest = "\n";
  std::string out;
  Convert(converter, &rest, &out);
  out.clear();
  rest = text;
  const int error = Convert(converter, &rest, &out);
  Flush(converter, &out);
  ::iconv_close(converter);
  if (error == 0) return out;
  return InvalidArgumentError("\"" + std::string(text) + "\" cannot be written in " + encoding);
}

bool Utf8Check::FeedByte(unsigned char byte) {
  if (expected_ > 0) {
    if (byte < low_ || byte > high_) return false;
    --expected_;
    low_ = 0x80;
    high_ = 0xBF;
    return true;
  }
  if (may_continue_ > 0 && byte >= 0x80 && byte <= 0xBF) {
    --may_continue_;
    return true;
  }
  may_continue_ = 0;
  if (byte < 0x80) return true;
  if (byte < 0xC2 || byte > 0xF4) return false;
  expected_ = byte < 0xE0 ? 1 : byte < 0xF0 ? 2 : 3;
  // No forms longer than needed, no surrogates, nothing above U+10FFFF.
  if (byte == 0xE0) low_ = 0xA0;
  if (byte == 0xED) high_ = 0x9F;
  if (byte == 0xF0) low_ = 0x90;
  if (byte == 0xF4) high_ = 0x8F;
  return true;
}

void Utf8Check::Feed(std::string_view bytes) {
  constexpr size_t kStep = 32;
  const char* at = bytes.data();
  const char* const end = at + bytes.size();
  while (ok_ && at != end) {
    // Most text is ASCII: look at many bytes at a time for one that is not.
    while (expected_ == 0 && static_cast<size_t>(end - at) >= kStep) {
      uint64_t words[kStep / sizeof(uint64_t)];
      std::memcpy(words, at, kStep);
      if (((words[0] | words[1] | words[2] | words[3]) & 0x8080808080808080ULL) != 0) break;
      may_continue_ = 0;
      at += kStep;
    }
    const char* const stop = at + std::min<size_t>(kStep, static_cast<size_t>(end - at));
    for (; ok_ && at != stop; ++at) ok_ = FeedByte(static_cast<unsigned char>(*at));
  }
}

}  // namespace tusk::mapreduce
