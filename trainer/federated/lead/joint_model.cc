// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/lead/joint_model.h"

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/value.h"
#include "libfrag/rounds/aggregate.h"
#include "libfrag/rounds/result_writer.h"
#include "libfrag/rounds/rules/catalog.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/federated/statistics/summed_change.h"
#include "trainer/federated/statistics/tally.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

constexpr double kDefaultRidgeTemperature = 0.2;  // if nothing can be held out

std::vector<std::string> warnings_of_classes(const SiteTask& task,
                                             const std::vector<std::int64_t>& counts) {
  std::vector<std::string> absent;
  for (std::size_t c = 0; c < counts.size(); ++c) {
    if (counts[c] == 0) absent.push_back(task.classes[c]);
  }
  if (absent.empty()) return {};
  const std::string problem = "no site gives images of " + join(absent, ", ");
  if (absent.size() + 2 > counts.size()) {
    throw Error(Errc::bad_input, problem +
                                     ", and a classifier needs two classes; a site withholds a "
                                     "class that has fewer groups than its floor");
  }
  return {problem + ", so the classifier cannot learn that"};
}

void tell_ridge(const SummedRidge& ridge, const ViewPlan& views, const SiteTask& task) {
  std::vector<std::string> scales;
  for (const ViewScale& scale : views.scales) scales.push_back(describe(scale));
  const auto reason = [&](bool is_free) -> std::string {
    if (!is_free) return "as the job says";
    return ridge.error ? "by the held-out squared error" : "no fold can be held out to choose by";
  };
  tell_choice({"views", join(scales, " and "),
               reason(task.ridge.may_drop_scale && task.moments.scales > 1)});
  tell_choice({"heads", "ridge regression with the penalty " + cli::number_text(ridge.penalty),
               reason(task.ridge.penalties.size() > 1)});
}

// The weights after each round, and the rule's memory.
class RoundFiles {
 public:
  explicit RoundFiles(fs::path folder) : folder_(std::move(folder)) {}

  fs::path weights(std::int64_t round) const { return of_round("weights", round); }

  std::int64_t newest(std::int64_t last) const {
    while (last > 0 && !fs::exists(weights(last))) --last;
    return last;
  }

  void close(const rounds::JobSpec& job, std::int64_t round,
             const rounds::ModelWeights& mean) const {
    const fs::path result = folder_ / "mean.safetensors";
    write_file_atomic(result, rounds::write_result(mean, {}, rounds::Width::full));
    const rounds::Step step{.number = round, .last = job.rounds, .contributions = {{}}};
    rounds::aggregate({.base = weights(round - 1),
                       .results = {result},
                       .next = weights(round),
                       .memory = round > 1 ? of_round("memory", round - 1) : fs::path(),
                       .next_memory = of_round("memory", round)},
                      *rounds::make_rule(job.rule, step));
    for (const fs::path& old : {result, weights(round - 1), of_round("memory", round - 1)})
      fs::remove(old);
  }

 private:
  fs::path of_round(const std::string& name, std::int64_t round) const {
    return folder_ / (name + "-" + std::to_string(round) + ".safetensors");
  }

  const fs::path folder_;
};

}  // namespace

JointModel by_one_exchange(LeadClient& lead_client, const SiteTask& task,
                           const std::string& encoder) {
  const Moments moments(task.moments, lead_client.ask(question_of({}, task), {encoder}).numbers);
  const std::vector<std::string> warnings = warnings_of_classes(task, moments.counts());
  const SummedRidge ridge = fit_summed_ridge(moments, task.ridge);

  const rounds::ModelWeights weights = rounds::read_weights(rounds::parse_weights(encoder));
  ModelCard card = model_card_from_json(weights.layout.card, "the encoder");
  const std::vector<ViewScale> all = std::exchange(card.views.scales, {});
  for (const std::size_t scale : ridge.scales) card.views.scales.push_back(all[scale]);
  tell_ridge(ridge, card.views, task);

  Total test =
      lead_client.ask(question_of({.step = SiteStep::test, .counts = moments.counts()}, task),
                      {encoder, bytes_of_heads(ridge.without_fold)});
  card.temperature =
      temperature_of_tally(test.numbers, task.classes.size()).value_or(kDefaultRidgeTemperature);
  Classifier classifier{Network(std::move(card), weights, "the encoder")};
  if (ridge.last_depth_only) {
    const std::int64_t last = classifier.card().depths.back();
    classifier.network.set_depths({last});
    tell_choice({"depths", std::to_string(last), "alone, it has a smaller held-out squared error"});
  }
  classifier.network.set_head(ridge.heads.front().weight, ridge.heads.front().bias);
  for (const LinearHead& head : ridge.heads) classifier.heads.push_back({head});
  return {std::move(classifier), std::move(test), warnings};
}

JointModel by_rounds(LeadClient& lead_client, const SiteTask& task, const std::string& first,
                     const fs::path& progress) {
  const rounds::JobSpec& job = task.in_rounds.value();
  tell_choice({"rounds",
               count_of(static_cast<std::uint64_t>(job.rounds), "round") + " of " + job.model,
               "with the rule " + job.rule.name});
  const RoundFiles files(progress);
  const std::int64_t closed = files.newest(job.rounds);
  if (closed == 0) write_file_atomic(files.weights(0), first);
  for (std::int64_t round = closed + 1; round <= job.rounds; ++round) {
    const rounds::WeightsFile start = rounds::parse_weights(read_file(files.weights(round - 1)));
    const Total total =
        lead_client.ask(question_of({.step = SiteStep::round, .round = round}, task), {start.file});
    files.close(job, round, mean_change(rounds::read_weights(start), total.numbers));
  }
  const rounds::WeightsFile last = rounds::parse_weights(read_file(files.weights(job.rounds)));
  Total test = lead_client.ask(question_of({.step = SiteStep::test}, task), {first, last.file});
  Network network(last, "the joint weights");
  network.set_temperature(temperature_of_tally(test.numbers, task.classes.size()).value_or(1));
  return {{std::move(network)}, std::move(test)};
}

}  // namespace frag::trainer
