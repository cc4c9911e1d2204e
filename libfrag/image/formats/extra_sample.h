// SPDX-License-Identifier: Apache-2.0
//
// Decides whether the sample after the colours is a fluorescence channel ("dye"), or is alpha or
// padding. Programs that save four channels call the fourth alpha. Private to libfrag/image.
#pragma once

#include <cstdint>
#include <vector>

namespace frag {

class ExtraSampleTally {
 public:
  explicit ExtraSampleTally(std::uint16_t white) : counts_(white + std::size_t{1}) {}

  // Adds `count` samples that lie `step` samples apart. `wide`: they have 16 bits, else 8.
  void add(const void* first, bool wide, std::int64_t step, std::int64_t count);
  // The number of added samples above 0, which as alpha would not be fully transparent.
  std::uint64_t visible() const { return total_ - counts_.front(); }
  // True if most samples above 0 are below 90 % of white, and no one value makes up half of those.
  bool varies_like_dye() const;
  // True if every sample is below a quarter of white, so that as alpha it would hide the image.
  bool hides_all() const;

 private:
  std::vector<std::uint64_t> counts_;
  std::uint64_t total_ = 0;
};

// Throws Errc::bad_input: the sample after the `colours` (1 or 3) looks like a dye; pick channels.
[[noreturn]] void throw_extra_channel(int colours);

}  // namespace frag
