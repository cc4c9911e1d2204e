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

// Of the images that train.
struct LabelledArea {
  double pixels = 0;           // of the windows that have labels
  double thinnest = 0;         // the least mean intercept length of a class, in pixels
  std::int64_t edge = 0;       // the median shorter edge
  bool is_sparse = false;      // the labels are strokes
  bool lacks_borders = false;  // they are boxes or outlines that hardly touch each other
  bool is_reduced = false;  // the images are slides whose resolution was chosen when they were cut
};

// All but `is_reduced`. There is at least one window.
LabelledArea area_of(const std::vector<Window>& windows, const SourceTable& sources);

// What the network sees.
struct MapScale {
  std::int64_t shrink = 1, input = 0;

  std::int64_t batch() const;
  // These two are in seconds of two cores; the second is for pixels of the images.
  double seconds_of_steps(double steps) const;
  double seconds_to_map(double pixels) const;
};

// With at most that factor, for images whose shorter edge is usually that long.
MapScale scale_within(std::int64_t shrink, std::int64_t edge);
MapScale scale_for(const LabelledArea& area);

// The steps before and after the test together, if they may take that many seconds.
double steps_for(const LabelledArea& area, const MapScale& scale, double seconds);

// How many of them deliver a result that counts, in each round.
double workers_in_quorum(std::int64_t workers);

struct MapJob {
  MapScale scale{};
  std::string from;  // empty: random weights
  double steps = 0;  // as one machine would take them, on the fragments of the results that count
  double share_of_rate = 1;
  Workforce workforce = {};
  std::uint64_t seed = 1;
  bool pastes = false;        // parts of fragments into each other, which makes borders
  bool keeps_levels = false;  // they tell the classes apart, so they vary only a little
  bool is_altered = false;    // the user's keys replace some of the planned length and settings
  const char* model = models::kUnet;
  std::string augment = {};  // empty: it follows from the two above
};

// The content of a job file without mirrors.
std::string plan_map_job(const MapJob& job, const std::string& name);

}  // namespace frag::trainer
