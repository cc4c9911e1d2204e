// SPDX-License-Identifier: Apache-2.0
//
// Which specimen and condition each image belongs to: by folders, by its name or by a table.
#pragma once

#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Sets each image's specimen, condition and levels, logs its assumptions, and returns the factors'
// titles. Errc::bad_input if no rule fits a measured image; a left-out one keeps empty names.
std::vector<std::string> assign_specimens(std::vector<StudyImage>& images,
                                          const StudyOptions& options);

}  // namespace frag::trainer::studies
