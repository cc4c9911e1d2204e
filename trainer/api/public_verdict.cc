// SPDX-License-Identifier: Apache-2.0
#include "trainer/api/public_verdict.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace frag {
namespace {

constexpr std::array kGradeNames{"unknown", "chance", "weak", "doubtful", "good"};

}  // namespace

const char* name_of(Verdict::Grade grade) {
  return kGradeNames.at(static_cast<std::size_t>(grade));
}

namespace trainer {
namespace {

Score score_of(double value, const std::optional<Interval>& interval) {
  return {value,
          interval ? std::optional(std::array{interval->low, interval->high}) : std::nullopt};
}

// What both kinds have under the same names.
template <class Own>
frag::Verdict common_part_of(const Own& own) {
  const auto* grade = std::ranges::find(kGradeNames, std::string_view(grade_of(own).name));
  frag::Verdict verdict{.grade = static_cast<frag::Verdict::Grade>(grade - kGradeNames.begin()),
                        .groups = own.groups,
                        .summary = format_summary(own),
                        .text = format_verdict(own),
                        .json = json_text(to_json(own), 2)};
  for (const VerdictWarning& one : own.warnings) verdict.warnings.push_back({one.kind, one.text});
  return verdict;
}

}  // namespace

frag::Verdict public_verdict(const Verdict& verdict) {
  frag::Verdict made = common_part_of(verdict);
  made.measure = "balanced accuracy";
  if (verdict.accuracy) made.score = score_of(verdict.accuracy->value, verdict.accuracy->interval);
  made.chance = verdict.chance;
  made.unit = verdict.unit;
  made.items = verdict.items;
  for (const ClassVerdict& one : verdict.classes) {
    const auto interval = one.rates ? std::optional(one.rates->sensitivity.interval) : std::nullopt;
    made.classes.push_back(one.recall ? std::optional(score_of(*one.recall, interval))
                                      : std::nullopt);
  }
  return made;
}

frag::Verdict public_verdict(const PixelVerdict& verdict) {
  frag::Verdict made = common_part_of(verdict);
  made.measure = "mean IoU";
  if (verdict.images > 0) made.score = score_of(verdict.mean_iou.value, verdict.mean_iou.interval);
  made.chance = verdict.guess_iou;
  made.unit = "image";
  made.items = verdict.images;
  for (const PixelClassVerdict& one : verdict.classes) {
    made.classes.push_back(one.iou ? std::optional(score_of(one.iou->value, one.iou->interval))
                                   : std::nullopt);
  }
  return made;
}

}  // namespace trainer
}  // namespace frag
