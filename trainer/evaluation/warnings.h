// SPDX-License-Identifier: Apache-2.0
//
// What readers of an evaluation must know before they believe it. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "trainer/data/settings/model_card.h"
#include "trainer/evaluation/metrics/assessment.h"

namespace frag::trainer {

// How many of the measured sources the network has seen.
struct SeenCounts {
  std::uint64_t trained = 0, cannot_tell = 0, not_trained = 0;
  std::uint64_t validated = 0;  // of those that it was not trained on
  std::string doubt{};          // the reason for `cannot_tell`
  bool only_files = false;      // copies in another format count as not trained
  std::uint64_t related = 0;    // not trained, but in one group with a source that was seen
  std::string related_pair{};   // one of those, and that source: "a.jpg and a.png"

  std::uint64_t all() const { return trained + cannot_tell + not_trained; }
};

// `catalog` is of the measured dataset.
SeenCounts count_seen(const std::vector<std::uint32_t>& sources, const ModelCard& card,
                      const Catalog& catalog);

// One line each: measured sources that the network has seen, or may have, classes without
// fragments, and those with under 30 fragments or 3 groups.
std::vector<std::string> evaluation_warnings(const MeasuredSet& set,
                                             const std::vector<std::string>& classes,
                                             const SeenCounts& seen,
                                             const std::string& unit = "fragment");

}  // namespace frag::trainer
