// SPDX-License-Identifier: Apache-2.0
//
// Bearer tokens from a file, one per line.
#pragma once

#include <filesystem>
#include <mutex>
#include <string>
#include <vector>

namespace frag {

// Thread-safe; the file is reloaded on demand.
class Tokens {
 public:
  // Empty lines and lines that begin with # are ignored. Errc::not_found or Errc::io if the file
  // cannot be read; Errc::bad_input if it contains no token or a line is not a token.
  explicit Tokens(std::filesystem::path file);

  // Errors as the constructor; only the tokens that it could read are then valid.
  void reload();
  // True if the token is valid. Compares all digests in full, in constant time.
  bool allow(const std::string& token) const;

 private:
  const std::filesystem::path file_;
  mutable std::mutex mutex_;
  std::vector<std::string> digests_;  // SHA-256, guarded by mutex_
};

}  // namespace frag
