// SPDX-License-Identifier: Apache-2.0
//
// Writes grey planes as the channels of an OME-TIFF, without loss and in bounded memory.
//
// An object belongs to one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/image/image.h"

namespace frag {

struct StackShape {
  std::int64_t width = 0;
  std::int64_t height = 0;
  int bits = 8;
  std::uint32_t pages = 1;            // each has all channels
  std::vector<std::string> channels;  // their names
  double micrometres_per_pixel = 0;   // 0: unknown
};

// The description in the first page of such a file.
std::string ome_of_stack(const StackShape& shape);

class ChannelStack {
 public:
  // Keeps its files in `folder`, which must exist.
  ChannelStack(const std::filesystem::path& folder, StackShape shape);

  // Adds the next grey rows: all pages of the first channel, then those of the second, and so on.
  void add_rows(const Image& band);
  // Call after the last row. Returns the path of the OME-TIFF. Errc::io.
  std::filesystem::path finish();

 private:
  std::filesystem::path folder_;
  StackShape shape_;
  FileWriter samples_;
};

}  // namespace frag
