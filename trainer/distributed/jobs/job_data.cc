// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/jobs/job_data.h"

#include <algorithm>

#include "trainer/distributed/jobs/job_check.h"
#include "trainer/distributed/jobs/job_defaults.h"

namespace frag::trainer {
namespace {

// Number of fragments that determine the mean and deviation of the first weights, as in
// `fragtrain fit`.
constexpr std::uint64_t kJobStatisticsCount = 1000;

// Fragments that a version is measured on by default. An evaluator must keep up with the rounds.
constexpr std::uint64_t kEvaluationCount = 1000;

}  // namespace

JobData::JobData(const JobSettings& settings, const std::vector<std::string>& places, Target target)
    : job(settings.job),
      access(open_access(places.empty() ? job.mirrors : places, job.dataset)),
      sampler(std::make_shared<const Sampler>(access->catalog())) {
  job.dataset = access->catalog().id();
  if (settings.dirichlet) {
    SampleSpec& sample = job.sample;
    sample.part_weights =
        dirichlet_weights(access->catalog().classes(), job.nodes, *settings.dirichlet, sample.seed);
    sample.parts = sample.part_weights.size();
  }
  check_job(job, access->catalog(), target);
  if (job.evaluation && !job.evaluation->sample.count) {
    SampleSpec& sample = job.evaluation->sample;
    sample.count = std::min(kEvaluationCount, sampler->draw(sample).size());
  }
  access->withdrawals().conclude();
}

std::vector<std::string> JobData::warnings() const {
  std::vector<std::string> all = learning_warnings(job);
  all.push_back(coverage_warning(job, *sampler));
  std::erase(all, "");
  return all;
}

FragmentSet JobData::statistics_sample(InputShape shape, const SeenSources& earlier,
                                       bool fits_head) const {
  const SampleSpec& wanted = job.sample;
  SampleSpec sample{.split = wanted.split,
                    .count = {},
                    .seed = wanted.seed,
                    .holdout = wanted.holdout,
                    .holdout_round = wanted.holdout_round,
                    .fold = wanted.fold};
  if (wanted.balance == Balance::none) sample.balance = Balance::none;
  sample = sample_for(sample, shape);
  SampleSpec limiting = sample;
  // Otherwise one rare class would leave a last layer next to nothing to learn from.
  if ((fits_head && wanted.repeats == Repeats::allow) || shape.window > 0) {
    sample.repeats = Repeats::allow;
    limiting.balance = Balance::none;
    limiting.repeats = Repeats::refuse;
  }
  sample.count = std::min(count_for(kJobStatisticsCount, shape), sampler->draw(limiting).size());
  warn_about_pool(access->catalog(), sample, earlier);
  return read_fragments(*access, sample, shape, "pixel statistics");
}

TrainingRecord JobData::record() const {
  const Catalog& catalog = access->catalog();
  SourceUse use{.trained = sampler->sources_in_pool(catalog, job.sample)};
  use.reserved = use.trained;
  use.reserved.flip();
  if (job.evaluation && (job.stop.target || job.stop.patience > 0))
    use.validated = sampler->sources_in_pool(catalog, job.evaluation->sample);
  return record_of(catalog, use);
}

}  // namespace frag::trainer
