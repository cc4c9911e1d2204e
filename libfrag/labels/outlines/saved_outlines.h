// SPDX-License-Identifier: Apache-2.0
//
// Cleans the text of an annotation file for its parser. Private to libfrag/labels. Pure functions.
#pragma once

#include <string>
#include <string_view>

namespace frag {

// `text` without a byte-order mark of UTF-8.
std::string_view without_mark(std::string_view text);

// JSON with null in place of NaN and Infinity, which QuPath writes for measurements that it could
// not make.
std::string with_null_for_nan(std::string_view json);

}  // namespace frag
