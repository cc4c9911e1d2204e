// SPDX-License-Identifier: Apache-2.0
//
// Whether the split of an evaluation has copies of images in other splits, for a run's page.
#pragma once

#include <string>
#include <vector>

#include "trainer/evaluation/evaluation.h"

namespace frag::trainer {

// Audits a dataset in a folder, if that takes seconds, and adds a warning for its leaks. Otherwise
// it adds a note that it has not looked.
void warn_of_leaks(const std::vector<std::string>& places, const Catalog& catalog,
                   Evaluation& evaluation);

}  // namespace frag::trainer
