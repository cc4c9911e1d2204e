// SPDX-License-Identifier: Apache-2.0
//
// The error for an invalid key of a recipe's table [labels]. Its message names the key as a recipe
// file does. A caller that got the key as an option makes its own message from the members.
#pragma once

#include <string>

#include "libfrag/base/error.h"

namespace frag {

struct LabelKeyError : Error {
  // The message is "labels.NAME IN_RECIPE". `as_option` is the text to print after the option's
  // name instead, if the key came from the command line; default: `in_recipe`.
  LabelKeyError(const std::string& name, const std::string& in_recipe,
                const std::string& as_option = "")
      : Error(Errc::usage, "labels." + name + " " + in_recipe),
        key(name),
        after_option(as_option.empty() ? in_recipe : as_option) {}

  std::string key, after_option;
};

}  // namespace frag
