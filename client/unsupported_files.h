// Errors for the kinds of file that a Hadoop cluster may hold and that this client cannot read or
// extend. Their blocks hold stripes or ciphertext, so treating them as usual would give wrong bytes.
#pragma once

#include <string>

#include "common/base/status.h"

namespace tusk::client {

inline Status ErasureCodedFileError(const std::string& path) {
  return UnimplementedError(path +
                            " is erasure-coded, which Tusk's client does not support: use a "
                            "webhdfs:// URI or Hadoop's client");
}

inline Status EncryptedFileError(const std::string& path) {
  return UnimplementedError(path +
                            " is in an encryption zone, which Tusk's client does not support: use "
                            "a webhdfs:// URI or Hadoop's client");
}

}  // namespace tusk::client
