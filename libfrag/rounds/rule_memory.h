// SPDX-License-Identifier: Apache-2.0
//
// The state that a rule keeps from step to step, as a safetensors file. For every name in
// Rule::memory() and every parameter, in the order of the weights, it has an F32 tensor
// "NAME.PARAMETER" (such as "momentum.conv1.weight") with the shape of the parameter.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/weights/safetensors.h"
#include "libfrag/weights/weights_reader.h"

namespace frag::rounds {

// The layout and the header of that file.
struct MemoryLayout {
  MemoryLayout(const std::vector<std::string>& names, const TensorLayout& base);

  std::string header;
  std::uint64_t file_bytes = 0;
  std::vector<TensorInfo> tensors;
  // first[t]: the position in `tensors` of the first memory of the base's tensor t. Its other
  // memories follow.
  std::vector<std::size_t> first;
};

// The state during one step: reads the last step's file and writes the next one. Any thread may
// call read() and write(), as long as each element is used by one thread only.
class RuleMemory {
 public:
  // `last` is empty before the first step. Errc::bad_input if the file does not fit,
  // Errc::not_found, Errc::io.
  RuleMemory(const std::vector<std::string>& names, const TensorLayout& base,
             const std::filesystem::path& last, const std::filesystem::path& next);

  std::size_t count() const { return count_; }
  // Reads elements [first, first + numbers.size()) of memory `m` of the base's tensor `t`; zeros
  // before the first step.
  void read(std::size_t t, std::size_t m, std::uint64_t first, std::span<float> numbers) const;
  void write(std::size_t t, std::size_t m, std::uint64_t first,
             std::span<const float> numbers) const;
  // Makes the new file durable under its name.
  void commit();

 private:
  std::size_t count_;
  MemoryLayout layout_;
  std::optional<WeightsReader> last_;
  AtomicFile next_;
};

}  // namespace frag::rounds
