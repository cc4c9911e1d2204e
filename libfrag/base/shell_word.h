// SPDX-License-Identifier: Apache-2.0
//
// Quotes a user's text for the shell commands that messages suggest. Pure function.
#pragma once

#include <string>

namespace frag {

// Returns `word`, in single quotes if a shell would otherwise split or interpret it.
inline std::string shell_word(const std::string& word) {
  constexpr const char* kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:=,%+@";
  if (!word.empty() && word.find_first_not_of(kPlain) == std::string::npos) return word;
  std::string text = "'";
  for (const char c : word) text += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return text + "'";
}

}  // namespace frag
