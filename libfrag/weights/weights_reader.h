// SPDX-License-Identifier: Apache-2.0
//
// Reads weights from disk in blocks; only the layout is kept in memory.
//
// Immutable after construction: any number of threads may read.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "libfrag/base/file.h"
#include "libfrag/weights/safetensors.h"

namespace frag::rounds {

class WeightsReader {
 public:
  // Opens the file and parses its header. Errc::not_found, Errc::io, or Errc::bad_input if it is
  // malformed.
  explicit WeightsReader(const std::filesystem::path& path);

  const TensorLayout& layout() const { return layout_; }
  // Everything before the first tensor's numbers, byte for byte.
  const std::string& header() const { return header_; }

  // Reads `count` elements of a tensor from layout(), starting at element `first`, as little-endian
  // bytes.
  std::string read(const TensorInfo& tensor, std::uint64_t first, std::uint64_t count) const;
  // The same, into `buffer`.
  void read_into(const TensorInfo& tensor, std::uint64_t first, std::uint64_t count,
                 char* buffer) const;

 private:
  FileReader file_;
  std::string header_;
  TensorLayout layout_;
};

// Everything before the first tensor's numbers. Errc::bad_input if the file is too short.
std::string read_header(const FileReader& file);

// Why the file cannot be weights: it has no tensors, some that only results may have, or a number
// that is not finite. Empty if it can. Reads the file once, using 1 MiB of memory.
std::string weights_fault(const WeightsReader& weights);

}  // namespace frag::rounds
