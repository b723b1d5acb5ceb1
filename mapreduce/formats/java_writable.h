// Keys and values as Java's Writable classes write them: what stands in a sequence file.
//
//   std::string, std::string_view   Text              float, double    Float-, DoubleWritable
//   int8_t, int16_t                 Byte-, Short...   bool             BooleanWritable
//   int32_t, int64_t                Int-, Long...     NullWritable     NullWritable
//
// Every other type with a tusk::Writable, BytesWritable among them, is a BytesWritable that holds
// its encoding. To match a Java class of your own, specialise JavaWritable with the three members
// that those below have.
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "common/base/bytes.h"
#include "common/base/macros.h"
#include "common/base/status.h"
#include "common/base/vlong.h"
#include "mapreduce/api/writable.h"

namespace tusk {

namespace mapreduce {

// Appends what Java's toString() gives for a serialized object. Returns false for other bytes.
using WritablePrinter = bool (*)(std::string_view bytes, std::string* out);
// kUnimplemented for a class that only Java can read.
TUSK_EXPORT StatusOr<WritablePrinter> PrinterOf(std::string_view java_class);

template <class T>
struct JavaText {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.Text";

  static void Encode(std::string_view value, std::string* out) {
    AppendVlong(out, static_cast<int64_t>(value.size()));
    out->append(value);
  }
  static bool Decode(std::string_view bytes, T* out) {
    ByteReader in(bytes);
    int64_t size = 0;
    if (!ReadVlong(&in, &size) || size != std::ssize(in.rest())) return false;
    *out = in.rest();
    return true;
  }
};

template <class T, class Bits = T>
struct JavaNumber {
  static void Encode(T value, std::string* out) {
    AppendBigEndian(out, std::bit_cast<Bits>(value));
  }
  static bool Decode(std::string_view bytes, T* out) {
    if (bytes.size() != sizeof(T)) return false;
    *out = std::bit_cast<T>(LoadBigEndian<Bits>(bytes.data()));
    return true;
  }
};

}  // namespace mapreduce

template <class T>
struct JavaWritable {
  static_assert(IsWritable<T>, "a sequence file holds types with a Writable or a JavaWritable");
  static constexpr std::string_view kClass = "org.apache.hadoop.io.BytesWritable";

  // Appends.
  static void Encode(const T& value, std::string* out) {
    out->append(4, '\0');
    const size_t begin = out->size();
    Writable<T>::Encode(value, out);
    StoreBigEndian(out->data() + begin - 4, static_cast<uint32_t>(out->size() - begin));
  }
  // Takes all of `bytes`, or returns false. Views point into them.
  static bool Decode(std::string_view bytes, T* out) {
    return bytes.size() >= 4 && LoadBigEndian<uint32_t>(bytes.data()) == bytes.size() - 4 &&
           Writable<T>::Decode(bytes.substr(4), out);
  }
};

template <>
struct JavaWritable<std::string> : mapreduce::JavaText<std::string> {};
template <>
struct JavaWritable<std::string_view> : mapreduce::JavaText<std::string_view> {};
template <>
struct JavaWritable<int8_t> : mapreduce::JavaNumber<int8_t> {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.ByteWritable";
};
template <>
struct JavaWritable<int16_t> : mapreduce::JavaNumber<int16_t> {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.ShortWritable";
};
template <>
struct JavaWritable<int32_t> : mapreduce::JavaNumber<int32_t> {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.IntWritable";
};
template <>
struct JavaWritable<long> : mapreduce::JavaNumber<long> {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.LongWritable";
};
template <>
struct JavaWritable<long long> : mapreduce::JavaNumber<long long> {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.LongWritable";
};
template <>
struct JavaWritable<float> : mapreduce::JavaNumber<float, uint32_t> {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.FloatWritable";
};
template <>
struct JavaWritable<double> : mapreduce::JavaNumber<double, uint64_t> {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.DoubleWritable";
};
template <>
struct JavaWritable<bool> : Writable<bool> {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.BooleanWritable";
};
template <>
struct JavaWritable<NullWritable> : Writable<NullWritable> {
  static constexpr std::string_view kClass = "org.apache.hadoop.io.NullWritable";
};

}  // namespace tusk
