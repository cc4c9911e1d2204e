// SPDX-License-Identifier: Apache-2.0
//
// Bearer tokens: finds the known token that a request carries. Servers keep SHA-256 digests, never
// the tokens.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace frag::http {

// Index of the digest of `token` in `digests` (SHA-256, 64 lower-case hexadecimal digits each);
// nullopt if it is not there. Always compares all digests in full, so the time does not depend on
// the token.
std::optional<std::size_t> find_token(const std::vector<std::string>& digests,
                                      const std::string& token);

// The password in the value "Basic ..." of an Authorization header, which is how ~/.netrc sends a
// token; empty for any other value.
std::string basic_password(const std::string& authorization);

// True if the texts are equal. The time taken depends on their lengths only.
bool equal_secrets(const std::string& one, const std::string& other);

}  // namespace frag::http
