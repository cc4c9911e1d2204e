// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/version_in_memory.h"
#include "libfrag/weights/few_bits.h"

#include <algorithm>
#include <utility>

namespace frag::trainer {
namespace {

bool is_fixed(const rounds::TensorInfo& tensor) {
  return tensor.kind == rounds::TensorKind::fixed;
}

}  // namespace

std::uint64_t VersionInMemory::changing_bytes() const {
  const std::vector<rounds::TensorInfo>& tensors = weights_.layout.tensors;
  const auto first = std::ranges::find_if(tensors, is_fixed);
  const bool ends_so = first != tensors.end() && std::all_of(first, tensors.end(), is_fixed);
  return version_ != kNone && ends_so ? first->offset : 0;
}

bool VersionInMemory::renew(std::string beginning, const std::string& digest) {
  if (beginning.empty() || beginning.size() != changing_bytes()) return false;
  Xxh3 whole;
  whole.update(beginning);
  for (const rounds::TensorInfo& tensor : weights_.layout.tensors) {
    if (is_fixed(tensor)) whole.update(rounds::bytes_of(weights_.of(tensor)));
  }
  if (whole.hex() != digest) return false;

  // Another job may have the same encoder, and other tensors before it.
  rounds::WeightsFile changing{
      .file = {}, .layout = rounds::parse_layout(beginning, weights_.layout.file_bytes)};
  const rounds::TensorLayout layout = changing.layout;
  const auto lies_there = [](const rounds::TensorInfo& one, const rounds::TensorInfo& other) {
    return one.offset == other.offset && one.kind == other.kind;
  };
  if (!std::ranges::equal(layout.tensors, weights_.layout.tensors, lies_there)) return false;
  header_ = beginning.substr(0, rounds::header_bytes(beginning));
  changing.file = std::move(beginning);
  std::erase_if(changing.layout.tensors, is_fixed);
  std::ranges::move(rounds::read_weights(changing).numbers, weights_.numbers.begin());
  weights_.layout = layout;
  digest_ = digest;
  return true;
}

bool VersionInMemory::advance(std::string_view steps, std::uint64_t step_bytes,
                              const std::string& digest) {
  const std::int64_t version = std::exchange(version_, kNone);
  const int bits = step_bytes == rounds::bytes_of_step(weights_.layout, 1) ? 1 : 2;
  if (version == kNone || step_bytes != rounds::bytes_of_step(weights_.layout, bits)) return false;
  for (std::size_t first = 0; first < steps.size(); first += step_bytes)
    rounds::apply_step(weights_, steps.substr(first, step_bytes), bits);
  Xxh3 whole;
  whole.update(header_);
  for (const rounds::TensorNumbers& numbers : weights_.numbers)
    whole.update(rounds::bytes_of(numbers));
  if (whole.hex() != digest) return false;
  version_ = version + static_cast<std::int64_t>(steps.size() / step_bytes);
  digest_ = digest;
  return true;
}

}  // namespace frag::trainer
