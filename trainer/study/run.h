// SPDX-License-Identifier: Apache-2.0
//
// Evaluates a study, and writes its folder.
#pragma once

#include <string>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

struct StudyOutput {
  std::string summary;  // tables for the terminal
  Json json;
};

// Errc::usage if the folder has other files than those of a study, and the errors of its steps.
StudyOutput run_study(const StudyOptions& options);

}  // namespace frag::trainer::studies
