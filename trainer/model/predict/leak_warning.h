// SPDX-License-Identifier: Apache-2.0
//
// Keeps the images that a model has seen out of its test, and warns of changed copies of them. The
// model's own record (SeenCheck) recognises only equal files and equal pixels.
#pragma once

#include <string>
#include <vector>

#include "trainer/evaluation/evaluation.h"

namespace frag::trainer {

// Erases from `sources`, which are those of the split `tested`, all that the model has trained on,
// or for the split test has validated on, and tells their number. It erases none from the split
// train, nor all of any other but test: who names those wants them. Errc::usage if none remains.
void leave_out_seen(std::vector<std::uint32_t>& sources, const Catalog& catalog,
                    const ModelCard& card, const std::string& tested);

struct LeakTexts {
  std::vector<std::string> notes{}, warnings{};
};

// Warns, also in the verdict, of leaks between the split `tested` and groups that the model has
// seen, or may have. If `place` is no dataset folder that can be audited in seconds, it gives a
// note instead.
LeakTexts warn_of_leaks(const std::string& place, const Catalog& catalog, const ModelCard& card,
                        const std::string& tested, Verdict& verdict);

// Empty unless the catalogue lacks all images that the model has seen, so no copy can be found.
std::vector<std::string> notes_on_missing_originals(const Catalog& catalog, const ModelCard& card);

}  // namespace frag::trainer
