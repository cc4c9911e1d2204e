// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/result_writer.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <functional>
#include <map>

#include "libfrag/rounds/result_reader.h"
#include "libfrag/rounds/seen_mark.h"
#include "libfrag/rounds/ternary.h"
#include "libfrag/weights/few_bits.h"
#include "libfrag/weights/half.h"

namespace frag::rounds {
namespace {

// The tensors of a result and their bytes, which belong to others or to `halves_`.
class ResultTensors {
 public:
  void add(const TensorInfo& tensor, std::string_view bytes) {
    tensors_.push_back(tensor);
    bytes_[tensor.name] = bytes;
  }
  // Rounds parameters if the width is half.
  void add(TensorInfo tensor, const TensorNumbers& numbers, Width width) {
    if (tensor.kind == TensorKind::fixed) return;
    if (width == Width::full || tensor.kind != TensorKind::parameter)
      return add(tensor, bytes_of(numbers));
    tensor.dtype = DType::f16;
    std::vector<std::uint16_t>& halves = halves_.emplace_back(numbers.floats.size());
    halves_of_floats(numbers.floats, halves);
    add(tensor, bytes_of(halves));
  }
  template <class Number>
  void add(const char* name, DType dtype, TensorKind kind, const std::vector<Number>& numbers) {
    const auto count = static_cast<std::int64_t>(numbers.size());
    add({.name = name, .dtype = dtype, .kind = kind, .shape = {count}}, bytes_of(numbers));
  }
  // Adds the tensors that a sparse result does not replace.
  void add_dense(const ModelWeights& change, const TensorLayout& base, Width width) {
    for (const TensorInfo& tensor : base.tensors)
      if (!travels_sparsely(tensor)) add(tensor, change.of(tensor), width);
  }
  std::string write(const Json& card, const ResultReport& report) const {
    const std::map<std::string_view, std::string_view> bytes(bytes_.begin(), bytes_.end());
    return write_tensors(tensors_, bytes, without_seen(card), to_json(report));
  }

 private:
  std::vector<TensorInfo> tensors_;
  std::map<std::string, std::string_view> bytes_;
  std::deque<std::vector<std::uint16_t>> halves_;
};

struct TernaryChange {
  std::vector<std::uint8_t> steps;
  std::vector<float> scales;
};

TernaryChange ternary_of(const SparseChange& sparse, const TensorLayout& base) {
  TernaryChange change;
  std::int64_t next = 0, end = 0;
  std::size_t i = 0;
  for (const TensorInfo& tensor : sparse_parameters_of(base)) {
    end += static_cast<std::int64_t>(tensor.elements());
    const bool empty = i == sparse.indices.size() || sparse.indices[i] >= end;
    change.scales.push_back(empty ? 0 : std::abs(sparse.values[i]));
    for (; i < sparse.indices.size() && sparse.indices[i] < end; ++i) {
      add_entry(change.steps, sparse.indices[i] - next, sparse.values[i] < 0);
      next = std::int64_t{sparse.indices[i]} + 1;
    }
  }
  return change;
}

}  // namespace

std::string write_result(const ModelWeights& change, const ResultReport& report, Width width) {
  ResultTensors result;
  for (std::size_t i = 0; i < change.numbers.size(); ++i)
    result.add(change.layout.tensors[i], change.numbers[i], width);
  return result.write(change.layout.card, report);
}

std::string write_sparse_result(const ModelWeights& change, const TensorLayout& base,
                                const SparseChange& sparse, const ResultReport& report) {
  ResultTensors result;
  result.add(kSparseIndices, DType::i32, TensorKind::index, sparse.indices);
  result.add(kSparseValues, DType::f32, TensorKind::parameter, sparse.values);
  result.add_dense(change, base, Width::full);
  return result.write(change.layout.card, report);
}

std::string write_ternary_result(const ModelWeights& change, const TensorLayout& base,
                                 const SparseChange& sparse, const ResultReport& report) {
  const TernaryChange ternary = ternary_of(sparse, base);
  ResultTensors result;
  result.add(kSparseSteps, DType::u8, TensorKind::index, ternary.steps);
  result.add(kSparseScales, DType::f32, TensorKind::parameter, ternary.scales);
  result.add_dense(change, base, Width::half);
  return result.write(nullptr, report);  // the card would be a tenth of the file
}

std::string write_result_in_bits(const ModelWeights& change, const TensorLayout& base, int bits,
                                 const ResultReport& report, std::vector<float>* rest) {
  ResultTensors result;
  std::string blocks;
  std::vector<float> sent;
  std::size_t first = 0;
  for (const TensorInfo& tensor : base.tensors) {
    if (!travels_in_bits(tensor)) {
      if (tensor.kind != TensorKind::fixed) result.add(tensor, change.of(tensor), Width::full);
      continue;
    }
    const std::vector<float>& numbers = change.of(tensor).floats;
    const std::size_t offset = blocks.size();
    blocks.resize(offset + bytes_in_bits(numbers.size(), bits));
    if (rest == nullptr) {
      round_to_bits(numbers, bits, &blocks[offset]);
      continue;
    }
    rest->resize(std::max(rest->size(), first + numbers.size()));
    const std::span<float> owed = std::span(*rest).subspan(first, numbers.size());
    first += numbers.size();
    std::ranges::transform(owed, numbers, owed.begin(), std::plus());
    round_to_bits(owed, bits, &blocks[offset]);
    sent.resize(owed.size());
    read_bits(&blocks[offset], bits, sent);
    std::ranges::transform(owed, sent, owed.begin(), std::minus());
  }
  if (!blocks.empty())
    result.add({kSparseBits, DType::u8, TensorKind::index, shape_in_bits(base, bits)}, blocks);
  return result.write(nullptr, report);
}

}  // namespace frag::rounds
