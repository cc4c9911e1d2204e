// SPDX-License-Identifier: Apache-2.0
//
// SWEEP.toml: the input of `fragtrain sweep`. See docs/trainers/sweeps.md; manifests/sweep.toml
// is an example.
//
//   epochs = 4                      settings of all runs: the keys of `fragtrain fit --config`
//   [grid]                          every combination of these
//   learning_rate = [0.01, 0.02]
//
// or, instead of [grid],
//
//   [random]
//   runs = 20
//   seed = 1
//   [random.choices]                each drawn independently
//   learning_rate = { log_uniform = [0.001, 0.1] }
//   momentum = { uniform = [0.5, 0.95] }
//   batch = { integers = [8, 64] }
//   optimizer = ["sgd", "nesterov"]
//
// or the same as [evolve] and [evolve.choices], which may also set `population` (evolution.h).
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/cli/settings.h"

namespace frag::trainer {

using SweepList = std::vector<Json>;  // strings, numbers and booleans, at least one

struct SweepInterval {
  enum class Scale { linear, logarithmic };
  double low = 0;  // below `high`; above 0 if logarithmic
  double high = 0;
  Scale scale = Scale::linear;
};

struct SweepIntegers {
  std::int64_t low = 0;  // below `high`; both included
  std::int64_t high = 0;
};

using SweepChoices = std::variant<SweepList, SweepInterval, SweepIntegers>;

// A setting that differs between runs.
struct SweptKey {
  std::string key;
  SweepChoices choices;
  std::string where;  // "sweep.toml:7", for messages
};

struct RandomSearch {
  std::uint64_t runs = 0;
  std::uint64_t seed = 0;
  std::uint64_t population = 0;  // above 0 only for [evolve]
};

struct SweepFile {
  std::string name;                    // in messages
  std::vector<cli::Setting> fixed;     // in file order
  std::vector<SweptKey> swept;         // in file order
  std::optional<RandomSearch> random;  // absent: a grid; every SweptKey has a list

  bool evolves() const { return random && random->population > 0; }
};

// Throws Errc::bad_input with file, line and key for invalid TOML, unknown keys and tables, empty
// lists and intervals, a key that is both fixed and swept, and a swept key that must be the same in
// all runs: dataset, folds, watch, threads, device and checkpoint_every. Does not check whether
// `fragtrain fit` accepts a key and its value.
SweepFile parse_sweep_file(std::string_view toml, const std::string& name);

SweepFile read_sweep_file(const std::filesystem::path& path);

}  // namespace frag::trainer
