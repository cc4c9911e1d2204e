// SPDX-License-Identifier: Apache-2.0
//
// If only the names of the files can have the classes, the user is asked which part it is. A pure
// function.
#pragma once

#include <string>
#include <vector>

#include "libfrag/ingest/survey/proposal.h"

namespace frag {

struct NameQuestion {
  std::string text;                // with three names, divided into their parts
  std::vector<Proposal> readings;  // none if no part divides the images into classes
};

// No reading has a class of one image.
NameQuestion ask_about_names(const std::vector<std::string>& images);

}  // namespace frag
