// SPDX-License-Identifier: Apache-2.0
#include "trainer/jobs/worker/evaluator.h"

#include <optional>

#include "libfrag/base/text.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/data/sample_reader.h"
#include "trainer/evaluation/measures/probabilities.h"
#include "trainer/evaluation/measures/scores.h"
#include "trainer/jobs/link/heartbeat.h"
#include "trainer/jobs/worker/lease_checks.h"
#include "trainer/jobs/worker/membership.h"
#include "trainer/jobs/worker/worker.h"

namespace frag::trainer {
namespace {

class Evaluator {
 public:
  explicit Evaluator(const WorkerOptions& options)
      : modules_(read_modules(options.modules)),
        reader_({.mirrors = options.mirrors, .data = options.data, .who = options.name}),
        membership_(options.aggregator, options.token, options.name) {}

  void run();

 private:
  void measure(const rounds::EvaluationLease& lease);
  HeartbeatOptions beating(const rounds::EvaluationLease& lease);
  const FragmentSet& draw(const rounds::EvaluationLease& lease, const ModelCard& card,
                          const Heartbeat& heartbeat);

  const std::vector<ModuleFile> modules_;
  SampleReader reader_;
  Membership membership_;

  // The fragments of the last evaluation: all versions of a job are evaluated on the same ones.
  std::optional<WantedSet> drawn_;
  std::optional<FragmentSet> set_;

  std::int64_t measured_ = 0;
};

void Evaluator::run() {
  membership_.serve<rounds::EvaluationLease>(
      [this](double wait_s) { return membership_.link().ask_for_evaluation(wait_s); },
      [this](const rounds::EvaluationLease& lease) { measure(lease); });
  membership_.say("the job has ended; " +
                  count_of(static_cast<std::uint64_t>(measured_), "version") + " measured");
}

void Evaluator::measure(const rounds::EvaluationLease& lease) {
  const ModuleFile* module = module_of_job(lease.job, lease.module_sha256, modules_);
  const Heartbeat heartbeat(beating(lease));
  const rounds::ModelWeights& weights = membership_.weights(lease.weights, lease.weights_digest);
  const FragmentSet& set = draw(lease, card_of_lease(lease, weights.layout), heartbeat);
  const rounds::Measurement measurement = measure_version(lease, weights, set, module);
  const bool wanted =
      membership_.persist([&] { return membership_.link().send_measurement(measurement); });
  ++measured_;
  membership_.say("weights version " + std::to_string(lease.weights) + ": accuracy " +
                  format_fixed(measurement.accuracy, 3) + ", loss " +
                  format_fixed(measurement.loss, 3) + " over " + count_of(set.size(), "fragment") +
                  (wanted ? "" : ", no longer wanted"));
}

// Finishes a version that another worker has evaluated in the meantime, because the next version
// uses the same fragments.
HeartbeatOptions Evaluator::beating(const rounds::EvaluationLease& lease) {
  return {.url = membership_.link().url(),
          .token = membership_.token(),
          .join_token = membership_.join_token(),
          .path = path_of(lease),
          .job = lease.job,
          .lease_s = lease.lease_s,
          .why_over = [](const JobBrief& job) {
            return job.state == "finished" ? "the job has ended" : "";
          }};
}

const FragmentSet& Evaluator::draw(const rounds::EvaluationLease& lease, const ModelCard& card,
                                   const Heartbeat& heartbeat) {
  const WantedSet wanted{.dataset = lease.dataset,
                         .mirrors = lease.mirrors,
                         .sample = lease.sample,
                         .title = "evaluation",
                         .measures = true};
  if (set_ && drawn_ == wanted && set_->shape() == shape_of(card)) return *set_;
  set_.reset();
  set_ = heartbeat.read_while_wanted([&](const std::function<bool()>& cancelled) {
    return reader_.read(wanted, card, cancelled);
  });
  drawn_ = wanted;
  return *set_;
}

}  // namespace

rounds::Measurement measure_version(const rounds::EvaluationLease& lease,
                                    const rounds::ModelWeights& weights, const FragmentSet& set,
                                    const ModuleFile* module) {
  Network network(card_of_lease(lease, weights.layout), rounds::trained_network(weights),
                  "weights version " + std::to_string(lease.weights), module);
  rounds::Measurement measured{.round = lease.round,
                               .weights = lease.weights,
                               .fragments = static_cast<std::int64_t>(set.size()),
                               .accuracy = 0,
                               .loss = kLargestCrossEntropy};
  try {
    const std::vector<float> numbers = network.probabilities(set);
    const Probabilities probabilities(numbers, network.card().classes.size());
    measured.accuracy = accuracy_of(set.labels(), most_probable(probabilities));
    measured.loss = cross_entropy(probabilities, set.labels());
  } catch (const NoNumbers&) {
    // Report the worst result: the job must learn that its training diverged, and the aggregator
    // must not offer the version again.
  }
  return measured;
}

void run_evaluator(const WorkerOptions& options) {
  Evaluator(options).run();
}

}  // namespace frag::trainer
