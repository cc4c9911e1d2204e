// SPDX-License-Identifier: Apache-2.0
//
// Describes which images the fragments of a catalogue came from, and how they were cut. Tars that
// `frag pack` wrote give the same answers as their dataset. Values and pure functions; any thread.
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

// Summarises the known `sizes`, those above 0; nullopt if fewer than half are known.
std::optional<PixelSizes> pixel_sizes_of(std::vector<double> sizes);
// Returns the array [least, median, most].
Json to_json(const PixelSizes& sizes);
// Parses the array [least, median, most]. The message of Errc::bad_input begins with `what`.
PixelSizes pixel_sizes_from_json(const Json& json, const std::string& what);

// Resets the keys that are not about cutting, such as labels, groups, splits, seed and [about].
Recipe recipe_of_fragments(Recipe recipe);
// Write and read the keys of a recipe that affect a fragment's pixels. Missing keys take their
// defaults, because later versions may add keys. The message of Errc::bad_input begins with `what`.
Json fragment_recipe_json(const Recipe& recipe);
Recipe fragment_recipe_from_json(const Json& json, const std::string& what);

// How images became fragments.
struct Cutting {
  Recipe recipe{};  // only the keys that recipe_of_fragments() keeps
  Decoder decoder = Decoder::v1;
  bool stripped = false;  // the stored files are stripped copies, not the originals
  std::optional<PixelSizes> pixel_sizes{};  // absent if unknown

  bool operator==(const Cutting&) const = default;
};

Json to_json(const Cutting& cutting);
Cutting cutting_from_json(const Json& json, const std::string& what);

// Short digests that recognise a source in another dataset. They reveal nothing about the image to
// anyone who does not have it.
struct SourceKeys {
  std::uint64_t pixels = 0;  // equal only if both datasets prepare pixels in the same way
  std::uint64_t file = 0;    // digest of the stored file and the page number; 0: unknown

  bool operator==(const SourceKeys&) const = default;
};

// Computes SourceKeys::pixels from the first 12 digits of `digest`, which is a Source::pixels.
std::uint64_t pixel_key(std::string_view digest);
// Write and parse both keys as 32 hexadecimal digits. Parsing gives nullopt for any other text.
std::string to_text(const SourceKeys& keys);
std::optional<SourceKeys> parse_source_keys(std::string_view text);

// What tars state about their samples, which are the rows of their catalogue.
struct Packing {
  bool exported = false;              // the samples are fragments that `frag pack` wrote
  std::optional<Cutting> cutting{};   // absent in exports of 0.2.0 and in other tars
  std::vector<std::uint32_t> images;  // per row: the first row that was cut from the same image
  std::vector<SourceKeys> keys;       // per row: its image's keys; empty unless all have them
};

// How the catalogue's images were cut into fragments; nullopt for tars that do not state it.
std::optional<Cutting> cutting_of(const Catalog& catalog);

// The id of the dataset, or of the one that tars were packed from.
std::string origin_of(const Catalog& catalog);

// The index of the first source from the same image as `source`: itself, except in tars.
std::uint32_t image_of(const Catalog& catalog, std::uint32_t source);

// The digests of a source's image. If tars do not state them, the sample's own bytes are used.
SourceKeys keys_of(const Catalog& catalog, std::uint32_t source);

}  // namespace frag
