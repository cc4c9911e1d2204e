// SPDX-License-Identifier: Apache-2.0
#include "libfrag/weights/few_bits.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstring>

#include "libfrag/base/error.h"

namespace frag::rounds {
namespace {

constexpr std::uint64_t kLeastRounded = 1024;
constexpr std::size_t kBytesOfScale = 2;
// Some programs take subnormal numbers for 0, so no value may be one.
constexpr float kLeastScale = 0x1p-100F;

std::size_t bytes_of_block(int bits) {
  return kBytesOfScale + kNumbersOfBlock * static_cast<std::size_t>(bits) / 8;
}

float float_of_scale(std::uint16_t scale) {
  return std::bit_cast<float>(std::uint32_t{scale} << 16);
}

// The distance between two levels, as bfloat16. For normally distributed numbers, these distances
// leave the least squared error (Max 1960).
std::uint16_t scale_of(std::span<const float> numbers, int bits) {
  double sum = 0;
  for (const double number : numbers) sum += bits == 1 ? std::abs(number) : number * number;
  const double mean = sum / static_cast<double>(numbers.size());
  const auto scale = static_cast<float>(bits == 1 ? 2 * mean : std::sqrt(mean));
  if (scale < kLeastScale) return 0;
  const std::uint32_t half_step = std::isfinite(scale) ? 0x8000 : 0;
  return static_cast<std::uint16_t>((std::bit_cast<std::uint32_t>(scale) + half_step) >> 16);
}

template <int bits>
void round_block(std::span<const float> numbers, char* block) {
  const std::uint16_t stored = scale_of(numbers, bits);
  const float scale = float_of_scale(stored);
  std::array<std::uint8_t, kNumbersOfBlock * bits / 8> codes{};
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const float x = numbers[i];
    const int code = bits == 1 ? int{x >= 0} : int{x >= -scale} + int{x >= 0} + int{x >= scale};
    codes[i * bits / 8] |= static_cast<std::uint8_t>(code << (i * bits % 8));
  }
  std::memcpy(block, &stored, kBytesOfScale);
  std::memcpy(block + kBytesOfScale, codes.data(), codes.size());
}

template <int bits>
void read_block(const char* block, std::span<float> numbers) {
  constexpr int kHighest = (1 << bits) - 1;
  std::uint16_t stored = 0;
  std::memcpy(&stored, block, kBytesOfScale);
  const float scale = float_of_scale(stored);
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const auto codes = static_cast<std::uint8_t>(block[kBytesOfScale + i * bits / 8]);
    numbers[i] = (static_cast<float>(codes >> (i * bits % 8) & kHighest) - kHighest / 2.0F) * scale;
  }
}

template <class Number>
std::span<Number> block_at(std::span<Number> numbers, std::size_t first) {
  return numbers.subspan(first, std::min(kNumbersOfBlock, numbers.size() - first));
}

}  // namespace

bool travels_in_bits(const TensorInfo& tensor) {
  return tensor.kind == TensorKind::parameter && tensor.elements() >= kLeastRounded;
}

std::uint64_t bytes_in_bits(std::uint64_t numbers, int bits) {
  return (numbers + kNumbersOfBlock - 1) / kNumbersOfBlock * bytes_of_block(bits);
}

void round_to_bits(std::span<const float> numbers, int bits, char* blocks) {
  const auto round = bits == 1 ? round_block<1> : round_block<2>;
  for (std::size_t first = 0; first < numbers.size(); first += kNumbersOfBlock)
    round(block_at(numbers, first), blocks + bytes_in_bits(first, bits));
}

void read_bits(const char* blocks, int bits, std::span<float> numbers) {
  const auto read = bits == 1 ? read_block<1> : read_block<2>;
  for (std::size_t first = 0; first < numbers.size(); first += kNumbersOfBlock)
    read(blocks + bytes_in_bits(first, bits), block_at(numbers, first));
}

std::uint64_t bytes_in_step(const TensorInfo& tensor, int bits) {
  if (tensor.kind == TensorKind::fixed) return 0;
  return travels_in_bits(tensor) ? bytes_in_bits(tensor.elements(), bits) : tensor.bytes;
}

std::uint64_t bytes_of_step(const TensorLayout& layout, int bits) {
  std::uint64_t bytes = 0;
  for (const TensorInfo& tensor : layout.tensors) bytes += bytes_in_step(tensor, bits);
  return bytes;
}

void apply_step(ModelWeights& weights, std::string_view step, int bits) {
  if (step.size() != bytes_of_step(weights.layout, bits))
    throw Error(Errc::bad_input, "the step does not fit these weights");
  std::vector<float> change;
  for (std::size_t t = 0; t < weights.numbers.size(); ++t) {
    const TensorInfo& tensor = weights.layout.tensors[t];
    auto& [floats, integers] = weights.numbers[t];
    const std::uint64_t bytes = bytes_in_step(tensor, bits);
    if (travels_in_bits(tensor)) {
      change.resize(floats.size());
      read_bits(step.data(), bits, change);
      for (std::size_t i = 0; i < floats.size(); ++i) floats[i] -= change[i];
    } else if (bytes > 0) {
      void* const place = integers.empty() ? static_cast<void*>(floats.data()) : integers.data();
      std::memcpy(place, step.data(), bytes);
    }
    step.remove_prefix(bytes);
  }
}

}  // namespace frag::rounds
