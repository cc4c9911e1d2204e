// SPDX-License-Identifier: Apache-2.0
//
// A fault in one key of the table [labels]. Its message names the key as a recipe file does. A
// caller that got the key as an option makes its own message from the members.
#pragma once

#include <string>

#include "libfrag/base/error.h"

namespace frag {

struct LabelKeyError : Error {
  // `in_recipe` follows the key in the message. It also follows the option, unless `as_option`
  // has other words for that.
  LabelKeyError(const std::string& name, const std::string& in_recipe,
                const std::string& as_option = "")
      : Error(Errc::usage, "labels." + name + " " + in_recipe),
        key(name),
        after_option(as_option.empty() ? in_recipe : as_option) {}

  std::string key, after_option;
};

}  // namespace frag
