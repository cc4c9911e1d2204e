// SPDX-License-Identifier: Apache-2.0
//
// Keeps the images that a model has seen out of its test, and warns of changed copies of them. The
// model's own record (SeenCheck) recognises only equal files and equal pixels.
#pragma once

#include <string>
#include <vector>

#include "trainer/evaluation/evaluation.h"

namespace frag::trainer {

// Erases from `sources`, those of the split `tested`, all that the model was trained on (for "test"
// also validated on), and logs their number. It erases none from "train". If none would remain, it
// throws Errc::usage for "test", and keeps all of another split, since the user asked for them.
void leave_out_seen(std::vector<std::uint32_t>& sources, const Catalog& catalog,
                    const ModelCard& card, const std::string& tested);

struct LeakTexts {
  std::vector<std::string> notes{}, warnings{};
};

// Audits the dataset for leaks between the split `tested` and groups that the model has or may have
// seen. Returns a warning, and adds one to `verdict`, if it finds any. Returns a note instead if
// `place` is no dataset folder that can be audited in seconds.
LeakTexts warn_of_leaks(const std::string& place, const Catalog& catalog, const ModelCard& card,
                        const std::string& tested, Verdict& verdict);

// Returns a note that copies cannot be found if the catalogue has none of the model's seen images.
std::vector<std::string> notes_on_missing_originals(const Catalog& catalog, const ModelCard& card);

}  // namespace frag::trainer
