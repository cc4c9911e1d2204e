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

// What the plan must know of an encoder. The members mirror the Network functions of these names.
struct EncoderCosts {
  std::int64_t input = 0;
  std::function<std::int64_t(std::int64_t wanted)> input_near;
  std::function<std::int64_t(std::int64_t edge)> operations;
  std::int64_t feature_count = 0;
  bool has_depths = false;
};

// The views that fit the time. choose_heads() decides which of them are computed.
struct ViewBudget {
  std::vector<ViewScale> scales;  // those of the whole image first
  std::vector<ScaleRole> roles;   // per scale
  double seconds = 0;             // for all steps, if every scale is computed
  double enough_seconds = 0;      // the time with all views that are worth computing
  bool shrinks_input = false;     // the whole image has a smaller input, for lack of time

  // The scale of the whole image that is always computed.
  const ViewScale& whole() const;
};

// The number of items per class in the quick trial that a costlier scale must pass first.
constexpr std::size_t part_of_class(std::size_t classes) {
  return std::max(kLeastOfClassInTrial, kItemsOfTrial / classes);
}

// Whether scales get a quick trial on a part of the items. With few items, that would save little.
constexpr bool judges_on_part(std::size_t items, std::size_t classes) {
  return items >= 2 * classes * part_of_class(classes);
}

// The scale in words; one with ScaleRole::rotated is "the whole image after a quarter turn".
std::string describe(const ViewScale& scale, ScaleRole role);

// Estimated seconds on two cores for the views of one image at `scale`.
double seconds_of(const ViewScale& scale, const EncoderCosts& encoder);

// Estimated seconds on two cores to choose, test and fit the head of one scale. With few items it
// is 0, because seconds_of() includes that.
double seconds_of_heads(const Workload& work, const EncoderCosts& encoder);

// Estimated seconds on two cores to cut, audit, group and decode the images. Slides do not count:
// most of their time goes to reading them once, which no choice shortens.
double seconds_to_prepare(const Workload& work);

// What the user has said about the views.
struct AskedViews {
  std::int64_t tile = 0;  // the only size of views besides the whole image; 0: automatic
  bool upright = false;
  bool input = false;  // the encoder's input is stated
};

// Chooses views that fit `seconds`, but always the whole image. `work.images` must not be empty.
ViewBudget plan_views(const Workload& work, const EncoderCosts& encoder, double seconds,
                      AskedViews asked = {});

// How many labelled fragments to embed in `seconds`: from kLeastFragments to kEnoughFragments.
std::uint64_t plan_fragments(const EncoderCosts& encoder, double seconds);

}  // namespace frag::trainer
