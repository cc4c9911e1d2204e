// SPDX-License-Identifier: Apache-2.0
//
// The runs that a sweep file describes. Pure functions, equal on every machine.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "trainer/fit/sweep/sweep_file.h"

namespace frag::trainer {

// One run's value of a setting that differs between runs.
struct SweptSetting {
  std::string key;
  Json value;         // a string or a number
  std::string where;  // as in SweptKey
};

using SweptSettings = std::vector<SweptSetting>;  // in the order of SweepFile::swept

// "lr=0.01 batch=32"
std::string describe(const SweptSettings& settings);

// {"lr": 0.01, "batch": 32}
Json to_json(const SweptSettings& settings);

// All fixed settings and these, as entries of `fragtrain fit --config`.
std::vector<cli::Setting> entries_of(const SweepFile& file, const SweptSettings& settings);

// The runs in order. In a grid, the last key changes first. Drawn runs are functions of seed,
// number and key alone, so a larger `runs` leaves the first ones unchanged. Throws Errc::bad_input
// for a grid of more than 10,000 runs.
std::vector<SweptSettings> plan_runs(const SweepFile& file);

// Every value in the file once (for ranges both limits), so that each can be checked before
// training.
std::vector<cli::Setting> values_to_check(const SweepFile& file);

// What the run with that number, from 1, draws for a key.
std::uint64_t drawn_word(const RandomSearch& random, std::uint64_t run, const std::string& key);

// One of the choices, uniform on the choices' scale; a number from an interval has five significant
// digits. `word` is uniform over 64 bits. Uses only arithmetic that IEEE 754 rounds correctly,
// hence no logarithm: the position in a logarithmic interval is computed with square roots.
Json choose(const SweepChoices& choices, std::uint64_t word);

}  // namespace frag::trainer
