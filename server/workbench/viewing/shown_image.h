// SPDX-License-Identifier: Apache-2.0
//
// Renders one page of an image file at any zoom. For a slide, only the requested part is read, from
// the nearest level of its pyramid.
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
  std::string name;   // the channel's name in the columns of objects.csv
  std::string label;  // the name that the page shows
  Colour colour;
  std::uint8_t number = 0;                     // the channel's index in the file
  std::uint16_t black = 0, white = UINT8_MAX;  // the display range at a brightness of 1
};

// A brightness factor per channel; 0 hides the channel. Empty: 1 for the recipe's channels.
using Brightness = std::vector<double>;

// One page of an image file, rendered as RGB with 8 bits. Immutable and thread-safe.
class ShownImage {
 public:
  static constexpr std::int64_t kTile = 512;  // the edge of a viewer's tile, in pixels

  // Errors as prepare_file() and ImageFile.
  ShownImage(const LabelledFile& entry, std::uint32_t page, const Recipe& recipe);

  const std::filesystem::path& path() const { return prepared_.path; }
  const ImageFile& file() const { return file_; }
  std::uint32_t page() const { return page_; }
  const PageInfo& info() const { return info_; }
  // The channels to show. If the file has more than 16: those of the recipe, or else the first 16.
  const std::vector<ShownChannel>& channels() const { return channels_; }
  // Whether the image has separate channels, as in fluorescence, instead of being grey or RGB.
  bool has_dyes() const { return has_dyes_; }

  // Returns how often the viewer can zoom out by 2: until the page fits one tile, but less often
  // for a large slide without a pyramid, which would have to be read whole.
  int most_halvings() const;
  // Renders a tile of the page, halved `halvings` times; edge tiles are smaller. Errc::not_found.
  Image tile(int halvings, std::int64_t column, std::int64_t row,
             const Brightness& brightness) const;
  // Renders `box` or the page within `edge` pixels; of a huge slide without pyramid, the middle.
  Image thumbnail(const std::optional<Box>& box, std::int64_t edge,
                  const Brightness& brightness) const;
  // Returns the part of the page that thumbnail() shows for this `box`.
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
  PickedChannels taken_;  // the channels that the recipe picks
  bool has_dyes_ = false;
  std::vector<ShownChannel> channels_;
  Image whole_;  // the decoded page, if the file cannot be read by region
};

// A cache of the last three images, so that the tiles of one view decode a file once. Thread-safe.
class ShownImages {
 public:
  std::shared_ptr<const ShownImage> open(const LabelledFile& entry, std::uint32_t page,
                                         const Recipe& recipe);

 private:
  std::mutex mutex_;
  std::list<std::pair<std::string, std::shared_ptr<const ShownImage>>> newest_first_;
};

}  // namespace frag::workbench
