// SPDX-License-Identifier: Apache-2.0
//
// Whether a tested split has changed copies of images that the model has seen. The model's own
// record (SeenCheck) recognises only equal files and equal pixels.
#pragma once

#include <string>

#include "trainer/evaluation/evaluation.h"

namespace frag::trainer {

// Warns of leaks between the split of `evaluation` and groups that the model has seen, or may
// have. If `place` is no dataset folder that can be audited in seconds, it adds a note instead.
void warn_of_leaks(const std::string& place, const Catalog& catalog, const ModelCard& card,
                   Evaluation& evaluation);

}  // namespace frag::trainer
