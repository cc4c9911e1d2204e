// SPDX-License-Identifier: Apache-2.0
//
// Tells a dye from transparency or padding in the sample after the colours. Programs that save an
// array of four channels call the fourth alpha. Private to libfrag/image.
#pragma once

#include <cstdint>
#include <vector>

namespace frag {

class ExtraSampleTally {
 public:
  explicit ExtraSampleTally(std::uint16_t white) : counts_(white + std::size_t{1}) {}

  // Adds `count` samples that lie `step` samples apart. `wide`: they have 16 bits, else 8.
  void add(const void* first, bool wide, std::int64_t step, std::int64_t count);
  // Pixels that are not fully transparent.
  std::uint64_t visible() const { return total_ - counts_.front(); }
  // Most visible pixels are less than 90 % opaque, and no value accounts for half of those.
  bool varies_like_dye() const;
  // No pixel is a quarter opaque.
  bool hides_all() const;

 private:
  std::vector<std::uint64_t> counts_;
  std::uint64_t total_ = 0;
};

// Errc::bad_input that asks to pick channels of a page with `colours` (1 or 3) and one more sample.
[[noreturn]] void throw_extra_channel(int colours);

}  // namespace frag
