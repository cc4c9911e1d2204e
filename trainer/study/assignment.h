// SPDX-License-Identifier: Apache-2.0
//
// Which specimen and condition each image belongs to: by folders, by its name or by a table.
#pragma once

#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Returns the titles of the factors, and tells what it has assumed. Errc::bad_input for a measured
// image that fits no rule; a left-out one keeps empty names.
std::vector<std::string> assign_specimens(std::vector<StudyImage>& images,
                                          const StudyOptions& options);

}  // namespace frag::trainer::studies
