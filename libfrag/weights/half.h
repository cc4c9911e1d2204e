// SPDX-License-Identifier: Apache-2.0
//
// Conversion between float and IEEE 754 half precision (binary16), in which results may be sent.
// Uses only plain integer and float operations, so every machine gets the same bits.
//
// Pure functions; any thread.
#pragma once

#include <cstdint>
#include <span>

namespace frag::rounds {

// Exact, because every half is also a float. NaN stays NaN.
float float_of_half(std::uint16_t half);

// The nearest half, ties to even; infinity from 65,520 on. NaN becomes a quiet NaN.
std::uint16_t half_of_float(float value);

// The same for each element. Both spans have the same length.
void floats_of_halves(std::span<const std::uint16_t> halves, std::span<float> out);
void halves_of_floats(std::span<const float> floats, std::span<std::uint16_t> out);

}  // namespace frag::rounds
