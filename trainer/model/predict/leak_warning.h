// SPDX-License-Identifier: Apache-2.0
//
// Whether a tested split has changed copies of images that the model has seen. The model's own
// record (SeenCheck) recognises only equal files and equal pixels.
#pragma once

#include <string>
#include <vector>

#include "trainer/evaluation/evaluation.h"

namespace frag::trainer {

// Warns of leaks between the split of `evaluation` and groups that the model has seen, or may
// have. If `place` is no dataset folder that can be audited in seconds, it adds a note instead.
void warn_of_leaks(const std::string& place, const Catalog& catalog, const ModelCard& card,
                   Evaluation& evaluation);

// Empty unless the catalogue lacks all images that the model has seen, so no copy can be found.
std::vector<std::string> notes_on_missing_originals(const Catalog& catalog, const ModelCard& card);

}  // namespace frag::trainer
