// SPDX-License-Identifier: Apache-2.0
//
// What the fragments of a catalogue were made from, and how. Tars that `frag pack` wrote give the
// same answers as their dataset.
//
// Values and pure functions; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/catalog.h"

namespace frag {

// The pixel sizes of several sources, in micrometres.
struct PixelSizes {
  double least = 0, median = 0, most = 0;

  bool operator==(const PixelSizes&) const = default;
};

// Of those that are above 0; nullopt if fewer than half are.
std::optional<PixelSizes> pixel_sizes_of(std::vector<double> sizes);
// [least, median, most]
Json to_json(const PixelSizes& sizes);
// Errc::bad_input begins with `what`.
PixelSizes pixel_sizes_from_json(const Json& json, const std::string& what);

// `recipe` without what it says about classes, groups, splits and people.
Recipe recipe_of_fragments(Recipe recipe);
// Only the keys that remain. When reading, missing keys take their defaults, because later versions
// may add keys. Errc::bad_input begins with `what`.
Json fragment_recipe_json(const Recipe& recipe);
Recipe fragment_recipe_from_json(const Json& json, const std::string& what);

// How images became fragments.
struct Cutting {
  Recipe recipe{};  // as recipe_of_fragments() leaves it
  Decoder decoder = Decoder::v1;
  bool stripped = false;                    // the stored files are not the original ones
  std::optional<PixelSizes> pixel_sizes{};  // absent if unknown

  bool operator==(const Cutting&) const = default;
};

Json to_json(const Cutting& cutting);
Cutting cutting_from_json(const Json& json, const std::string& what);

// Short digests that recognise a source in another dataset. They tell nothing about it to those
// that do not have the image.
struct SourceKeys {
  std::uint64_t pixels = 0;  // equal only if both datasets prepare pixels in the same way
  std::uint64_t file = 0;    // of the stored file and the page; 0: unknown

  bool operator==(const SourceKeys&) const = default;
};

// From the first 12 digits of Source::pixels.
std::uint64_t pixel_key(std::string_view digest);
// 32 hexadecimal digits. Parsing gives nullopt for any other text.
std::string to_text(const SourceKeys& keys);
std::optional<SourceKeys> parse_source_keys(std::string_view text);

// What tars state about their samples, which are the rows of their catalogue.
struct Packing {
  bool exported = false;              // they are fragments that `frag pack` wrote
  std::optional<Cutting> cutting{};   // absent in exports of 0.2.0 and in other tars
  std::vector<std::uint32_t> images;  // per row: the first row that was cut from the same image
  std::vector<SourceKeys> keys;       // per row, of that image; empty unless all rows have them
};

// Absent if unknown.
std::optional<Cutting> cutting_of(const Catalog& catalog);

// The id of the dataset, or of the one that tars were packed from.
std::string origin_of(const Catalog& catalog);

// The first source that stands for the same image: `source` itself, except in tars.
std::uint32_t image_of(const Catalog& catalog, std::uint32_t source);

// In tars that do not state the keys of their images, a sample's own bytes stand for it.
SourceKeys keys_of(const Catalog& catalog, std::uint32_t source);

}  // namespace frag
