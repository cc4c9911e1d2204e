// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/encoder/eight_bits.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "libfrag/base/scattered.h"
#include "libfrag/base/text.h"
#include "trainer/auto/plan/rules.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kComparedItems = 10;

}  // namespace

double rounding_error(const Bags& exact, const Bags& rounded, std::size_t items) {
  double sum = 0, varying = 0;
  for (std::size_t k = 0; k < exact.width(); ++k) {
    double total = 0, spread = 0, error = 0;
    for (std::size_t i = 0; i < items; ++i) total += exact.mean(i)[k];
    for (std::size_t i = 0; i < items; ++i) {
      const double value = exact.mean(i)[k];
      spread += std::pow(value - total / static_cast<double>(items), 2);
      error += std::pow(value - rounded.mean(i)[k], 2);
    }
    if (spread == 0) continue;
    sum += error / spread;
    ++varying;
  }
  return varying > 0 ? std::sqrt(sum / varying) : std::numeric_limits<double>::infinity();
}

Choice try_eight_bits(Network& network, const SourceStore& store, const Items& items,
                      ViewScale scale) {
  Items sample{.unit = items.unit, .all = {}, .folds = {}};
  for (const std::uint64_t i : scattered(items.all.size(), kComparedItems))
    sample.all.emplace_back(items.all[i]).sources.resize(1);
  const auto features = [&] {
    FeatureKeeper keeper(network);
    return embed_items(store, sample, {scale}, network, keeper).front();
  };
  const Bags exact = features();
  network.pack(Precision::int8);
  const Bags rounded = features();
  // The heads may come to read the last depth alone.
  const FeatureRange last{exact.width() - static_cast<std::size_t>(network.depth_widths().back())};
  const double error =
      std::max(rounding_error(exact, rounded, sample.all.size()),
               rounding_error(exact.narrowed(last), rounded.narrowed(last), sample.all.size()));
  const std::string of_sample =
      "the features of " + count_of(sample.all.size(), name_of(items.unit));
  if (error > kMostRoundingError) {
    return {"numbers", name_of(network.pack(network.card().precision)),
            "8 bits would change " + of_sample + " too much"};
  }
  network.set_precision(Precision::int8);
  return {"numbers", name_of(Precision::int8),
          "faster here, and " + of_sample + " change by only " + format_fixed(error, 2) +
              " of their deviation"};
}

}  // namespace frag::trainer
