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
#include <vector>

#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/image/draw.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/ingest/read/prepared_file.h"

namespace frag::workbench {

struct ShownChannel {
  std::string name;   // as in the table of objects
  std::string label;  // for people
  Colour colour;
  std::uint8_t number = 0;
  std::uint16_t black = 0, white = UINT8_MAX;  // these levels, at the usual brightness
};

// A factor for each channel, of which 0 hides it. Empty: 1 for those that the recipe takes.
using Brightness = std::vector<double>;

// Immutable; thread-safe. Images are RGB of 8 bits.
class ShownImage {
 public:
  static constexpr std::int64_t kTile = 512;

  // Errors as prepare_file() and ImageFile.
  ShownImage(const LabelledFile& entry, std::uint32_t page, const Recipe& recipe);

  const std::filesystem::path& path() const { return prepared_.path; }
  const ImageFile& file() const { return file_; }
  std::uint32_t page() const { return page_; }
  const PageInfo& info() const { return info_; }
  // Of more than 16, those that the recipe takes, or else the first.
  const std::vector<ShownChannel>& channels() const { return channels_; }
  // Whether it is neither grey nor RGB.
  bool has_dyes() const { return has_dyes_; }

  // How often its size can be halved. Less than is needed to see all of it, if that would read a
  // large slide that has no pyramid.
  int most_halvings() const;
  // Tile (column, row) of the page after that many halvings; smaller at its ends. Errc::not_found.
  Image tile(int halvings, std::int64_t column, std::int64_t row,
             const Brightness& brightness) const;
  // The box or the page, within `edge` pixels; of such a slide, only its middle.
  Image thumbnail(const std::optional<Box>& box, std::int64_t edge,
                  const Brightness& brightness) const;
  // The part of the page that it shows.
  Box box_of_thumbnail(const std::optional<Box>& box) const;

 private:
  bool can_be_seen_whole() const;
  void name_channels(bool is_joined);
  void choose_levels();
  Image in_colours(const Image& levels, Brightness brightness) const;
  Image read_small(const std::optional<Box>& box, std::int64_t edge) const;
  Image read(const Box& box, std::int64_t width, std::int64_t height) const;

  PreparedFile prepared_;
  ImageFile file_;
  std::uint32_t page_;
  PageInfo info_;
  ReadOptions options_;
  PickedChannels taken_;  // by the recipe
  bool has_dyes_ = false;
  std::vector<ShownChannel> channels_;
  Image whole_;  // if the file cannot be read by region
};

// The last few images, so that the tiles of one view decode it once. Thread-safe.
class ShownImages {
 public:
  std::shared_ptr<const ShownImage> open(const LabelledFile& entry, std::uint32_t page,
                                         const Recipe& recipe);

 private:
  std::mutex mutex_;
  std::list<std::pair<std::string, std::shared_ptr<const ShownImage>>> newest_first_;
};

}  // namespace frag::workbench
