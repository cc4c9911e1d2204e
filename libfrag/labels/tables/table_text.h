// SPDX-License-Identifier: Apache-2.0
//
// The text of a table, in the encodings that spreadsheets write. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace frag {

struct RecodedText {
  std::string text;  // UTF-8
  std::string note;  // for people, if the encoding was a guess
};

// `bytes` as UTF-8; nullopt if they are that already. UTF-16 and UTF-32 are recognised by their
// byte order mark, UTF-16 also by its zero bytes. Other text is taken for Windows-1252.
// Errc::bad_input with `name` if the bytes are not valid in that encoding, or mix it with UTF-8.
std::optional<RecodedText> recode_table(std::string_view bytes, const std::string& name);

}  // namespace frag
