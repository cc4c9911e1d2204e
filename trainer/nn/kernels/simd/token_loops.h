// SPDX-License-Identifier: Apache-2.0
//
// The steps between the matrix products of a transformer, each in one pass over the memory. Every
// function works on one row, whose `width` is a multiple of kTokenStep. Thread-safe.
#pragma once

#include <cstdint>

namespace frag::vectors {

inline constexpr std::int64_t kTokenStep = 16;

// Writes the layer norm of `row`, scaled by `weight` and shifted by `bias`, to `to`.
void normalise_row(const float* row, std::int64_t width, const float* weight, const float* bias,
                   float epsilon, float* to);

// Softmax in place. The caller pads the row with -infinity to a multiple of kTokenStep.
void softmax_row(float* row, std::int64_t width);
void gelu_row(float* row, std::int64_t width);

// quantise_token() and quantise_weights() quantise the two rows of a dot product to 8 bits, and
// return the row's scale ("step"). Each first multiplies its row by a Hadamard matrix, which keeps
// the product and spreads a large channel over up to 128:
//
//   token . weights = token's step * weights' step * sum of (token's byte - kZeroByte) * weight's
//
// The sum of weights 2i and 2i + 1 has a magnitude of at most 128, because processors without VNNI
// add their two products in 16 bits. `room` is scratch space for `width` floats.
inline constexpr int kZeroByte = 128;
float quantise_token(const float* row, std::int64_t width, float* room, std::uint8_t* to);
float quantise_weights(const float* row, std::int64_t width, float* room, std::int8_t* to);

// Dequantises in place: sums = step * steps * sums + bias, plus `added` unless that is null.
void scale_sums(float* sums, std::int64_t width, float step, const float* steps, const float* bias,
                const float* added);

}  // namespace frag::vectors
