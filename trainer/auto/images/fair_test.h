// SPDX-License-Identifier: Apache-2.0
//
// What the history of the labels means for the verdict (docs/reference/evaluation.md).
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
  ItemRows rows;  // that it rests on
  Trial trial;    // of these
  Verdict verdict;
};

class FairTest {
 public:
  // `catalog` must outlive it.
  FairTest(LabelHistory history, const Catalog& catalog)
      : history_(std::move(history)), catalog_(catalog) {}

  // Empty unless the history gives a class to images that the catalogue lacks.
  std::string note_on_strangers() const;

  // Whether a verdict on `some` of these sources has enough of the random sample, if one on all
  // has.
  bool stays_fair(std::span<const std::uint32_t> sources,
                  std::span<const std::uint32_t> some) const;

  // Judges those rows of `all`. If some images were chosen, it judges only the random sample, or
  // else warns. A class that the sample lacks is tested on all its labels but accepted proposals.
  // Reviewed predictions are tested only if there is nothing else, with a warning.
  FairVerdict judge(const Trial& all, ItemRows rows) const;

 private:
  const PastLabel& past_of(std::uint32_t source) const;
  FairVerdict judge_sample(const Trial& all, ItemRows rows) const;
  void add_first_labels(FairVerdict& judged, double share) const;

  const LabelHistory history_;
  const Catalog& catalog_;
};

}  // namespace frag::trainer
