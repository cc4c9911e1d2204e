// SPDX-License-Identifier: Apache-2.0
//
// A page of an image at any magnification. Of a slide, only the part that is asked for is read,
// from the nearest level of its pyramid.
#pragma once

#include <cstdint>
#include <filesystem>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/ingest/cut/prepared_file.h"

namespace frag::workbench {

// Immutable; thread-safe. Images are RGB of 8 bits.
class ShownImage {
 public:
  static constexpr std::int64_t kTile = 512;

  // Only the recipe's channels count. Errors as prepare_file() and ImageFile.
  ShownImage(const std::filesystem::path& path, std::uint32_t page, const Recipe& recipe);

  const std::filesystem::path& path() const { return prepared_.path; }
  const ImageFile& file() const { return file_; }
  std::uint32_t page() const { return page_; }
  const PageInfo& info() const { return info_; }

  // How often its size can be halved. Less than is needed to see all of it, if that would read a
  // large slide that has no pyramid.
  int most_halvings() const;
  // Tile (column, row) of the page after that many halvings; smaller at its ends. Errc::not_found.
  Image tile(int halvings, std::int64_t column, std::int64_t row) const;
  // The box or the page, within `edge` pixels; of such a slide, only its middle.
  Image thumbnail(const std::optional<Box>& box, std::int64_t edge) const;

 private:
  bool can_be_seen_whole() const;
  Image read_small(const std::optional<Box>& box, std::int64_t edge) const;
  Image read(const Box& box, std::int64_t width, std::int64_t height) const;

  PreparedFile prepared_;
  ImageFile file_;
  std::uint32_t page_;
  PageInfo info_;
  ReadOptions options_;
  Image whole_;     // if the file cannot be read by region
  Image overview_;  // gives all tiles of 16 bits one contrast
};

// The last few images, so that the tiles of one view decode it once. Thread-safe.
class ShownImages {
 public:
  std::shared_ptr<const ShownImage> open(const std::filesystem::path& path, std::uint32_t page,
                                         const Recipe& recipe);

 private:
  std::mutex mutex_;
  std::list<std::pair<std::string, std::shared_ptr<const ShownImage>>> newest_first_;
};

}  // namespace frag::workbench
