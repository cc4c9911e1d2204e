// SPDX-License-Identifier: Apache-2.0
#include "trainer/jobs/prepared_job.h"

#include <algorithm>
#include <cstdio>

#include "trainer/data/input_match.h"
#include "trainer/jobs/job_check.h"
#include "trainer/jobs/job_defaults.h"
#include "trainer/jobs/worker/kept_optimiser.h"
#include "trainer/jobs/worker/task_plan.h"
#include "trainer/transfer/probing/probe.h"

namespace frag::trainer {
namespace {

// Number of fragments that determine the mean and deviation of the first weights, as in
// `fragtrain fit`.
constexpr std::uint64_t kJobStatisticsCount = 1000;

std::int64_t steps_per_round(const rounds::JobSpec& job, const Sampler& sampler) {
  if (job.local.steps > 0) return job.local.steps;
  const auto nodes = static_cast<std::uint64_t>(job.nodes);
  const auto fragments =
      static_cast<std::int64_t>(sampler.draw(sample_of_part(job.sample, 1, 0, nodes)).size());
  return job.local.epochs * ((fragments + job.local.batch - 1) / job.local.batch);
}

// Fragments that a version is measured on by default. An evaluator must keep up with the rounds.
constexpr std::uint64_t kEvaluationCount = 1000;

// Reserves every source that the job does not train on: any of them may be measured later.
TrainingRecord record_of_job(const rounds::JobSpec& job, const Catalog& catalog,
                             const Sampler& sampler) {
  SourceUse use{.trained = sampler.sources_in_pool(catalog, job.sample)};
  use.reserved = use.trained;
  use.reserved.flip();
  if (job.evaluation && (job.stop.target || job.stop.patience > 0))
    use.validated = sampler.sources_in_pool(catalog, job.evaluation->sample);
  return record_of(catalog, use);
}

Network first_network(const JobFile& file, Access& access, const Sampler& sampler) {
  const Catalog& catalog = access.catalog();
  const SampleSpec& wanted = file.job.sample;
  SampleSpec sample{.split = wanted.split,
                    .count = {},
                    .seed = wanted.seed,
                    .holdout = wanted.holdout,
                    .holdout_round = wanted.holdout_round,
                    .fold = wanted.fold};
  if (wanted.balance == Balance::none) sample.balance = Balance::none;
  sample.count = std::min(kJobStatisticsCount, sampler.draw(sample).size());
  const std::int64_t usual = file.pretrained ? input_of(*file.pretrained, file.job.model)
                                             : model_info(file.job.model).input;
  const InputShape shape = natural_shape(catalog, file.input.value_or(usual));
  if (const std::string note = bits_note(catalog, shape); !note.empty())
    std::fprintf(stderr, "fragtrain: note: %s\n", note.c_str());
  warn_about_pool(catalog, sample, file.pretrained ? file.pretrained->seen() : SeenSources());
  const FragmentSet fragments = read_fragments(access, sample, shape, "pixel statistics");
  ModelCard card = file.module ? make_card(*file.module, catalog, fragments)
                               : make_card(file.job.model, catalog, fragments);
  if (const std::string note = magnification_note(card); !note.empty())
    std::fprintf(stderr, "fragtrain: note: %s\n", note.c_str());
  card.seen.trainings = {record_of_job(file.job, catalog, sampler)};
  card.mixed_precision = file.job.local.precision != Precision::full;
  if (file.module) card.seen.published = {published_name(*file.module)};
  if (file.pretrained) return begin_with(*file.pretrained, std::move(card), sample.seed, fragments);
  return {std::move(card), sample.seed, file.module ? &*file.module : nullptr};
}

// Also refuses settings that do not suit the network, which every worker would do.
std::string first_weights(Network& network, const rounds::JobSpec& job) {
  rounds::Lease lease;
  lease.local = job.local;
  lease.rule = job.rule;
  const Training training(network, plan_task(lease).training);
  if (!sends_optimiser(job.local)) return network.weights();
  return rounds::write_weights(with_optimiser(network.numbers(), training, job.local.state));
}

}  // namespace

void choose_schedule(PreparedJob& job) {
  if (job.usual_schedule) set_usual_schedule(job.job, steps_per_round(job.job, *job.sampler));
}

PreparedJob prepare_job(const JobFile& file, const std::vector<std::string>& places) {
  const auto access = open_access(places.empty() ? file.job.mirrors : places, file.job.dataset);
  for (const std::string& note : access->notes())
    std::fprintf(stderr, "fragtrain: %s\n", note.c_str());
  PreparedJob prepared{.job = file.job,
                       .weights = {},
                       .sampler = std::make_shared<const Sampler>(access->catalog()),
                       .usual_schedule = file.usual_schedule};
  prepared.job.dataset = access->catalog().id();
  if (file.dirichlet) {
    SampleSpec& sample = prepared.job.sample;
    sample.part_weights = dirichlet_weights(access->catalog().classes(), file.job.nodes,
                                            *file.dirichlet, sample.seed);
    sample.parts = sample.part_weights.size();
  }
  check_job(prepared.job, access->catalog());
  if (prepared.job.evaluation && !prepared.job.evaluation->sample.count) {
    SampleSpec& sample = prepared.job.evaluation->sample;
    sample.count = std::min(kEvaluationCount, prepared.sampler->draw(sample).size());
  }
  choose_schedule(prepared);
  std::vector<std::string> warnings = learning_warnings(prepared.job);
  warnings.push_back(coverage_warning(prepared.job, *prepared.sampler));
  std::erase(warnings, "");
  for (const std::string& warning : warnings)
    std::fprintf(stderr, "fragtrain: warning: %s\n", warning.c_str());
  Network network = first_network(file, *access, *prepared.sampler);
  prepared.weights = first_weights(network, prepared.job);
  return prepared;
}

}  // namespace frag::trainer
