#include "common/security/digest.h"

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <vector>

#include "common/base/check.h"
#include "common/concurrent/mutex.h"

namespace tusk {
namespace {

// OpenSSL refuses an algorithm only when the machine's policy forbids it (FIPS mode): nothing that
// a caller could do better than stop.
std::string Hash(const EVP_MD* algorithm, std::string_view data) {
  unsigned char out[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  CHECK_EQ(EVP_Digest(data.data(), data.size(), out, &size, algorithm, nullptr), 1)
      << "the machine's OpenSSL policy forbids this digest";
  return std::string(reinterpret_cast<const char*>(out), size);
}

// Reuses OpenSSL's contexts, since making one costs twice as much as signing a token with it.
// Instances are never destroyed, because threads may still sign while the process exits.
class Hmac {
 public:
  explicit Hmac(std::string digest) : digest_(std::move(digest)) {}

  std::string Sign(std::string_view key, std::string_view data) EXCLUDES(mu_) {
    if (key.empty()) key = "";  // A null pointer would select the previous key.
    EVP_MAC_CTX* const context = Acquire();
    unsigned char out[EVP_MAX_MD_SIZE];
    size_t size = 0;
    CHECK(EVP_MAC_init(context, reinterpret_cast<const uint8_t*>(key.data()), key.size(), nullptr));
    CHECK(EVP_MAC_update(context, reinterpret_cast<const uint8_t*>(data.data()), data.size()));
    CHECK(EVP_MAC_final(context, out, &size, sizeof out));
    Release(context);
    return std::string(reinterpret_cast<const char*>(out), size);
  }

 private:
  EVP_MAC_CTX* Acquire() EXCLUDES(mu_) {
    MutexLock lock(mu_);
    if (idle_.empty()) return NewContextLocked();
    EVP_MAC_CTX* const context = idle_.back();
    idle_.pop_back();
    return context;
  }

  void Release(EVP_MAC_CTX* context) EXCLUDES(mu_) {
    MutexLock lock(mu_);
    idle_.push_back(context);
  }

  EVP_MAC_CTX* NewContextLocked() REQUIRES(mu_) {
    EVP_MAC_CTX* const context = EVP_MAC_CTX_new(algorithm_);
    const OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest_.data(), 0),
        OSSL_PARAM_construct_end()};
    CHECK(EVP_MAC_CTX_set_params(context, parameters))
        << "the machine's OpenSSL policy forbids " << digest_;
    return context;
  }

  EVP_MAC* const algorithm_ = EVP_MAC_fetch(nullptr, "HMAC", nullptr);

  Mutex mu_;
  std::string digest_ GUARDED_BY(mu_);
  std::vector<EVP_MAC_CTX*> idle_ GUARDED_BY(mu_);
};

}  // namespace

std::string Md5(std::string_view data) {
  return Hash(EVP_md5(), data);
}
std::string Sha256(std::string_view data) {
  return Hash(EVP_sha256(), data);
}
std::string HmacMd5(std::string_view key, std::string_view data) {
  static Hmac* const hmac = new Hmac("MD5");
  return hmac->Sign(key, data);
}

std::string HmacSha1(std::string_view key, std::string_view data) {
  static Hmac* const hmac = new Hmac("SHA1");
  return hmac->Sign(key, data);
}
std::string HmacSha256(std::string_view key, std::string_view data) {
  static Hmac* const hmac = new Hmac("SHA256");
  return hmac->Sign(key, data);
}

bool EqualDigests(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace tusk
