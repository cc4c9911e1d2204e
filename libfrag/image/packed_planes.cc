// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/packed_planes.h"

#include <libdeflate.h>

#include <cmath>
#include <cstdint>
#include <cstring>
#include <memory>
#include <span>

#include "libfrag/image/deflate_literals.h"

namespace frag {
namespace {

template <class Number>
std::span<const std::uint8_t> bytes_of_numbers(const std::vector<Number>& numbers) {
  return {reinterpret_cast<const std::uint8_t*>(numbers.data()), numbers.size() * sizeof(Number)};
}

// The entropy of a sample of the pixels, in bits, with one code for each plane.
double cost_of_planes(std::span<const std::uint8_t> bytes, std::size_t planes) {
  constexpr std::size_t kEvery = 13;  // a prime, so that the sample has all columns
  double cost = 0;
  for (std::size_t plane = 0; plane < planes; ++plane) {
    std::array<std::uint32_t, 256> counts{};
    std::size_t total = 0;
    for (std::size_t at = plane; at < bytes.size(); at += kEvery * planes, ++total)
      ++counts[bytes[at]];
    for (const double count : counts)
      if (count > 0) cost += count * std::log2(static_cast<double>(total) / count);
  }
  return cost;
}

// The axis has `length` places, which are `step` numbers apart.
template <class Number>
void take_differences(const Number* from, Number* to, std::size_t size, std::size_t length,
                      std::size_t step) {
  for (std::size_t at = step; at < size; ++at)
    to[at] = static_cast<Number>(from[at] - from[at - step]);
  for (std::size_t first = 0; first < size; first += length * step)
    for (std::size_t at = first; at < first + step; ++at) to[at] = from[at];
}

template <class Number>
PackedPlanes pack_numbers(std::string_view given, const std::array<std::size_t, 4>& shape,
                          std::string& out) {
  const std::size_t planes = shape[3] * sizeof(Number);
  std::vector<Number> best(given.size() / sizeof(Number)), tried(best.size());
  std::memcpy(best.data(), given.data(), given.size());
  PackedPlanes packed;
  double least = cost_of_planes(bytes_of_numbers(best), planes);
  for (std::size_t axis = 1, step = best.size() / shape[0]; axis < shape.size(); ++axis) {
    step /= shape[axis];
    if (shape[axis] == 1) continue;
    take_differences(best.data(), tried.data(), best.size(), shape[axis], step);
    if (const double cost = cost_of_planes(bytes_of_numbers(tried), planes); cost < least) {
      least = cost;
      best.swap(tried);
      packed.differences.push_back(static_cast<int>(axis));
    }
  }
  const std::unique_ptr<libdeflate_compressor, decltype(&libdeflate_free_compressor)> matcher(
      libdeflate_alloc_compressor(1), libdeflate_free_compressor);
  const std::uint8_t* const bytes = bytes_of_numbers(best).data();
  std::vector<std::uint8_t> storage(given.size() / planes);
  const std::span<std::uint8_t> plane(storage);
  for (std::size_t number = 0; number < planes; ++number) {
    for (std::size_t at = 0; at < plane.size(); ++at) plane[at] = bytes[at * planes + number];
    const std::size_t before = out.size();
    append_zlib(plane, matcher.get(), out);
    packed.planes.push_back(out.size() - before);
  }
  return packed;
}

}  // namespace

PackedPlanes pack_planes(std::string_view numbers, const std::array<std::size_t, 4>& shape,
                         int bits, std::string& out) {
  return bits == 8 ? pack_numbers<std::uint8_t>(numbers, shape, out)
                   : pack_numbers<std::uint16_t>(numbers, shape, out);
}

}  // namespace frag
