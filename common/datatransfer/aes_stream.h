// The cipher of the data port: each direction is one AES-128-CTR stream without framing. It hides the
// bytes, but does not authenticate them.
//
// It buffers no input, so code that polls the descriptor sees all of it.
#pragma once

#include <memory>
#include <string>

#include "common/net/byte_stream.h"

namespace tusk {

struct AesKey {
  static constexpr size_t kBytes = 16;  // of each member

  std::string key;
  std::string iv;
};

std::unique_ptr<StreamCipher> MakeAesStream(const AesKey& sending, const AesKey& receiving);

}  // namespace tusk
