// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/part_result.h"

namespace frag::trainer {

std::string write_part(const ComputedPart& part, const rounds::ResultReport& report) {
  std::vector<rounds::TensorInfo> tensors;
  std::map<std::string_view, std::string_view> bytes;
  for (const auto& [name, blob] : part.blobs) {
    tensors.push_back({name, rounds::DType::u8, rounds::TensorKind::index, {std::ssize(blob)}});
    bytes[name] = blob;
  }
  return rounds::write_tensors(std::move(tensors), bytes, part.head, to_json(report));
}

ComputedPart read_part(std::string file) {
  const rounds::WeightsFile parsed = rounds::parse_weights(std::move(file));
  if (!parsed.layout.card.is_object())
    throw Error(Errc::bad_input, "it does not say what it holds");
  ComputedPart part{parsed.layout.card};
  for (const rounds::TensorInfo& tensor : parsed.layout.tensors)
    part.blobs[tensor.name] = rounds::tensor_bytes(parsed, tensor);
  return part;
}

}  // namespace frag::trainer
