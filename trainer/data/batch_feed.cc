// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/batch_feed.h"

#include <algorithm>
#include <numeric>

#include "libfrag/base/error.h"
#include "libfrag/base/random.h"

namespace frag::trainer {

std::vector<std::uint32_t> order_of_epoch(std::span<const std::uint32_t> labels,
                                          const TrainSettings& settings, std::int64_t epoch) {
  const std::uint64_t seed =
      mix64(mix64(settings.seed + 1) + static_cast<std::uint64_t>(settings.first_epoch + epoch));
  if (settings.batches == BatchOrder::shuffled) return shuffled_order(labels.size(), seed);
  if (epoch > 0) return even_order(labels, seed);
  std::vector<std::uint32_t> order(labels.size());
  std::iota(order.begin(), order.end(), 0u);
  return order;
}

SetFeed::SetFeed(const FragmentSet& set, const Normaliser& normaliser,
                 const TrainSettings& settings, std::size_t classes)
    : set_(set),
      normaliser_(normaliser),
      settings_(settings),
      augment_(parse_augmentation(settings.augment)),
      classes_(classes) {
  if (augment_.rotate) {
    throw Error(Errc::usage,
                "these fragments are stored as pixels and cannot be rotated; remove \"rotate\"");
  }
}

EpochOutline SetFeed::begin(std::int64_t epoch, std::int64_t step) {
  epoch_ = settings_.first_epoch + epoch;
  order_ = order_of_epoch(set_.labels(), settings_, epoch);
  next_ = static_cast<std::size_t>(step * settings_.batch);
  EpochOutline outline{.positions = set_.size(),
                       .class_counts = std::vector<std::uint64_t>(classes_)};
  for (const std::uint32_t label : set_.labels()) ++outline.class_counts.at(label);
  return outline;
}

const Batch* SetFeed::next() {
  if (next_ >= order_.size()) return nullptr;
  batch_.clear();
  const std::size_t end =
      std::min(next_ + static_cast<std::size_t>(settings_.batch), order_.size());
  for (; next_ < end; ++next_) add(next_);
  return &batch_;
}

void SetFeed::add(std::size_t position) {
  const std::uint32_t index = order_[position];
  Image pixels = set_.image(index);
  const std::uint64_t seed = augmentation_seed(settings_.seed, epoch_, position);
  change_pixels(pixels, augment_, seed);
  const std::uint8_t symmetry = augment_.alternate
                                    ? alternating_symmetry(settings_.seed, index, epoch_)
                                    : drawn_symmetry(augment_, seed);
  normaliser_.add(pixels, symmetry, set_.labels()[index], set_.ids()[index], batch_);
}

}  // namespace frag::trainer
