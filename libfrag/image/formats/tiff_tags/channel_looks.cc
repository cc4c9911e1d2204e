// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_tags/channel_looks.h"

#include <algorithm>
#include <pugixml.hpp>

#include "libfrag/base/text.h"

namespace frag {
namespace {

constexpr std::uint64_t kTagOfDescription = 270, kTagOfImagejLengths = 50838, kTagOfImagej = 50839;

// Without any bytes if the directory lacks it.
TiffTag tag_in(const std::vector<TiffTag>& directory, std::uint64_t number) {
  const auto found = std::ranges::find(directory, number, &TiffTag::number);
  return found == directory.end() ? TiffTag() : *found;
}

pugi::xml_document xml_in(const TiffTags& tags, const std::vector<TiffTag>& directory) {
  constexpr std::uint64_t kMostBytes = std::uint64_t{64} << 20;
  pugi::xml_document document;
  if (const TiffTag tag = tag_in(directory, kTagOfDescription); tag.bytes <= kMostBytes)
    document.load_string(tags.value(tag).c_str());
  return document;
}

void take_ome_colours(const pugi::xml_node& root, std::vector<ChannelLook>& looks) {
  const pugi::xml_node pixels = root.find_node(
      [](const pugi::xml_node& one) { return std::string_view(one.name()).ends_with("Pixels"); });
  auto look = looks.begin();
  for (const pugi::xml_node& one : pixels.children()) {
    if (look == looks.end() || !std::string_view(one.name()).ends_with("Channel")) continue;
    const auto byte = [rgba = one.attribute("Color").as_llong()](int shift) {
      return static_cast<std::uint8_t>(rgba >> shift);
    };
    (look++)->colour = {byte(24), byte(16), byte(8)};
  }
}

Colour qptiff_colour(const pugi::xml_node& root) {
  std::vector<std::string> parts = split_text(root.child_value("Color"), ',');
  parts.resize(3);
  const auto byte = [&](std::size_t i) {
    return static_cast<std::uint8_t>(parse_integer(trimmed(parts[i])).value_or(0));
  };
  return {byte(0), byte(1), byte(2)};
}

// The first line of a text in UTF-16, or nothing if it is long or has rare letters.
std::string imagej_label(const TiffTags& tags, std::uint64_t at, std::uint64_t bytes) {
  constexpr std::uint64_t kLongestLabel = 60;
  std::string label;
  for (std::uint64_t i = 0; i < bytes / 2; ++i) {
    const std::uint64_t letter = tags.integer({0, at + 2 * i, 2, 2});
    if (letter < ' ') break;
    if (letter >= 0x800 || i == kLongestLabel) return {};
    if (letter >= 0x80) label += static_cast<char>(0xc0 | letter >> 6);
    label += static_cast<char>(letter < 0x80 ? letter : 0x80 | (letter & 0x3f));
  }
  return label;
}

// A header lists the kinds of entries with their counts, and another tag has the length of each.
void take_imagej_looks(const TiffTags& tags, const TiffTag& lengths, const TiffTag& data,
                       std::vector<ChannelLook>& looks) {
  constexpr std::uint64_t kMagic = 0x494a494a, kLabels = 0x6c61626c, kTables = 0x6c757473;
  constexpr std::uint64_t kMostKinds = 16, kMostEntries = 1 << 17, kLevels = 256;
  const auto word = [&](const TiffTag& tag, std::uint64_t i) {
    return tags.integer({0, tag.at + 4 * i, 4, 4});
  };
  if (data.bytes == 0 || word(data, 0) != kMagic) return;
  const std::uint64_t entries = std::min(lengths.bytes / 4, kMostEntries);
  std::uint64_t entry = 1, at = data.at + word(lengths, 0);
  for (std::uint64_t k = 0; k < std::min(kMostKinds, word(lengths, 0) / 8); ++k) {
    const std::uint64_t kind = word(data, 1 + 2 * k), count = word(data, 2 + 2 * k);
    for (std::uint64_t i = 0; i < count && entry < entries; ++i) {
      const std::uint64_t bytes = word(lengths, entry++);
      const auto last_of = [&](std::uint64_t part) {
        return static_cast<std::uint8_t>(tags.integer({0, at + (part + 1) * kLevels - 1, 1, 1}));
      };
      if (i < looks.size() && kind == kLabels) looks[i].label = imagej_label(tags, at, bytes);
      if (i < looks.size() && kind == kTables && bytes == 3 * kLevels)
        looks[i].colour = {last_of(0), last_of(1), last_of(2)};
      at += bytes;
    }
  }
}

}  // namespace

std::vector<ChannelLook> looks_of_channels(TiffTags tags, std::size_t channels) {
  std::vector<ChannelLook> looks(channels);
  std::vector<TiffTag> directory = tags.next();
  take_ome_colours(xml_in(tags, directory), looks);
  take_imagej_looks(tags, tag_in(directory, kTagOfImagejLengths), tag_in(directory, kTagOfImagej),
                    looks);
  for (ChannelLook& look : looks) {
    const pugi::xml_document description = xml_in(tags, directory);
    const pugi::xml_node root = description.child("PerkinElmer-QPI-ImageDescription");
    if (root.empty()) break;
    look.colour = qptiff_colour(root);
    directory = tags.next();
  }
  // Black would hide a channel, and white for all is what programs write if nobody has chosen.
  const auto is_grey = [](const ChannelLook& one, int level) {
    return one.colour && one.colour->red == level && one.colour->green == level &&
           one.colour->blue == level;
  };
  const bool are_white = std::ranges::all_of(looks, [&](auto& one) { return is_grey(one, 255); });
  for (ChannelLook& look : looks) {
    if (are_white || is_grey(look, 0)) look.colour.reset();
  }
  return looks;
}

}  // namespace frag
