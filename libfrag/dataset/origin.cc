// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/origin.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cinttypes>
#include <cstdio>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"

namespace frag {
namespace {

constexpr std::size_t kKeyDigits = 16;
// As many as the weights of 0.2.0 keep of a digest.
constexpr std::size_t kPixelKeyDigits = 12;

// False for keys that do not affect a fragment's pixels.
bool is_of_fragments(const RecipeKey& key) {
  const std::string_view name = key.name;
  return name != "labels" && name != "group" && name != "split" && name != "seed" &&
         name != "exclude" && name != "links" && name != "pixel_size";
}

std::optional<std::uint64_t> parse_key(std::string_view digits) {
  std::uint64_t key = 0;
  const char* end = digits.data() + digits.size();
  if (std::from_chars(digits.data(), end, key, 16).ptr != end) return std::nullopt;
  return key;
}

}  // namespace

std::optional<PixelSizes> pixel_sizes_of(std::vector<double> sizes) {
  const std::size_t all = sizes.size();
  std::erase_if(sizes, [](double size) { return size <= 0; });
  if (sizes.empty() || 2 * sizes.size() < all) return std::nullopt;
  std::sort(sizes.begin(), sizes.end());
  return PixelSizes{sizes.front(), sizes[sizes.size() / 2], sizes.back()};
}

Json to_json(const PixelSizes& sizes) {
  return Json::array({sizes.least, sizes.median, sizes.most});
}

PixelSizes pixel_sizes_from_json(const Json& json, const std::string& what) {
  const auto positive = [](const Json& size) { return size.is_number() && size > 0; };
  if (!json.is_array() || json.size() != 3 || !std::all_of(json.begin(), json.end(), positive) ||
      !std::is_sorted(json.begin(), json.end()))
    throw Error(Errc::bad_input, what + " must hold three ascending numbers above 0");
  return {json[0].get<double>(), json[1].get<double>(), json[2].get<double>()};
}

Recipe recipe_of_fragments(Recipe recipe) {
  const Recipe plain;
  recipe.labels = plain.labels;
  recipe.group = plain.group;
  recipe.split = plain.split;
  recipe.seed = plain.seed;
  recipe.exclude = plain.exclude;
  recipe.links = plain.links;
  recipe.pixel_size = plain.pixel_size;  // new images may have another
  recipe.about = plain.about;
  return recipe;
}

Json fragment_recipe_json(const Recipe& recipe) {
  Json json = Json::object();
  for (const RecipeKey& key : recipe_keys()) {
    if (is_of_fragments(key) && key.is_stored(recipe)) json[key.name] = key.get(recipe);
  }
  return json;
}

Recipe fragment_recipe_from_json(const Json& json, const std::string& what) {
  if (!json.is_object()) throw Error(Errc::bad_input, what + " must be an object");
  Recipe recipe;
  try {
    for (const RecipeKey& key : recipe_keys()) {
      if (is_of_fragments(key) && json.contains(key.name)) key.set(recipe, json.at(key.name));
    }
    recipe.validate();
  } catch (const Error& error) {
    throw Error(Errc::bad_input, what + ": " + error.what());
  }
  return recipe;
}

Json to_json(const Cutting& cutting) {
  Json json{{"recipe", fragment_recipe_json(cutting.recipe)},
            {"decoder", static_cast<int>(cutting.decoder)},
            {"stripped", cutting.stripped}};
  if (cutting.pixel_sizes) json["pixel_sizes"] = to_json(*cutting.pixel_sizes);
  return json;
}

Cutting cutting_from_json(const Json& json, const std::string& what) {
  Cutting cutting;
  cutting.recipe =
      fragment_recipe_from_json(json_get<Json>(json, "recipe", what), what + ": key \"recipe\"");
  const int decoder = json_get<int>(json, "decoder", what);
  if (decoder < 1 || decoder > static_cast<int>(kNewestDecoder)) {
    throw Error(Errc::bad_input, what + ": key \"decoder\" is " + std::to_string(decoder) +
                                     ", which this program does not know; use a newer one");
  }
  cutting.decoder = Decoder{decoder};
  cutting.stripped = json_get<bool>(json, "stripped", what);
  if (json.contains("pixel_sizes"))
    cutting.pixel_sizes =
        pixel_sizes_from_json(json["pixel_sizes"], what + ": key \"pixel_sizes\"");
  return cutting;
}

std::uint64_t pixel_key(std::string_view digest) {
  return sha256_word("pixels|" + std::string(digest.substr(0, kPixelKeyDigits)));
}

std::string to_text(const SourceKeys& keys) {
  std::array<char, 2 * kKeyDigits + 1> text{};
  std::snprintf(text.data(), text.size(), "%016" PRIx64 "%016" PRIx64, keys.pixels, keys.file);
  return text.data();
}

std::optional<SourceKeys> parse_source_keys(std::string_view text) {
  if (text.size() != 2 * kKeyDigits) return std::nullopt;
  const auto pixels = parse_key(text.substr(0, kKeyDigits));
  const auto file = parse_key(text.substr(kKeyDigits));
  if (!pixels || !file) return std::nullopt;
  return SourceKeys{*pixels, *file};
}

std::optional<Cutting> cutting_of(const Catalog& catalog) {
  if (const Packing* packing = catalog.packing()) return packing->cutting;
  const Recipe& recipe = catalog.recipe();
  std::vector<double> sizes;
  for (std::size_t i = 0; i < catalog.sources().size() && !recipe.resize; ++i) {
    const double own = catalog.sources().micrometres_per_pixel(i);
    sizes.push_back(own > 0 ? own : recipe.micrometres_per_pixel);
  }
  return Cutting{.recipe = recipe_of_fragments(recipe),
                 .decoder = catalog.decoder(),
                 .stripped = catalog.stripped(),
                 .pixel_sizes = pixel_sizes_of(std::move(sizes))};
}

std::string origin_of(const Catalog& catalog) {
  const bool packed = catalog.packing() != nullptr && !catalog.parent().empty();
  return packed ? catalog.parent() : catalog.id();
}

std::uint32_t image_of(const Catalog& catalog, std::uint32_t source) {
  return catalog.packing() != nullptr ? catalog.packing()->images[source] : source;
}

SourceKeys keys_of(const Catalog& catalog, std::uint32_t source) {
  const Packing* packing = catalog.packing();
  if (packing != nullptr && !packing->keys.empty()) return packing->keys[source];
  const Source row = catalog.sources()[source];
  if (packing != nullptr) return {.pixels = pixel_key(row.pixels)};
  return {.pixels = pixel_key(row.pixels),
          .file = sha256_word("file|" + row.file.sha256 + "|" + std::to_string(row.page))};
}

}  // namespace frag
