// SPDX-License-Identifier: Apache-2.0
#include "trainer/network/vectors/filter_order.h"

#include <type_traits>

namespace frag::vectors {
namespace {

// The usual number is a constant, so that loops over it are unrolled.
template <class Work>
void with_taps(std::size_t taps, const Work& work) {
  constexpr std::integral_constant<std::size_t, 9> kUsual;
  taps == kUsual ? work(kUsual) : work(taps);
}

}  // namespace

std::vector<float> with_taps_last(std::span<const float> filters, std::size_t channels,
                                  std::size_t taps) {
  std::vector<float> all, one(channels * taps);
  all.reserve(filters.size());
  with_taps(taps, [&](auto count) {
    for (std::size_t first = 0; first < filters.size(); first += one.size()) {
      for (std::size_t c = 0; c < channels; ++c) {
        for (std::size_t t = 0; t < count; ++t)
          one[c * count + t] = filters[first + t * channels + c];
      }
      all.insert(all.end(), one.begin(), one.end());
    }
  });
  return all;
}

void copy_with_channels_last(std::span<const float> filters, std::size_t channels, std::size_t taps,
                             float* to) {
  with_taps(taps, [&](auto count) {
    for (std::size_t first = 0; first < filters.size(); first += channels * count) {
      for (std::size_t c = 0; c < channels; ++c) {
        for (std::size_t t = 0; t < count; ++t)
          to[first + t * channels + c] = filters[first + c * count + t];
      }
    }
  });
}

}  // namespace frag::vectors
