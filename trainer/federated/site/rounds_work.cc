// SPDX-License-Identifier: Apache-2.0
//
// A site in rounds: it trains as a worker does, and tests on the groups that it holds out.
#include <algorithm>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/secure_aggregation/refusal.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/distributed/worker/optimiser_numbers.h"
#include "trainer/federated/site/site_work.h"
#include "trainer/federated/statistics/summed_change.h"
#include "trainer/grid/local_training/network_learner.h"

namespace frag::trainer {
namespace {

using rounds::ModelWeights;

constexpr std::uint64_t kTestedFragments = 1000;
constexpr std::int64_t kMeasuredRounds = 20;

class RoundsWork : public SiteWork {
 public:
  explicit RoundsWork(SiteScene scene)
      : scene_(std::move(scene)),
        job_(scene_.task.in_rounds.value()),
        access_(scene_.data.open()) {}

  std::vector<std::int64_t> learn(const SiteOrder& order, const std::string& weights,
                                  Json& note) override {
    const ModelWeights start = weights_of(weights);
    try {
      const std::int64_t every = (job_.rounds + kMeasuredRounds - 1) / kMeasuredRounds;
      if ((order.round - 1) % every == 0) add_accuracy(start, note);
      const Task task(*this, start, order.round);
      require_floor(task);
      Trained trained = train(task, optimiser_);
      ModelWeights change = rounds::change_from(start, std::move(trained.weights));
      learner_.weigh(change, task.input);
      const bool by_fragments = job_.rule.setting("by_fragments") != 0;
      return integers_of_change(start, change, by_fragments ? trained.report.fragments : 1);
    } catch (const LossNotFinite& error) {
      throw sums::Refusal("its training has diverged", error.what());
    } catch (const NoNumbers& error) {
      throw sums::Refusal("the joint weights have diverged", error.what());
    }
  }

  SiteTest test(const SiteOrder& /*order*/, const std::string& first,
                const std::string& last) override {
    SiteTest test = test_of(weights_of(last));
    if (test.truth.empty() || !scene_.task.trains_alone ||
        std::ranges::count(scene_.data.own_classes(), true) < 2)
      return test;
    try {
      test.alone = test_of(train_alone(weights_of(first))).joint;
    } catch (const LossNotFinite&) {
      tell_note("this site's own model has diverged, so the joint one is not compared with it");
    }
    return test;
  }

 private:
  // One round's training, as if a lease had asked for it.
  struct Task {
    Task(const RoundsWork& work, const ModelWeights& start, std::int64_t round)
        : plan(plan_task(work.lease_of(round))),
          card(model_card_from_json(start.layout.card, "the job's weights")),
          sample(draw_task_sample(work.access_, plan.lease.sample)),
          input{.plan = plan, .start = start, .card = card, .sample = sample} {}

    const TaskPlan plan;
    const ModelCard card;
    const TaskSample sample;
    const TaskInput input;
  };

  ModelWeights weights_of(const std::string& digest) const {
    return rounds::read_weights(rounds::parse_weights(scene_.fetch(digest)));
  }

  rounds::Lease lease_of(std::int64_t round) const {
    rounds::Lease lease;
    lease.round = round;
    lease.weights = round - 1;
    lease.model = job_.model;
    lease.rounds = job_.local.scheduled() ? job_.rounds : 0;
    lease.local = job_.local;
    lease.rule = job_.rule;
    SampleSpec sample = job_.sample;
    sample.seed = sha256_word(std::to_string(sample.seed) + "|" + scene_.data.choices().name);
    sample.round = static_cast<std::uint64_t>(round - (job_.local.batches == BatchOrder::even));
    lease.sample = sample_of_own(sample, access_->catalog());
    return lease;
  }

  void require_floor(const Task& task) const {
    const TrainSettings settings = settings_of_task(task.plan, task.sample.list.size());
    const Pass pass = plan_of_task(task.sample, settings, {}, earlier_tasks(task.plan)).pass(0);
    std::set<std::uint32_t> groups;
    for (std::uint64_t i = 0; i < pass.end; ++i) {
      const FragmentId id = pass.list.at(pass.order.empty() ? i : pass.order[i]);
      groups.insert(scene_.data.images()[access_->catalog().source_of(id)].group);
    }
    if (groups.size() >= scene_.data.choices().floor) return;
    throw sums::Refusal("a round would learn from fewer groups than its floor",
                        "this one has " + count_of(groups.size(), "group") +
                            "; ask the lead for a larger count or more steps");
  }

  // `optimiser` is what the site keeps between rounds; after a restart it begins empty.
  Trained train(const Task& task, KeptNumbers& optimiser) {
    KeptNumbers begun = std::exchange(optimiser, {});
    begun.merge(optimiser_in(task.input.start));
    Trained trained = learner_.train(task.input, task.input.start, begun,
                                     [](const TaskProgress&) { throw_if_stopped(); });
    optimiser = std::move(trained.optimiser);
    return trained;
  }

  ModelWeights train_alone(ModelWeights weights) {
    Progress progress("alone", static_cast<std::uint64_t>(job_.rounds), "rounds");
    KeptNumbers optimiser;
    for (std::int64_t round = 1; round <= job_.rounds; ++round) {
      ModelWeights next = train(Task(*this, weights, round), optimiser).weights;
      weights = std::move(next);
      progress.add(1);
    }
    return weights;
  }

  const FragmentSet& held_out(InputShape shape) {
    if (held_out_ && held_out_->shape() == shape) return *held_out_;
    const Catalog& catalog = access_->catalog();
    if (!has_split(catalog, "test")) return held_out_.emplace(shape);
    SampleSpec sample{.split = "test"};
    sample.count = usual_count(catalog, sample, kTestedFragments);
    return held_out_.emplace(read_fragments(*access_, sample, shape, "held-out groups"));
  }

  SiteTest test_of(const ModelWeights& weights) {
    Network network(rounds::trained_network(weights), "the job's weights");
    const FragmentSet& set = held_out(network.input());
    SiteTest test{.classes = scene_.task.classes.size(), .truth = set.labels()};
    if (network.card().classes != scene_.task.classes)
      throw Error(Errc::bad_input, "the job's weights are for other classes than the job");
    if (set.empty()) return test;
    for (const std::uint32_t source : set.sources())
      test.groups.push_back(scene_.data.images()[source].group);
    network.pack();
    test.joint = network.logits(set);
    return test;
  }

  void add_accuracy(const ModelWeights& weights, Json& note) {
    const SiteTest test = above_floor(test_of(weights), scene_.data.choices().floor);
    if (const auto score = score_of(test, {}, false)) note["accuracy"] = score->accuracy;
  }

  const SiteScene scene_;
  const rounds::JobSpec job_;
  const std::shared_ptr<Access> access_;
  NetworkLearner learner_;
  KeptNumbers optimiser_;
  std::optional<FragmentSet> held_out_;
};

}  // namespace

std::unique_ptr<SiteWork> rounds_work(SiteScene scene) {
  return std::make_unique<RoundsWork>(std::move(scene));
}

}  // namespace frag::trainer
