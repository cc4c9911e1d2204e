// SPDX-License-Identifier: Apache-2.0
//
// Writes a Sorting as JSON, CSV or text (docs/scientists/workbench.md). Pure functions.
#pragma once

#include <string>

#include "trainer/auto/labelling/sorter.h"

namespace frag::trainer {

Json to_json(const Sorting& sorting, const ImageLayout& layout);
// CSV with a row per image: those to label next, then the test sample, then the labelled ones.
std::string sorting_csv(const Sorting& sorting, const ImageLayout& layout);
std::string format_sorting(const Sorting& sorting, const ImageLayout& layout);

}  // namespace frag::trainer
