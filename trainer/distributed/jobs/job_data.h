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
  // Opens the dataset, draws any Dirichlet class weights, and checks the job. `places` (a folder,
  // tars or mirrors), if given, replace the job's mirrors. Errors as open_access and check_job.
  explicit JobData(const JobSettings& settings, const std::vector<std::string>& places = {},
                   Target target = Target::item);

  // One-line warnings about settings that keep the job from learning, or from covering its data.
  std::vector<std::string> warnings() const;

  // Reads up to 1,000 training fragments for pixel statistics or, with `fits_head`, a last layer.
  // `earlier` is what the first weights have seen, for warn_about_pool().
  FragmentSet statistics_sample(InputShape shape, const SeenSources& earlier = {},
                                bool fits_head = false) const;

  // The card's record of the sources trained on. It reserves all others, for later evaluation.
  TrainingRecord record() const;

  rounds::JobSpec job;
  std::shared_ptr<Access> access;
  std::shared_ptr<const Sampler> sampler;
};

}  // namespace frag::trainer
