// SPDX-License-Identifier: Apache-2.0
//
// Copies filters between the order of files, [filters, channels, taps], and that of training,
// [filters, taps, channels]. A worker does so with its weights and its optimizer in every task.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace frag::vectors {

std::vector<float> with_taps_last(std::span<const float> filters, std::size_t channels,
                                  std::size_t taps);

// Transposes [filters, channels, taps] to [filters, taps, channels] in `to`, which is equally long.
void copy_with_channels_last(std::span<const float> filters, std::size_t channels, std::size_t taps,
                             float* to);

}  // namespace frag::vectors
