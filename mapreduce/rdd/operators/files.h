// Collections in files other than lines of text. Paths to read are files, folders or patterns;
// `partitions` asks for at least so many where the files allow it. A folder to write must not
// exist, and appears whole.
#pragma once

#include "mapreduce/formats/java_writable.h"
#include "mapreduce/rdd/session.h"

namespace tusk {
namespace rdd {

// What the records of a sequence file are.
struct FileContent {
  std::string key_class;
  std::string value_class;
  std::string object_type;  // Not empty for an object file: docs/formats/object-file.md.
};

TUSK_EXPORT FileContent ObjectsOf(const std::type_info& type);
template <class K, class V>
FileContent PairsOf() {
  return {std::string(JavaWritable<K>::kClass), std::string(JavaWritable<V>::kClass), ""};
}

TUSK_EXPORT NodeHandle AddFileSource(const char* name, mapreduce::Engine& engine,
                                     const std::string& path, int partitions,
                                     const FileContent& content, const mapreduce::OpSpec& decoder,
                                     const Where& where);
TUSK_EXPORT Status SaveFiles(const char* name, const EncodedInput& input,
                             const std::string& directory, const FileContent& content,
                             const Where& where);
TUSK_EXPORT NodeHandle AddCheckpoint(const EncodedInput& input, const std::string& directory,
                                     const FileContent& content, const mapreduce::OpSpec& decoder,
                                     const Where& where);

template <class K, class V>
struct JavaEncoder final : Encoder<std::pair<K, V>, void> {
  static std::unique_ptr<Operator> Decode(Reader&) { return MakeOperator<JavaEncoder>(); }

  Status Push(std::span<const std::pair<K, V>> batch) override {
    for (const auto& [key, value] : batch) {
      this->key_bytes.clear();
      this->value_bytes.clear();
      JavaWritable<K>::Encode(key, &this->key_bytes);
      JavaWritable<V>::Encode(value, &this->value_bytes);
      RETURN_IF_ERROR(this->sink().Add(this->key_bytes, this->value_bytes));
    }
    return Status::Ok();
  }
};

template <class K, class V>
struct JavaDecoder final : Decoder<std::pair<K, V>> {
  static std::unique_ptr<Operator> Decode(Reader&) { return MakeOperator<JavaDecoder>(); }

  Status Add(std::string_view key, std::string_view value) override {
    const bool ok = JavaWritable<K>::Decode(key, &this->Slot().first) &&
                    JavaWritable<V>::Decode(value, &this->Slot().second);
    return ok ? this->Filled() : BadRecordBytes();
  }
};

}  // namespace rdd

// Gives the path and the bytes of each file, decompressed where its name says so. Many small files
// share a partition; 0 asks for as many as tasks can run at a time.
TUSK_EXPORT Rdd<std::pair<std::string, std::string>> WholeTextFiles(Session& session,
                                                                    const std::string& path,
                                                                    int partitions = 0,
                                                                    Where where = Where::current());

// Reads Hadoop's sequence files. java_writable.h says which type is which Java class.
template <class K, class V>
auto SequenceFile(Session& session, const std::string& path, int partitions = 0,
                  Where where = Where::current()) {
  return Rdd<Owned<std::pair<K, V>>>(
      rdd::AddFileSource("SequenceFile", session.engine(), path, partitions, rdd::PairsOf<K, V>(),
                         rdd::SpecOf<rdd::JavaDecoder<Owned<K>, Owned<V>>>(), where));
}

template <class K, class V>
Status SaveAsSequenceFile(const Rdd<std::pair<K, V>>& pairs, const std::string& directory,
                          Where where = Where::current()) {
  return rdd::SaveFiles("SaveAsSequenceFile", {pairs.node(), rdd::SpecOf<rdd::JavaEncoder<K, V>>()},
                        directory, rdd::PairsOf<K, V>(), where);
}

// Reads what SaveAsObjectFile has written of a type of the same name.
template <class T>
Rdd<Owned<T>> ObjectFile(Session& session, const std::string& path, int partitions = 0,
                         Where where = Where::current()) {
  return Rdd<Owned<T>>(rdd::AddFileSource("ObjectFile", session.engine(), path, partitions,
                                          rdd::ObjectsOf(typeid(Owned<T>)),
                                          rdd::SpecOf<rdd::ValueDecoder<T>>(), where));
}

// Writes records of any type that has a Codec.
template <class T>
Status SaveAsObjectFile(const Rdd<T>& records, const std::string& directory,
                        Where where = Where::current()) {
  return rdd::SaveFiles("SaveAsObjectFile", rdd::AsValues(records), directory,
                        rdd::ObjectsOf(typeid(Owned<T>)), where);
}

// Saves the records as object files now, and gives a collection that reads them: it has the same
// partitions and partitioner, and no lineage. The folder stays until somebody deletes it.
template <class T>
[[nodiscard("only the result has lost its lineage")]] Rdd<Owned<T>> Checkpoint(
    const Rdd<T>& records, const std::string& directory, Where where = Where::current()) {
  return Rdd<Owned<T>>(rdd::AddCheckpoint(rdd::AsValues(records), directory,
                                          rdd::ObjectsOf(typeid(Owned<T>)),
                                          rdd::SpecOf<rdd::ValueDecoder<T>>(), where));
}

}  // namespace tusk
