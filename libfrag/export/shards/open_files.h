// SPDX-License-Identifier: Apache-2.0
//
// Reads from many files while keeping only a few open.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <list>
#include <memory>
#include <mutex>
#include <vector>

#include "libfrag/base/file.h"

namespace frag {

class OpenFiles {
 public:
  // Keeps the `most` recently used files open; a file in use also stays open.
  explicit OpenFiles(std::vector<std::filesystem::path> paths, std::size_t most = 64);

  // The file with index `number`, below paths.size(). Errors as FileReader's.
  std::shared_ptr<const FileReader> get(std::size_t number);

 private:
  struct One {
    std::size_t number = 0;
    std::shared_ptr<const FileReader> file;
  };

  const std::vector<std::filesystem::path> paths_;
  const std::size_t most_;

  std::mutex mutex_;     // guards all below
  std::list<One> open_;  // most recently used first
};

}  // namespace frag
