#include "mapreduce/formats/java_writable.h"

#include <charconv>
#include <cmath>
#include <utility>

namespace tusk::mapreduce {
namespace {

// Java writes 0.001 up to 10^7 plainly and other numbers as 1.0E7, always with a decimal point.
template <class T>
void AppendJavaFloat(T value, std::string* out) {
  if (!std::isfinite(value)) {
    out->append(std::isnan(value) ? "NaN" : value < 0 ? "-Infinity" : "Infinity");
    return;
  }
  const bool plain = value == 0 || (std::abs(value) >= T(1e-3) && std::abs(value) < T(1e7));
  const auto form = plain ? std::chars_format::fixed : std::chars_format::scientific;
  char digits[48];
  const std::string text(digits, std::to_chars(digits, digits + sizeof(digits), value, form).ptr);
  const size_t exponent = text.find('e');
  out->append(text, 0, exponent);
  if (text.find('.') == std::string::npos) out->append(".0");
  if (!plain) out->append("E").append(std::to_string(std::stoi(text.substr(exponent + 1))));
}

template <class T>
bool Print(std::string_view bytes, std::string* out) {
  T value{};
  if (!JavaWritable<T>::Decode(bytes, &value)) return false;
  if constexpr (std::is_floating_point_v<T>) {
    AppendJavaFloat(value, out);
  } else {
    Writable<T>::AppendText(value, out);
  }
  return true;
}

bool PrintVLong(std::string_view bytes, std::string* out) {
  ByteReader in(bytes);
  int64_t value = 0;
  if (!ReadVLong(&in, &value) || !in.AtEnd()) return false;
  Writable<int64_t>::AppendText(value, out);
  return true;
}

using NamedPrinter = std::pair<std::string_view, WritablePrinter>;
template <class T>
constexpr NamedPrinter kPrinter{JavaWritable<T>::kClass, &Print<T>};

constexpr NamedPrinter kPrinters[] = {kPrinter<std::string_view>,
                                      kPrinter<int8_t>,
                                      kPrinter<int16_t>,
                                      kPrinter<int32_t>,
                                      kPrinter<int64_t>,
                                      kPrinter<float>,
                                      kPrinter<double>,
                                      kPrinter<bool>,
                                      kPrinter<NullWritable>,
                                      kPrinter<BytesWritable>,
                                      {"org.apache.hadoop.io.VIntWritable", &PrintVLong},
                                      {"org.apache.hadoop.io.VLongWritable", &PrintVLong}};

}  // namespace

// A number from -112 to 127 is its one byte. Of others the first byte tells sign and length.
void AppendVLong(std::string* out, int64_t value) {
  if (value >= -112 && value <= 127) return out->push_back(static_cast<char>(value));
  const auto bits = static_cast<uint64_t>(value < 0 ? ~value : value);
  const int bytes = (71 - std::countl_zero(bits)) / 8;
  out->push_back(static_cast<char>((value < 0 ? -120 : -112) - bytes));
  for (int i = bytes - 1; i >= 0; --i) out->push_back(static_cast<char>(bits >> (8 * i)));
}

bool ReadVLong(ByteReader* in, int64_t* value) {
  int8_t first = 0;
  if (!in->ReadBigEndian(&first)) return false;
  *value = first;
  if (first >= -112) return true;
  const bool negative = first < -120;
  std::string_view bytes;
  if (!in->ReadBytes(static_cast<size_t>((negative ? -120 : -112) - first), &bytes)) return false;
  uint64_t bits = 0;
  for (const char byte : bytes) bits = bits << 8 | static_cast<uint8_t>(byte);
  *value = static_cast<int64_t>(negative ? ~bits : bits);
  return true;
}

StatusOr<WritablePrinter> PrinterOf(std::string_view java_class) {
  for (const auto& [name, printer] : kPrinters) {
    if (name == java_class) return printer;
  }
  return UnimplementedError("WritableName can't load class: " + std::string(java_class) +
                            "; only Text, BytesWritable, NullWritable and Hadoop's numbers can be "
                            "shown as text without Java");
}

}  // namespace tusk::mapreduce
