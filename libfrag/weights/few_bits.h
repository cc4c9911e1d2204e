// SPDX-License-Identifier: Apache-2.0
//
// Changes of weights in one or two bits per number, and the steps that lead from one version to the
// next in that form. docs/reference/rounds.md defines the bytes.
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

// Whether the changes of this tensor are rounded. Small parameters and statistics would save
// little, and a network is most sensitive to them.
bool travels_in_bits(const TensorInfo& tensor);

// Of the blocks that hold that many numbers; `bits` is 1 or 2 everywhere.
std::uint64_t bytes_in_bits(std::uint64_t numbers, int bits);

// Writes the blocks of `numbers` to `blocks`, which has room for bytes_in_bits(). A block with a
// number that is not finite gets such a scale.
void round_to_bits(std::span<const float> numbers, int bits, char* blocks);

// The first numbers.size() values of those blocks.
void read_bits(const char* blocks, int bits, std::span<float> numbers);

// What a step holds of this tensor: its blocks, its new numbers, or nothing if it is fixed.
std::uint64_t bytes_in_step(const TensorInfo& tensor, int bits);
std::uint64_t bytes_of_step(const TensorLayout& layout, int bits);

// Turns the weights into their next version. Errc::bad_input if `step` has another length.
void apply_step(ModelWeights& weights, std::string_view step, int bits);

}  // namespace frag::rounds
