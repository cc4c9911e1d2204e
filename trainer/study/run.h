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

// Runs all steps of a study, whose errors pass through, and writes its folder. Errc::usage if that
// folder has other files than those of a study.
StudyOutput run_study(const StudyOptions& options);

}  // namespace frag::trainer::studies
