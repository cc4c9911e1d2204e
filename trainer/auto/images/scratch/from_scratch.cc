// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/scratch/from_scratch.h"

#include <span>
#include <utility>

#include "libfrag/base/file.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "trainer/auto/images/scratch/scratch_fragments.h"
#include "trainer/auto/images/scratch/scratch_plan.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/data/training_files.h"
#include "trainer/evaluation/metrics/calibration.h"
#include "trainer/model/heads/neighbour_map.h"
#include "trainer/nn/training/training.h"

namespace frag::trainer {
namespace {

// Draws equally many fragments of each class from those of a set whose source has its flag set.
class BalancedDraws {
 public:
  BalancedDraws(const FragmentSet& set, const std::vector<std::string>& classes,
                const std::vector<bool>& sources)
      : set_(set), sampler_(classes, {{SampleSpec().split, ranges(classes.size(), sources)}}) {}

  FragmentSet draw(const ScratchPlan& plan, std::int64_t epoch) const {
    const SampleList list = sampler_.draw({.count = plan.per_epoch,
                                           .seed = plan.settings.seed,
                                           .round = static_cast<std::uint64_t>(epoch),
                                           .repeats = Repeats::allow});
    std::vector<std::uint32_t> indices(list.size());
    for (std::size_t i = 0; i < indices.size(); ++i)
      indices[i] = static_cast<std::uint32_t>(list.at(i));
    return set_.subset(indices);
  }

 private:
  // The sampler's ids are indices into the set.
  ClassRanges ranges(std::size_t classes, const std::vector<bool>& sources) const {
    ClassRanges by_class(classes);
    for (std::size_t i = 0; i < set_.size(); ++i) {
      if (sources[set_.sources()[i]])
        by_class[set_.labels()[i]].push_back({.first = i, .count = 1});
    }
    return by_class;
  }

  const FragmentSet& set_;
  const Sampler sampler_;
};

// What people see while the networks train: a bar, and a table that grows.
class ScratchWatch {
 public:
  ScratchWatch(const ScratchPlan& plan, std::filesystem::path curves)
      : progress_(
            "training",
            (plan.folds + 1) * static_cast<std::uint64_t>(plan.settings.epochs) * plan.per_epoch,
            "fragments"),
        curves_(std::move(curves)),
        folds_(plan.folds) {}

  void add_step(std::int64_t fragments) { progress_.add(static_cast<std::uint64_t>(fragments)); }
  void add_epoch(std::int64_t epoch, const EpochResult& result) {
    if (epoch == 0) ++networks_;
    table_ +=
        csv_line({networks_ > folds_ ? "all" : "without fold " + std::to_string(networks_ - 1),
                  std::to_string(epoch + 1), format_fixed(result.loss, 4),
                  format_fixed(result.accuracy, 4)});
    if (!curves_.empty()) write_file_atomic(curves_, table_);
  }

 private:
  Progress progress_;
  std::filesystem::path curves_;
  std::uint64_t folds_, networks_ = 0;
  std::string table_ = "network,epoch,loss,accuracy\n";
};

// Even the normalisation and the whitening of its input come from `sources` alone.
Network train_on_sources(const Catalog& catalog, const FragmentSet& set,
                         const std::vector<bool>& sources, const ModelCard& named,
                         const ScratchPlan& plan, ScratchWatch& watch) {
  const BalancedDraws draws(set, catalog.classes(), sources);
  const FragmentSet sample = draws.draw(plan, 0);
  ModelCard card = make_card(kScratchModel, catalog, sample);
  card.dyes = named.dyes;
  card.files = named.files;
  record_training(card, catalog, sources);
  Network network(std::move(card), plan.settings.seed);
  network.fit_to(sample);
  Training training(network, plan.settings);
  for (std::int64_t epoch = 0; epoch < plan.settings.epochs; ++epoch) {
    const auto count = [&watch](std::int64_t fragments) { watch.add_step(fragments); };
    watch.add_epoch(epoch, training.epoch(draws.draw(plan, epoch), epoch, count));
  }
  return network;
}

std::vector<bool> sources_outside_fold(const Catalog& catalog, const Items& items,
                                       std::uint32_t fold) {
  std::vector<bool> sources = sources_of_items(catalog, items);
  for (std::size_t i = 0; i < items.all.size(); ++i) {
    if (items.folds[i] != fold) continue;
    for (const std::uint32_t source : items.all[i].sources) sources[source] = false;
  }
  return sources;
}

void write_mean_row(std::span<const float> rows, std::span<float> mean) {
  const std::size_t count = rows.size() / mean.size();
  for (std::size_t column = 0; column < mean.size(); ++column) {
    double sum = 0;
    for (std::size_t row = 0; row < count; ++row) sum += rows[row * mean.size() + column];
    mean[column] = static_cast<float>(sum / static_cast<double>(count));
  }
}

// What the networks of the folds answer.
struct ScratchAnswers {
  std::vector<std::vector<float>> of_items = {};  // logits: [fragments of the item, classes]
  std::vector<float> logits = {};                 // all of them
  std::vector<std::uint32_t> truth = {};          // [fragments]

  void add(Network& network, std::size_t item, const FragmentSet& fragments) {
    const std::vector<float>& rows = of_items[item] = network.logits(fragments);
    logits.insert(logits.end(), rows.begin(), rows.end());
    truth.insert(truth.end(), fragments.labels().begin(), fragments.labels().end());
  }

  // [items, classes]. Smoothed labels make a network unsure, which its temperature undoes.
  std::vector<float> probabilities(const ModelCard& card) const {
    const std::size_t classes = card.classes.size();
    std::vector<float> means(of_items.size() * classes);
    for (std::size_t i = 0; i < of_items.size(); ++i) {
      write_mean_row(softmax(of_items[i], classes, card.temperature),
                     std::span(means).subspan(i * classes, classes));
    }
    return means;
  }
};

std::vector<float> scratch_moments(const ScratchFragments& fragments) {
  const auto width = static_cast<std::size_t>(2 * fragments.set.shape().channels);
  std::vector<float> moments(fragments.of_items.size() * width);
  for (std::size_t i = 0; i < fragments.of_items.size(); ++i) {
    write_mean_row(fragments.set.subset(fragments.of_items[i]).moments(),
                   std::span(moments).subspan(i * width, width));
  }
  return moments;
}

std::vector<float> scratch_map(Network& network, const ScratchFragments& fragments) {
  Bags bags(static_cast<std::size_t>(network.feature_count()));
  for (const auto& some : fragments.of_items)
    bags.add(network.features(fragments.set.subset(some)));
  return neighbour_map({&bags, 1}, fragments.of_items.size());
}

}  // namespace

Learned learn_from_scratch(Access& access, const Items& items, double seconds, std::uint64_t seed,
                           const std::filesystem::path& curves) {
  const Catalog& catalog = access.catalog();
  const std::size_t classes = catalog.classes().size();
  const ScratchPlan plan = plan_scratch(catalog, items, seconds, seed);
  tell_choice(plan.choice);
  const double steps = static_cast<double>((plan.folds + 1) * plan.per_epoch) *
                       static_cast<double>(plan.settings.epochs) /
                       static_cast<double>(plan.settings.batch);
  expect_phase("training", steps * seconds_of_step(plan.shape, classes, plan.settings.batch));
  const ScratchFragments fragments =
      read_scratch_fragments(access, items, plan.shape, plan.per_source, seed);

  ModelCard named;
  record_files(named, access, fragments.set);
  ScratchWatch watch(plan, curves);
  const auto trained_on = [&](const std::vector<bool>& sources) {
    return train_on_sources(catalog, fragments.set, sources, named, plan, watch);
  };
  ScratchAnswers answers{.of_items = std::vector<std::vector<float>>(items.folds.size())};
  for (std::uint32_t fold = 0; fold < plan.folds; ++fold) {
    Network network = trained_on(sources_outside_fold(catalog, items, fold));
    for (std::size_t i = 0; i < items.all.size(); ++i) {
      if (items.folds[i] == fold)
        answers.add(network, i, fragments.set.subset(fragments.of_items[i]));
    }
  }
  Network network = trained_on(sources_of_items(catalog, items));
  if (plan.folds > 0)
    network.set_temperature(fitted_temperature(answers.logits, classes, answers.truth));
  std::vector<float> probabilities = answers.probabilities(network.card());
  std::vector<float> map = scratch_map(network, fragments);
  return {{std::move(network)},       items,         std::move(probabilities), {},
          scratch_moments(fragments), std::move(map)};
}

}  // namespace frag::trainer
