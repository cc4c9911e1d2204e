// SPDX-License-Identifier: Apache-2.0
//
// RUN/fit.toml: the settings of a run as a file that `fragtrain fit --config` reads.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "trainer/fit/fit_config.h"

namespace frag::trainer {

// A file that repeats the run by itself, even if the model's defaults change later. `count`:
// fragments per epoch; absent if it differs between folds.
std::string fit_toml(const FitConfig& config, const ModelInfo& model, const TrainSettings& settings,
                     std::int64_t input, std::optional<std::uint64_t> count, int threads);

}  // namespace frag::trainer
