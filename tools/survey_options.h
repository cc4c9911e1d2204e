// SPDX-License-Identifier: Apache-2.0
//
// The choice between a survey and a literal recipe, for `frag cut` and `frag plan`.
#pragma once

#include "libfrag/cli/command.h"

namespace frag {

struct SurveyOptions {
  bool is_on = false, is_off = false;

  void add_to(cli::Command& command) {
    const cli::Option on = command.flag(
        "--survey", is_on,
        "Find classes, splits, masks and specimens by a survey of the images (the default)");
    command
        .flag("--no-survey", is_off,
              "Take the recipe literally; copies or one specimen may then lie in several splits")
        .excludes(on);
  }
};

}  // namespace frag
