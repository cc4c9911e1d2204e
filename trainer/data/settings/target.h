// SPDX-License-Identifier: Apache-2.0
//
// What a model gives an answer to. The target names a task of learning, and selects its parts. Each
// stands in the layer that can compute it:
//   nn/training/loss.h              how labels become the network's targets, and the loss
//   evaluation/verdict/measures.h   the measures that judge it, with their words
//   auto/task/task.h                its plan, its first model and its network in `auto`
//   api/method.h                    how outputs become an answer
// All other code is the same for every task, or reads the TaskFacts.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

namespace frag::trainer {

enum class Target {
  item,    // a fragment, an image or a group of images
  pixel,   // each pixel of an image
  object,  // each object of an image, also where they touch
};

struct TaskFacts {
  // What gets an answer, as results and verdicts name it. Empty: they name the kind of item.
  std::string_view unit;
  // Whether labels and answers are per-pixel maps. Fragments then come with masks, the network
  // outputs a plane per class, and a result keeps label images.
  bool has_maps;
  // Whether masks and outputs include distance maps ("depths") of objects (libfrag/image/objects/).
  bool has_depths = false;
};

inline constexpr std::array kTasks{
    TaskFacts{.unit = "", .has_maps = false}, TaskFacts{.unit = "pixel", .has_maps = true},
    TaskFacts{.unit = "object", .has_maps = true, .has_depths = true}};

constexpr const TaskFacts& task_of(Target target) {
  return kTasks[static_cast<std::size_t>(target)];
}

constexpr Target target_of_unit(std::string_view unit) {
  for (std::size_t i = 0; i < kTasks.size(); ++i) {
    if (kTasks[i].unit == unit) return static_cast<Target>(i);
  }
  return Target::item;
}

}  // namespace frag::trainer
