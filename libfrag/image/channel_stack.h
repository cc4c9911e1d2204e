// SPDX-License-Identifier: Apache-2.0
//
// Writes grey planes as the channels of an OME-TIFF, losslessly and in bounded memory. One thread.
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
  std::uint32_t pages = 1;            // slices, each with all channels
  std::vector<std::string> channels;  // the name of each channel
  double micrometres_per_pixel = 0;   // 0: unknown
};

// The OME-XML for a stack of this shape, which goes into the first page's ImageDescription tag.
std::string ome_of_stack(const StackShape& shape);

class ChannelStack {
 public:
  // Writes its temporary file and the result into `folder`, which must exist.
  ChannelStack(const std::filesystem::path& folder, StackShape shape);

  // Adds the next grey rows: all pages of the first channel, then those of the second, and so on.
  void add_rows(const Image& band);
  // Writes the OME-TIFF and returns its path. Call this after the last row. Errc::io.
  std::filesystem::path finish();

 private:
  std::filesystem::path folder_;
  StackShape shape_;
  FileWriter samples_;
};

}  // namespace frag
