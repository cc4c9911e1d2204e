// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/bearer.h"

#include <openssl/evp.h>

#include <algorithm>
#include <string_view>

#include "libfrag/base/digest.h"
#include "libfrag/http/message.h"

namespace frag::http {

bool equal_secrets(const std::string& one, const std::string& other) {
  if (one.size() != other.size()) return false;
  unsigned difference = 0;
  for (std::size_t i = 0; i < one.size(); ++i)
    difference |= static_cast<unsigned>(static_cast<unsigned char>(one[i] ^ other[i]));
  return difference == 0;
}

std::string basic_password(const std::string& authorization) {
  constexpr std::string_view kScheme = "basic ";
  if (!lower(authorization).starts_with(kScheme)) return {};
  const std::vector<unsigned char> code(authorization.begin() + kScheme.size(),
                                        authorization.end());
  std::vector<unsigned char> bytes(code.size() + 3);  // OpenSSL decodes the padding to zeros
  if (code.empty() || EVP_DecodeBlock(bytes.data(), code.data(), static_cast<int>(code.size())) < 0)
    return {};
  const std::string pair(bytes.begin(), std::ranges::find(bytes, 0));
  const std::size_t colon = pair.find(':');
  return colon == std::string::npos ? "" : pair.substr(colon + 1);
}

std::optional<std::size_t> find_token(const std::vector<std::string>& digests,
                                      const std::string& token) {
  const std::string given = sha256_hex(token);
  std::optional<std::size_t> found;
  for (std::size_t i = 0; i < digests.size(); ++i) {
    if (equal_secrets(digests[i], given)) found = i;
  }
  return found;
}

}  // namespace frag::http
