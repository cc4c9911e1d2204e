// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/sweep/evolution.h"

#include <algorithm>
#include <numeric>

namespace frag::trainer {
namespace {

constexpr std::size_t kRunsForMedian = 3;
constexpr int kRunsOfTournament = 3;
constexpr std::uint64_t kMostAttemptsOfRun = 50;  // choices may be few, or fail at once

// Moves it by up to half of all words, mostly by less, and reflects it at both ends.
std::uint64_t mutated(std::uint64_t word, SplitMix64& random) {
  const std::uint64_t one = random.next() / 2, other = random.next() / 2;
  const std::uint64_t step = std::max(one, other) - std::min(one, other);
  if (one < other) return word >= step ? word - step : step - word;
  return ~word >= step ? word + step : ~(step - ~word);
}

}  // namespace

Evolution::Evolution(const SweepFile& file, std::int64_t epochs, Watch watch)
    : file_(file),
      epochs_(epochs),
      watch_(watch),
      epochs_left_(epochs * static_cast<std::int64_t>(file.random.value().runs)),
      random_(mix64(file.random.value().seed + 1)) {}

SweptSettings Evolution::settings_of(const Genes& genes) const {
  SweptSettings settings;
  for (std::size_t i = 0; i < genes.size(); ++i) {
    const SweptKey& swept = file_.swept[i];
    settings.push_back({swept.key, choose(swept.choices, genes[i]), swept.where});
  }
  return settings;
}

// Fronts decide which runs survive. The survivors follow from the best result on.
std::vector<std::size_t> Evolution::fittest() const {
  std::vector<std::size_t> order;
  std::vector<SweepRow> left = rows_;
  for (std::vector<std::size_t> front; !(front = front_of(left, watch_)).empty();) {
    for (const std::size_t i : front) {
      order.push_back(i);
      left[i].record.reset();
    }
  }
  order.resize(std::min<std::size_t>(order.size(), file_.random.value().population));
  std::ranges::stable_sort(order, [this](std::size_t a, std::size_t b) {
    return better(rows_[a].record.value().result, rows_[b].record.value().result, watch_);
  });
  return order;
}

Evolution::Genes Evolution::child_of(const std::vector<std::size_t>& parents) {
  const auto winner = [&]() -> const Genes& {
    std::uint64_t best = parents.size();
    for (int i = 0; i < kRunsOfTournament; ++i)
      best = std::min(best, random_.below(parents.size()));
    return genes_[parents[best]];
  };
  Genes child = winner();
  const Genes& other = winner();
  for (std::size_t i = 0; i < child.size(); ++i) {
    if (random_.below(2) == 1) child[i] = other[i];
    if (!std::holds_alternative<SweepList>(file_.swept[i].choices)) {
      child[i] = mutated(child[i], random_);
    } else if (random_.below(child.size() + 1) == 0) {
      child[i] = random_.next();
    }
  }
  return child;
}

std::vector<SweptSettings> Evolution::next() {
  const RandomSearch& search = file_.random.value();
  const std::uint64_t wanted =
      std::min(search.population, static_cast<std::uint64_t>(epochs_left_ / epochs_));
  const std::vector<std::size_t> parents = fittest();
  std::vector<SweptSettings> generation;
  while (generation.size() < wanted && drawn_ < kMostAttemptsOfRun * search.runs) {
    ++drawn_;
    Genes genes = parents.empty() ? Genes() : child_of(parents);
    for (std::size_t i = genes.size(); i < file_.swept.size(); ++i)
      genes.push_back(drawn_word(search, drawn_, file_.swept[i].key));
    SweptSettings settings = settings_of(genes);
    if (!tried_.insert(describe(settings)).second) continue;
    genes_.push_back(std::move(genes));
    generation.push_back(std::move(settings));
  }
  return generation;
}

// After 1, 2, 4, ... epochs, but not in the last third, where little is left to save.
std::vector<std::optional<double>> Evolution::hurdles(std::int64_t operations) const {
  std::vector<std::optional<double>> all;
  for (std::size_t epoch = 1; 3 * epoch <= 2 * static_cast<std::size_t>(epochs_); epoch *= 2) {
    std::vector<double> scores;
    for (const SweepRow& row : rows_) {
      if (row.record && row.operations <= operations && row.record->result.scores.size() >= epoch)
        scores.push_back(row.record->result.scores[epoch - 1]);
    }
    if (scores.size() < kRunsForMedian) continue;
    std::ranges::sort(scores);
    all.resize(epoch);
    all.back() = scores[(scores.size() - 1) / 2];
  }
  return all;
}

// A run that diverges does so in its first epoch, as a rule.
void Evolution::tell(const std::vector<SweepRow>& rows) {
  for (const SweepRow& row : rows) {
    if (row.record) epochs_left_ -= std::clamp<std::int64_t>(row.record->result.epochs, 1, epochs_);
    rows_.push_back(row);
  }
}

}  // namespace frag::trainer
