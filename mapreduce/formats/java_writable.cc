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
  if (!ReadVlong(&in, &value) || !in.AtEnd()) return false;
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

StatusOr<WritablePrinter> PrinterOf(std::string_view java_class) {
  for (const auto& [name, printer] : kPrinters) {
    if (name == java_class) return printer;
  }
  return UnimplementedError("WritableName can't load class: " + std::string(java_class) +
                            "; only Text, BytesWritable, NullWritable and Hadoop's numbers can be "
                            "shown as text without Java");
}

}  // namespace tusk::mapreduce
