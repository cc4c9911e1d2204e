// SPDX-License-Identifier: Apache-2.0
//
// A new job and its dataset: what can be prepared without knowing the model.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "libfrag/dataset/sampling/sampler.h"
#include "trainer/data/fragment_set.h"
#include "trainer/distributed/jobs/job_settings.h"

namespace frag::trainer {

struct JobData {
  // Finds the dataset, draws the class weights and checks the job. If `places` (a dataset folder,
  // tars, or mirrors) is not empty, the dataset comes from there instead of the job's mirrors.
  // Errors as open_access and check_job.
  explicit JobData(const JobSettings& settings, const std::vector<std::string>& places = {},
                   Target target = Target::item);

  // Of settings that cannot learn, one line each.
  std::vector<std::string> warnings() const;

  // The training fragments that give mean and deviation. `earlier` as in warn_about_pool().
  FragmentSet statistics_sample(InputShape shape, const SeenSources& earlier = {},
                                bool fits_head = false) const;

  // Reserves every source that the job does not train on: any of them may be measured later.
  TrainingRecord record() const;

  rounds::JobSpec job;
  std::shared_ptr<Access> access;
  std::shared_ptr<const Sampler> sampler;
};

}  // namespace frag::trainer
