// SPDX-License-Identifier: Apache-2.0
//
// Uses the history of the labels to keep the verdict unbiased (docs/reference/evaluation.md).
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/labels/label_history.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {

struct FairVerdict {
  ItemRows rows;  // the items that count in the verdict
  Trial trial;    // of `rows` alone
  Verdict verdict;
};

class FairTest {
 public:
  // `catalog` must outlive the FairTest.
  FairTest(LabelHistory history, const Catalog& catalog)
      : history_(std::move(history)), catalog_(catalog) {}

  // A note on labelled images that the history names and the catalogue lacks; empty if none.
  std::string note_on_strangers() const;

  // Whether `some` of `sources` keep enough randomly drawn and blind labels for a fair test.
  bool stays_fair(std::span<const std::uint32_t> sources,
                  std::span<const std::uint32_t> some) const;

  // Judges `rows` of `all`. If images were picked for labelling, only the random sample counts; if
  // that is too small, it warns. A class that the sample lacks is tested on all its labels except
  // accepted proposals. Reviewed predictions count only if there is nothing else, with a warning.
  FairVerdict judge(const Trial& all, ItemRows rows) const;

 private:
  const PastLabel& past_of(std::uint32_t source) const;
  FairVerdict judge_sample(const Trial& all, ItemRows rows) const;
  void add_first_labels(FairVerdict& judged, double share) const;

  const LabelHistory history_;
  const Catalog& catalog_;
};

}  // namespace frag::trainer
