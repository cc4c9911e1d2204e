// SPDX-License-Identifier: Apache-2.0
//
// Turns a time into numbers of views, by a fixed table of costs (docs/reference/auto.md). Pure
// functions: no clock and no property of the machine counts.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "trainer/auto/plan/rules.h"
#include "trainer/auto/plan/scale_role.h"
#include "trainer/auto/plan/workload.h"
#include "trainer/data/settings/view_plan.h"

namespace frag::trainer {

// As the functions of a Network with these names.
struct EncoderCosts {
  std::int64_t input = 0;
  std::function<std::int64_t(std::int64_t wanted)> input_near;
  std::function<std::int64_t(std::int64_t edge)> operations;
  std::int64_t feature_count = 0;
  bool has_depths = false;
};

// The views that may be computed. Which of them are, the choice of heads decides.
struct ViewBudget {
  std::vector<ViewScale> scales;  // those of the whole image first
  std::vector<ScaleRole> roles;   // per scale
  double seconds = 0;             // for all steps, if every scale is computed
  double enough_seconds = 0;      // with all views that are worth their time
  bool shrinks_input = false;     // the whole image has a smaller input, for lack of time

  // The scale of the whole image that is always computed.
  const ViewScale& whole() const;
};

// The number of items of each class on which a dearer scale is judged first.
constexpr std::size_t part_of_class(std::size_t classes) {
  return std::max(kLeastOfClassInTrial, kItemsOfTrial / classes);
}

// With fewer items, that part would save little, and each scale is judged on all of them.
constexpr bool judges_on_part(std::size_t items, std::size_t classes) {
  return items >= 2 * classes * part_of_class(classes);
}

// As describe() for a scale.
std::string describe(const ViewScale& scale, ScaleRole role);

// What the views of one image take.
double seconds_of(const ViewScale& scale, const EncoderCosts& encoder);

// What choosing, measuring and fitting the head of one scale take. With few items, it is 0, because
// seconds_of() includes it.
double seconds_of_heads(const Workload& work, const EncoderCosts& encoder);

// What cutting, auditing, grouping and decoding take, whatever the views. Slides do not count: most
// of their time goes to reading them once, which no choice shortens.
double seconds_to_prepare(const Workload& work);

// What the user has said about the views.
struct AskedViews {
  std::int64_t tile = 0;  // the only size besides the whole image; 0: chosen
  bool upright = false;
  bool input = false;  // the encoder's input is stated
};

// `work` has images. Each is seen as a whole, even if that takes more than `seconds`.
ViewBudget plan_views(const Workload& work, const EncoderCosts& encoder, double seconds,
                      AskedViews asked = {});

// The number of fragments with their own class that fit into `seconds`; at least a few hundred.
std::uint64_t plan_fragments(const EncoderCosts& encoder, double seconds);

}  // namespace frag::trainer
