// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/schedule.h"

#include <cmath>
#include <numbers>

#include "libfrag/base/random.h"

namespace frag::trainer {

double learning_rate_share(const TrainSettings& settings, double epochs_done) {
  const double progress =
      settings.schedule_start +
      settings.schedule_length * (epochs_done / static_cast<double>(settings.epochs));
  const double rise = progress < settings.warmup ? 0.1 + 0.9 * progress / settings.warmup : 1.0;
  switch (settings.schedule) {
    case Schedule::constant:
      return rise;
    case Schedule::cosine:
      if (progress < settings.warmup) return rise;
      return 0.5 * (1.0 + std::cos(std::numbers::pi * (progress - settings.warmup) /
                                   (1.0 - settings.warmup)));
    case Schedule::linear:
      return progress < settings.warmup ? rise : (1.0 - progress) / (1.0 - settings.warmup);
    case Schedule::step: {
      // A round must not seem to begin before its first step because of rounding.
      const double done = settings.rounds > 0
                              ? progress * static_cast<double>(settings.rounds) + 1e-9
                              : epochs_done;
      return rise * std::pow(settings.step_factor, std::floor(done / settings.step_every));
    }
  }
  return 1.0;
}

double learning_rate_of_step(const TrainSettings& settings, std::int64_t epoch, std::int64_t step,
                             std::uint64_t positions) {
  const double share = static_cast<double>(step * settings.batch) / static_cast<double>(positions);
  return settings.learning_rate * learning_rate_share(settings, static_cast<double>(epoch) + share);
}

std::uint64_t seed_of_step(const TrainSettings& settings, std::int64_t epoch, std::int64_t step) {
  const auto number = static_cast<std::uint64_t>(settings.first_epoch + epoch);
  return mix64(mix64(mix64(mix64(settings.seed + 1) + number)) + static_cast<std::uint64_t>(step));
}

}  // namespace frag::trainer
