// SPDX-License-Identifier: Apache-2.0
//
// The sample of a task, and the order in which its epochs go through it. Fragments are rendered as
// they are needed, so a task's memory does not depend on their number.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "trainer/data/fragment_loader.h"
#include "trainer/data/settings/target.h"

namespace frag::trainer {

struct TaskSample {
  std::shared_ptr<Access> access;
  std::shared_ptr<const Sampler> sampler;  // drew `list`
  SampleSpec spec;
  SampleList list;
  bool instead = false;    // `list` is not what `spec` draws from the whole catalogue
  bool own = false;        // the images are the worker's own, not the job's dataset
  bool unchecked = false;  // the images may include some that the job holds out
  ReadFragments read{};    // reads the fragments; empty: `access` does

  std::vector<std::uint64_t> class_counts() const;
};

// Draws the sample `spec` from the dataset of `access`. Errors as Sampler::draw.
TaskSample draw_task_sample(std::shared_ptr<Access> access, const SampleSpec& spec);

struct TaskLength {
  std::int64_t steps_per_epoch = 0;
  std::int64_t steps = 0;   // of the task
  std::int64_t epochs = 0;  // the last one may be incomplete
};

TaskLength length_of_task(const TrainSpec& local, std::uint64_t fragments);

// Plans a loader for a task that follows `earlier` tasks of its partition. `sample` must outlive
// the plan. Errc::bad_input if the augmentation needs sources that the sample does not have.
LoaderPlan plan_of_task(const TaskSample& sample, const TrainSettings& settings, InputShape shape,
                        std::int64_t earlier);
// Plans a task's loader from `catalog`, for a `sample` without `access`. Both must outlive it.
LoaderPlan plan_of_task(const Catalog& catalog, const TaskSample& sample,
                        const TrainSettings& settings, InputShape shape, std::int64_t earlier);

// The number of distinct fragments that a plan from plan_of_task() reads.
std::int64_t distinct_fragments(const LoaderPlan& plan);

// Throws Errc::bad_input if `local` pads tiles, or rotates whole images without padding them.
void check_rotation(const TrainSpec& local, const Catalog& catalog);

}  // namespace frag::trainer
