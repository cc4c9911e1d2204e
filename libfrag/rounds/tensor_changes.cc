// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/tensor_changes.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <cstdio>
#include <span>

#include "libfrag/rounds/result_reader.h"
#include "libfrag/weights/optimiser_tensors.h"

namespace frag::rounds {
namespace {

constexpr std::uint64_t kMeasuredAtOnce = std::uint64_t{1} << 16;
constexpr double kGrowthOfBuffers = 1e4;

// Batch norm and Adam take the root of these, so one negative number makes all outputs NaN.
bool is_variance(const TensorInfo& tensor) {
  return tensor.kind == TensorKind::buffer &&
         (tensor.name.ends_with("running_var") ||
          tensor.name.starts_with(std::string(kOptimiserPrefix) + "square."));
}

// Several sums, so that the compiler can use vectors.
template <class Number>
double squared_distance(std::span<const Number> a, std::span<const Number> b) {
  std::array<double, 8> sums{};
  const auto add = [&](std::size_t lane, std::size_t i) {
    const double step = static_cast<double>(a[i]) - static_cast<double>(b[i]);
    sums[lane] += step * step;
  };
  std::size_t first = 0;
  for (; first + sums.size() <= a.size(); first += sums.size()) {
    for (std::size_t lane = 0; lane < sums.size(); ++lane) add(lane, first + lane);
  }
  for (; first < a.size(); ++first) add(0, first);
  double total = 0;
  for (const double sum : sums) total += sum;
  return total;
}

// The L2 distance of two tensors. Each reader fills a block from a first element on; one that does
// nothing stands for zeros.
template <class Number, class ReadA, class ReadB>
double distance_by_blocks(std::uint64_t elements, const ReadA& read_a, const ReadB& read_b) {
  std::vector<Number> a(std::min(elements, kMeasuredAtOnce)), b(a.size());
  double squares = 0;
  for (std::uint64_t first = 0; first < elements; first += kMeasuredAtOnce) {
    const std::size_t count = std::min(kMeasuredAtOnce, elements - first);
    read_a(first, std::span(a).first(count));
    read_b(first, std::span(b).first(count));
    squares += squared_distance<Number>(std::span(a).first(count), std::span(b).first(count));
  }
  return std::sqrt(squares);
}

template <class ReadA, class ReadB>
double distance_of(const TensorInfo& tensor, const ReadA& read_a, const ReadB& read_b) {
  return tensor.dtype == DType::i64
             ? distance_by_blocks<std::int64_t>(tensor.elements(), read_a, read_b)
             : distance_by_blocks<float>(tensor.elements(), read_a, read_b);
}

constexpr auto kZeros = [](std::uint64_t, auto) {};

auto reader_of(const WeightsReader& weights, const TensorInfo& tensor) {
  return [&weights, &tensor](std::uint64_t first, auto block) {
    weights.read_into(tensor, first, block.size(), reinterpret_cast<char*>(block.data()));
  };
}

}  // namespace

std::string size_text(double size) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.3g", size);
  return text.data();
}

ChangeMeter::ChangeMeter(const std::filesystem::path& weights) : weights_(weights) {
  for (const TensorInfo& tensor : weights_.layout().tensors) {
    const double norm = tensor.kind == TensorKind::fixed
                            ? 0
                            : distance_of(tensor, reader_of(weights_, tensor), kZeros);
    scales_.push_back({.name = tensor.name,
                       .norm = norm,
                       .unit = std::max(norm, std::sqrt(static_cast<double>(tensor.elements()))),
                       .follows_gradients =
                           tensor.kind == TensorKind::parameter || is_of_optimiser(tensor.name)});
  }
}

TensorChanges ChangeMeter::measure(const std::filesystem::path& result, double factor) const {
  const ResultReader sent(result, weights_.layout());
  TensorChanges changes;
  for (std::size_t i = 0; i < scales_.size(); ++i) {
    const TensorInfo& tensor = weights_.layout().tensors[i];
    if (tensor.kind == TensorKind::fixed) {
      changes.sizes.push_back(0);
      continue;
    }
    const bool is_change = tensor.kind == TensorKind::parameter, has_sign = !is_variance(tensor);
    bool is_invalid = false;
    const auto read = [&](std::uint64_t first, auto block) {
      sent.read(i, first, block);
      if (!has_sign && std::ranges::any_of(block, [](auto number) { return number < 0; }))
        is_invalid = true;
    };
    const double size = is_change ? distance_of(tensor, read, kZeros)
                                  : distance_of(tensor, read, reader_of(weights_, tensor));
    if (is_invalid)
      return {.fault = tensor_named(tensor.name) + " holds a negative variance", .sizes = {}};
    if (size > factor * scales_[i].unit * (is_change ? 1 : kGrowthOfBuffers)) {
      return {.fault = tensor_named(tensor.name) + " changes by " + size_text(size) +
                       ", but has only the norm " + size_text(scales_[i].norm) +
                       ": the worker is faulty, or training diverged",
              .sizes = {}};
    }
    changes.sizes.push_back(static_cast<float>(size));
  }
  return changes;
}

}  // namespace frag::rounds
