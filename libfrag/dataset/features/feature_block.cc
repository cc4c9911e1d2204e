// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/features/feature_block.h"

#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/weights/model_weights.h"

namespace frag {
namespace {

rounds::TensorInfo numbers_tensor(std::int64_t rows) {
  return {.name = "numbers",
          .dtype = rounds::DType::i64,
          .kind = rounds::TensorKind::counter,
          .shape = {rows}};
}

rounds::TensorInfo features_tensor(std::int64_t rows, std::int64_t width) {
  return {.name = "features", .shape = {rows, width}};
}

Json card_of_block(const std::vector<std::int64_t>& numbers, const std::vector<float>& features,
                   const std::string& key) {
  Xxh3 digest;
  digest.update(key);
  digest.update(rounds::bytes_of(numbers));
  digest.update(rounds::bytes_of(features));
  return {{"xxh3", digest.hex()}};
}

}  // namespace

std::string write_feature_block(const FeatureBlock& block, std::int64_t width,
                                const std::string& key, const std::string& marks) {
  std::vector<std::int64_t> numbers;
  std::vector<float> features;
  for (const auto& [number, row] : block) {
    numbers.push_back(number);
    features.insert(features.end(), row.begin(), row.end());
  }
  const auto rows = static_cast<std::int64_t>(block.size());
  return rounds::write_tensors(
      {numbers_tensor(rows), features_tensor(rows, width)},
      {{"numbers", rounds::bytes_of(numbers)}, {"features", rounds::bytes_of(features)}},
      card_of_block(numbers, features, key),
      // Not in the card, which 0.3.0 compares whole.
      marks.empty() ? Json() : Json{{"marks", marks}});
}

std::vector<std::string> marks_in(const rounds::TensorLayout& file) {
  if (!file.report.is_object()) return {};
  const auto marks = file.report.find("marks");
  if (marks == file.report.end() || !marks->is_string()) return {};
  return split_text(marks->get<std::string>(), ' ');
}

std::optional<FeatureBlock> parse_feature_block(std::string file, std::int64_t width,
                                                const std::string& key) {
  try {
    const rounds::ModelWeights read = rounds::read_weights(rounds::parse_weights(std::move(file)));
    const rounds::TensorInfo* first = read.layout.find("numbers");
    const auto rows = static_cast<std::int64_t>(first != nullptr ? first->elements() : 0);
    const std::vector<std::int64_t>& numbers = read.of(numbers_tensor(rows)).integers;
    const std::vector<float>& features = read.of(features_tensor(rows, width)).floats;
    if (read.layout.card != card_of_block(numbers, features, key)) return std::nullopt;
    FeatureBlock block;
    for (auto row = features.begin(); const std::int64_t number : numbers) {
      block[number].assign(row, row + width);
      row += width;
    }
    return block;
  } catch (const Error&) {
    return std::nullopt;
  }
}

}  // namespace frag
