// SPDX-License-Identifier: Apache-2.0
//
// The steps between the matrix products of a transformer, each in one pass over the memory. Every
// function works on one row, whose `width` is a multiple of kTokenStep. Thread-safe.
#pragma once

#include <cstdint>

namespace frag::vectors {

inline constexpr std::int64_t kTokenStep = 16;

// Layer norm.
void normalise_row(const float* row, std::int64_t width, const float* weight, const float* bias,
                   float epsilon, float* to);

// In place. Fill the row up with -infinity.
void softmax_row(float* row, std::int64_t width);
void gelu_row(float* row, std::int64_t width);

// The two factors of a product in 8 bits. Both rows are first multiplied by a Hadamard matrix,
// which keeps their product and spreads a large channel over up to 128. Each returns its step:
//
//   token . weights = token's step * weights' step * sum of (token's byte - kZeroByte) * weight's
//
// Weights 2i and 2i + 1 add up to at most 128 in size, because processors without VNNI add their
// two products in 16 bits. `room` has `width` numbers.
inline constexpr int kZeroByte = 128;
float round_token(const float* row, std::int64_t width, float* room, std::uint8_t* to);
float round_weights(const float* row, std::int64_t width, float* room, std::int8_t* to);

// sums = step * steps * sums + bias, plus `added` unless that is null.
void scale_sums(float* sums, std::int64_t width, float step, const float* steps, const float* bias,
                const float* added);

}  // namespace frag::vectors
