// SPDX-License-Identifier: Apache-2.0
//
// The jobs with which `fragtrain auto` trains a network of pixels. Pure: no clock is read.
#pragma once

#include <cstdint>
#include <string>

#include "trainer/auto/pixels/windows.h"
#include "trainer/auto/plan/link_plan.h"
#include "trainer/nn/models/unet_shape.h"

namespace frag::trainer {

// Statistics of the labels of the training images, from which the job of a U-Net is planned.
struct LabelledArea {
  double pixels = 0;           // the area of the windows that have labels
  double thinnest = 0;         // the least mean intercept length of a class, in pixels
  std::int64_t edge = 0;       // the median shorter edge
  bool is_sparse = false;      // the labels are strokes
  bool lacks_borders = false;  // the labels are boxes or outlines that hardly touch each other
  bool is_reduced = false;  // the images are slides whose resolution was chosen when they were cut
};

// Returns the area of `windows`, the width of their thinnest class, the median edge of their images
// and the kind of their labels. `windows` must not be empty. The caller sets `is_reduced`.
LabelledArea area_of(const std::vector<Window>& windows, const SourceTable& sources);

// How a U-Net sees images: reduced by the factor `shrink`, in squares of `input` pixels a side.
struct MapScale {
  std::int64_t shrink = 1, input = 0;

  std::int64_t batch() const;
  // Estimated seconds on two cores to train for `steps` steps, or to map `pixels` unreduced pixels.
  double seconds_of_steps(double steps) const;
  double seconds_to_map(double pixels) const;
};

// Reduces by `shrink`, or by less if images with that shorter `edge` would not fill the input.
MapScale scale_within(std::int64_t shrink, std::int64_t edge);
// The coarsest scale, within limits, at which the thinnest class is still wide enough.
MapScale scale_for(const LabelledArea& area);

// The training steps in all, before and after the test: as many as `seconds` allow and the labels
// are worth, but at least kLeastStepsOfMaps.
double steps_for(const LabelledArea& area, const MapScale& scale, double seconds);

// How many of `workers` must deliver a result to close a round.
double workers_in_quorum(std::int64_t workers);

struct MapJob {
  MapScale scale{};
  std::string from;          // empty: random weights
  double steps = 0;          // the starting weights; empty: random ones
  double share_of_rate = 1;  // as on one machine, counting only the results within the quorum
  Workforce workforce = {};
  std::uint64_t seed = 1;
  bool pastes = false;        // CutMix: pastes fragments into each other, which makes borders
  bool keeps_levels = false;  // brightness and contrast tell the classes apart, so vary them little
  bool is_altered = false;    // the user's keys replace some of the planned length and settings
  const char* model = models::kUnet;
  std::string augment = {};  // the key "augment"; empty: chosen by `pastes` and `keeps_levels`
};

// Returns the text of a job file that trains `job` under `name`. It names no mirrors.
std::string plan_map_job(const MapJob& job, const std::string& name);

}  // namespace frag::trainer
