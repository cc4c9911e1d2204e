// SPDX-License-Identifier: Apache-2.0
//
// Converts text from other encodings to UTF-8. Pure function.
#pragma once

#include <string>
#include <string_view>

namespace frag {

struct Recoded {
  std::string text;  // UTF-8, up to the first invalid byte
  bool is_whole = false;
};

// Converts `bytes` to UTF-8. If iconv does not know `encoding`, the result is empty and not whole.
Recoded recode_to_utf8(std::string_view bytes, const std::string& encoding);

}  // namespace frag
