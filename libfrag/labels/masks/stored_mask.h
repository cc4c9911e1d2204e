// SPDX-License-Identifier: Apache-2.0
//
// Reads the raw numbers of masks that an image decoder would change: palette indices, TIFF samples
// that are signed, floats or deeper than 16 bits, and NumPy arrays. Errors are Errc::bad_input.
// Only one thread may read an object at a time.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "libfrag/dataset/recipe/label_rule.h"

namespace frag {

class StoredMask {
 public:
  // Stands for a float that is not a whole number.
  static constexpr std::int64_t kFraction = INT64_MIN;
  using VisitRow = std::function<void(std::span<const std::int64_t> numbers)>;

  // Opens a NumPy array, a signed, float or deep TIFF, or a palette if `as_indices`. Else null.
  static std::unique_ptr<StoredMask> open(const std::filesystem::path& path, bool as_indices);
  virtual ~StoredMask() = default;

  // Visits the rows of a page from the top.
  virtual void read(std::uint32_t page, const VisitRow& visit) = 0;

  std::int64_t width = 0;
  std::int64_t height = 0;
  std::uint32_t pages = 1;
  std::vector<MaskColour> palette;  // the colour of each index; empty without a palette
  std::size_t bytes_in_memory = 0;  // the size of a NumPy array, which is held whole; else 0

 protected:
  using Unpack = void (*)(const std::uint8_t* bytes, std::span<std::int64_t> numbers);
  // The converter for samples of `bits` that are unsigned ('u'), signed ('i') or floats ('f').
  static Unpack unpacker_of(char kind, int bits);
};

}  // namespace frag
