// SPDX-License-Identifier: Apache-2.0
//
// Turns a time into numbers of views, by a fixed table of costs (docs/reference/auto.md). Pure
// functions: no clock and no property of the machine counts.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "trainer/settings/view_plan.h"

namespace frag::trainer {

struct ImageSize {
  std::int64_t width = 0, height = 0;
};

// As the functions of a Network with these names.
struct EncoderCosts {
  std::int64_t input = 0;
  std::function<std::int64_t(std::int64_t wanted)> input_near;
  std::function<std::int64_t(std::int64_t edge)> operations;
};

struct ViewBudget {
  std::vector<ViewScale> scales;  // the whole image first
  std::size_t usual_scales = 1;   // as in LearningSet
  double seconds = 0;             // expected, for all steps
  double enough_seconds = 0;      // with all views that are worth their time
};

// What the views of one image take.
double seconds_of(const ViewScale& scale, const EncoderCosts& encoder);

// What cutting, auditing and decoding take, whatever the views. Slides do not count: most of their
// time goes to reading them once, which no choice shortens.
double seconds_to_prepare(const std::vector<ImageSize>& images);

// What the user has said about the views.
struct AskedViews {
  std::int64_t tile = 0;  // the only size besides the whole image; 0: chosen
  bool upright = false;
};

// `images` is not empty. Each is seen as a whole, even if that takes more than `seconds`.
ViewBudget plan_views(const std::vector<ImageSize>& images, const EncoderCosts& encoder,
                      double seconds, AskedViews asked = {});

// The number of fragments with their own class that fit into `seconds`; at least a few hundred.
std::uint64_t plan_fragments(const EncoderCosts& encoder, double seconds);

}  // namespace frag::trainer
