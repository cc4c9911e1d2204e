// SPDX-License-Identifier: Apache-2.0
//
// Quantises changes of weights to one or two bits per number. A step is the change from one version
// of the weights to the next in that form. docs/reference/rounds.md defines the bytes.
//
// Numbers form blocks of 64 with one scale each. A scale has 8 significant bits, so every value is
// an exact product, and all machines that apply a step get the same weights.
//
// Pure functions; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "libfrag/weights/model_weights.h"

namespace frag::rounds {

inline constexpr std::size_t kNumbersOfBlock = 64;

// Whether this tensor's changes are quantised: true for parameters of at least 1,024 numbers. Small
// parameters and statistics would save little, and a network is most sensitive to them.
bool travels_in_bits(const TensorInfo& tensor);

// Returns the size of `numbers` values quantised to `bits` (1 or 2), in whole blocks with scales.
std::uint64_t bytes_in_bits(std::uint64_t numbers, int bits);

// Quantises `numbers` to `bits` (1 or 2) each into `blocks`, which has room for bytes_in_bits(). A
// block with an infinite or NaN number gets a scale that is not finite either.
void round_to_bits(std::span<const float> numbers, int bits, char* blocks);

// Decodes the first numbers.size() values from `blocks`, which round_to_bits() has written.
void read_bits(const char* blocks, int bits, std::span<float> numbers);

// Returns a tensor's size in a step: its quantised change, else its new values; 0 if it is fixed.
std::uint64_t bytes_in_step(const TensorInfo& tensor, int bits);
std::uint64_t bytes_of_step(const TensorLayout& layout, int bits);

// Applies the quantised update `step` to `weights`. Errc::bad_input if its length does not fit.
void apply_step(ModelWeights& weights, std::string_view step, int bits);

}  // namespace frag::rounds
