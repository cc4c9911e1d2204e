// SPDX-License-Identifier: Apache-2.0
//
// Gives a study its measures, and their values in each image and specimen.
#pragma once

#include <functional>
#include <string>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Lists the study's measures, and computes them for each image and specimen. `write` gets the CSV
// lines of the table of regions, if any are measured. Errors as MeasuredResult::map_of().
void measure_study(Study& study, const std::function<void(const std::string&)>& write);

}  // namespace frag::trainer::studies
