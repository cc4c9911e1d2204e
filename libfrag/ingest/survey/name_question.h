// SPDX-License-Identifier: Apache-2.0
//
// Builds the question which part of the file names is the class, if nothing else gives one. Pure.
#pragma once

#include <string>
#include <vector>

#include "libfrag/ingest/survey/proposal.h"

namespace frag {

struct NameQuestion {
  std::string text;  // the question, with three example names divided into their parts
  std::vector<Proposal> readings;  // the answers; none if no part divides the images into classes
};

// Builds the question which part of the names is the class. No answer has a class of one image.
NameQuestion ask_about_names(const std::vector<std::string>& images);

}  // namespace frag
