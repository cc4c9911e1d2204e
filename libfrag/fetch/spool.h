// SPDX-License-Identifier: Apache-2.0
//
// Fragments that mirrors have rendered, kept on disk so that they can be read again in any order.
// One thread at a time.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/export/archive/sample_tar.h"

namespace frag {

class Spool {
 public:
  // Creates a file in `folder` and unlinks it, so that it goes away with the process. Errc::io.
  explicit Spool(const std::filesystem::path& folder);

  std::uint64_t size() const { return entries_.size(); }

  // Appends a fragment. Errc::io if the disk is full.
  void add(const EncodedFragment& fragment);

  EncodedFragment at(std::uint64_t index);

 private:
  struct Entry {
    std::uint64_t offset = 0;
    FragmentId id = 0;
    std::uint32_t picture_bytes = 0, description_bytes = 0;
    std::uint32_t class_number = 0;
    SampleFormat format = SampleFormat::raw;
  };

  std::unique_ptr<FileWriter> writer_;
  std::unique_ptr<FileReader> reader_;
  std::vector<Entry> entries_;
};

}  // namespace frag
