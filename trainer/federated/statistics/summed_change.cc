// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/statistics/summed_change.h"

#include <cmath>

#include "libfrag/secure_aggregation/refusal.h"
#include "libfrag/secure_aggregation/total.h"

namespace frag::trainer {
namespace {

constexpr double kChangeUnit = 1 << 28;

}  // namespace

std::size_t change_length(const rounds::TensorLayout& start) {
  std::size_t length = 1;
  for (const rounds::TensorInfo& tensor : start.tensors) length += tensor.elements();
  return length;
}

std::vector<std::int64_t> integers_of_change(const rounds::ModelWeights& start,
                                             const rounds::ModelWeights& change,
                                             std::int64_t weight) {
  const double factor = kChangeUnit * static_cast<double>(weight);
  std::vector<std::int64_t> integers;
  integers.reserve(change_length(start.layout));
  const auto add = [&](double value) {
    const double scaled = value * factor;
    if (!(std::abs(scaled) < static_cast<double>(sums::kLargestNumber)))
      throw sums::Refusal("its training has diverged", "the job needs a lower learning rate");
    integers.push_back(static_cast<std::int64_t>(scaled + std::copysign(0.5, scaled)));
  };
  for (std::size_t t = 0; t < start.numbers.size(); ++t) {
    const rounds::TensorInfo& tensor = start.layout.tensors[t];
    const rounds::TensorNumbers &before = start.numbers[t], &now = change.of(tensor);
    const bool is_change = tensor.kind == rounds::TensorKind::parameter;
    for (std::size_t i = 0; i < now.floats.size(); ++i)
      add(is_change ? now.floats[i] : double{now.floats[i]} - before.floats[i]);
    for (std::size_t i = 0; i < now.integers.size(); ++i)
      add(static_cast<double>(now.integers[i] - before.integers[i]));
  }
  integers.push_back(weight);
  return integers;
}

rounds::ModelWeights mean_change(rounds::ModelWeights start, std::span<const std::int64_t> total) {
  if (total.size() != change_length(start.layout) || total.back() < 1)
    throw Error(Errc::bad_input, "the total does not hold changes of these weights");
  const double divisor = kChangeUnit * static_cast<double>(total.back());
  auto next = total.begin();
  const auto take = [&] { return static_cast<double>(*next++) / divisor; };
  for (std::size_t t = 0; t < start.numbers.size(); ++t) {
    const bool is_change = start.layout.tensors[t].kind == rounds::TensorKind::parameter;
    for (float& one : start.numbers[t].floats)
      one = static_cast<float>((is_change ? 0 : one) + take());
    for (std::int64_t& one : start.numbers[t].integers) one += std::llround(take());
  }
  return start;
}

}  // namespace frag::trainer
