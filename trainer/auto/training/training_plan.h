// SPDX-License-Identifier: Apache-2.0
//
// The job with which `fragtrain auto` trains a network besides its heads. Pure: no clock is read.
#pragma once

#include <optional>
#include <string>

#include "libfrag/dataset/fragment_shape.h"
#include "trainer/data/settings/view_plan.h"

namespace frag::trainer {

// What the network learns from.
struct TrainedFragments {
  enum class Kind {
    objects,  // whole images on a plain ground, which fills their corners at any angle
    tiles,    // those of the dataset, at any angle
    images,   // whole, in quarter turns
  };
  Kind kind = Kind::images;
  std::int64_t edge = 0;  // the usual longer one, in pixels
  bool upright = false;   // they are only mirrored

  // The views of a new image, for a network with that input.
  ViewScale scale(std::int64_t input) const;
};

struct TrainingBudget {
  TrainedFragments fragments;
  InputShape shape;  // apart from its edge
  std::size_t classes = 2;
  std::uint64_t images = 0;  // that train
  std::int64_t workers = 1;
  std::uint64_t seed = 1;
};

// The least that is worth beginning, in seconds of two cores.
double least_training_seconds(const TrainingBudget& budget);

// The content of a job file without mirrors; `seconds` are at least those.
std::string plan_training(const TrainingBudget& budget, double seconds, const std::string& name);

}  // namespace frag::trainer
