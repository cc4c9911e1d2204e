// SPDX-License-Identifier: Apache-2.0
//
// Turns text as Windows, scripts and people save it into what strict parsers read. Private to
// libfrag/labels. Pure functions; thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace frag {

// UTF-8, UTF-16 or Windows-1252 as UTF-8 without a byte-order mark: a part of `bytes`, or of
// `converted` if they had to be converted.
std::string_view outline_text(std::string_view bytes, std::string& converted);

// `text` without comments and trailing commas, with null for NaN and infinities, and with several
// top-level objects as a list. Lines keep their numbers.
std::string strict_json(std::string_view text);

}  // namespace frag
