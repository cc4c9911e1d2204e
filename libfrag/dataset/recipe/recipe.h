// SPDX-License-Identifier: Apache-2.0
//
// How images become fragments: the TOML file that users write, and its form in dataset.json.
//
//   tile = 256             # pixels
//   overlap = 0.5          # share of the tile, or "128px"; or stride = 128
//   angles = "0:355:5"     # degrees: first:last:step, a list, or one angle
//   fit = "cover"          # inscribed | largest | cover | whole
//   channels = "keep"      # gray | rgb | keep, or a list such as [0, 2] for files with several
//   crop = { bottom = 64 } # removes an information band
//   split = "70/15/15"     # train/val/test, train/test, or "5 folds"
//   [labels]               # where classes come from: label_rule.h
//   [about]                # name, licence and so on: about.h
//
// docs/reference/recipes.md explains every key. A Recipe is a value; functions are pure;
// thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/recipe/about.h"
#include "libfrag/dataset/recipe/detail_map.h"
#include "libfrag/dataset/recipe/label_rule.h"
#include "libfrag/image/geometry/tiling.h"
#include "libfrag/image/page.h"

namespace frag {

enum class Channels { gray, rgb, keep };
enum class Contrast {
  none,
  stretch,   // the 0.5th and 99.5th percentiles of a source become black and white
  equalise,  // the histogram of a source becomes flat
  // equalisation in tiles with limited contrast (OpenCV's CLAHE, clip limit 2, 8x8 tiles)
  clahe,
  limited,  // as stretch, but the range is at least 20 times the noise
};
// Which links to folders are followed: those directly in the image folder, or all.
enum class FolderLinks { top, all };
// What becomes of more than three channels: they stay, or are blended into RGB, in a colour each.
enum class ManyDyes { keep, blend };
// `round`: a source is the largest upright box within its round field of view, if it has one.
enum class FieldOfView { all, round };
const char* name_of(FolderLinks links);
const char* name_of(ManyDyes dyes);
const char* name_of(FieldOfView field);
const char* name_of(Channels channels);
const char* name_of(Contrast contrast);

// Overlap of neighbouring tiles: a share of the tile's edge, or pixels.
struct Overlap {
  double share = 0.5;  // in [0, 1)
  std::optional<std::int64_t> pixels;
  bool operator==(const Overlap&) const = default;
};

// Margins in pixels that are cut off first.
struct Crop {
  std::int64_t left = 0, top = 0, right = 0, bottom = 0;
  bool operator==(const Crop&) const = default;
};

struct PixelSize {
  std::int64_t width = 0, height = 0;
  bool operator==(const PixelSize&) const = default;
};

// The levels that become black and white.
struct Stretch {
  std::uint16_t low = 0;
  std::uint16_t high = 0;
  bool operator==(const Stretch&) const = default;
};

struct Recipe {
  // Positions of the tiles.
  std::int64_t tile = 256;
  Overlap overlap;
  std::int64_t stride = 0;  // pixels; 0: derived from the overlap
  std::string angles = "0:355:5";
  Fit fit = Fit::cover;
  Anchor anchor = Anchor::start;

  // The image that tiles are cut from.
  // in files with several pages, from 0; absent: every page is a source
  std::optional<std::int64_t> page;
  std::int64_t level = 0;  // of a pyramid; 0 is full resolution
  Crop crop;
  double pixel_size = 0;             // of the files in micrometres; 0: as each states it
  double micrometres_per_pixel = 0;  // resolution to scale sources to; 0: unscaled
  std::optional<PixelSize> resize;   // only with fit `whole`
  Channels channels = Channels::keep;
  PickedChannels picked;  // instead of `channels`, for files with several
  std::int64_t bits = 8;  // 16 keeps 16 bits of grey sources
  Contrast contrast = Contrast::none;
  std::vector<Stretch> range;  // of 16-bit samples: one, or one per picked channel; empty: full
  ManyDyes dyes = ManyDyes::keep;
  FieldOfView field = FieldOfView::all;

  // Which fragments are left out.
  double min_detail = 0;      // least standard deviation in grey levels (0 to 255)
  double min_foreground = 0;  // least share of the tile that is not background
  Background background = Background::bright;

  // Which files are read.
  std::string exclude;  // RE2 syntax; paths that match are no sources
  FolderLinks links = FolderLinks::top;

  // Where the classes and groups of sources come from.
  LabelRule labels;
  std::string group;  // RE2 syntax; empty: every source is its own group
  std::string split = "70/15/15";
  std::uint64_t seed = 1;

  About about;  // for people only

  // If each channel is a file: what marks their paths, by channel, in RE2 syntax.
  std::vector<std::string> channel_files;

  // Errc::usage names the key and the value that is out of range.
  void validate() const;
  TilingSpec tiling() const;
  // Computes the angles' integer sines. A dataset stores them and reads them back instead.
  std::vector<Angle> make_angles() const;
  // True if fragments can be left out, so that the number kept depends on a source's pixels.
  bool leaves_out() const { return min_detail > 0 || min_foreground > 0; }
  // The channels of a source; at least one must be picked.
  std::int64_t picked_channels() const;
  // min_detail, min_foreground and background as integers.
  DetailRule detail_rule() const;

  bool operator==(const Recipe&) const = default;
  // Whether both make the same dataset of the same images.
  bool cuts_as(Recipe other) const {
    other.about = about;
    return *this == other;
  }
};

// A key of a recipe for files, command lines and help texts.
struct RecipeKey {
  const char* name;
  const char* help;
  // Sets it from a JSON value, or from the text of a command line; Errc::usage says what is wrong
  // with the value.
  void (*set)(Recipe& recipe, const Json& value);
  Json (*get)(const Recipe& recipe);
  // Its default is not stored, so that ids and digests from before the key stay the same.
  bool is_optional = false;

  bool is_stored(const Recipe& recipe) const { return !is_optional || get(recipe) != get({}); }
};
std::span<const RecipeKey> recipe_keys();
// A key's name and its value as text.
using KeyText = std::pair<std::string, std::string>;

// The split that a user means by a single number: "80" -> "80/20", "0.8" -> "0.8/0.2". Other texts
// stay as they are; "1" and "100" are all of train. Only for new splits: in the recipe of an older
// dataset, "80" is all of train too.
std::string complete_split(const std::string& text);

// The recipe of the TOML file `path`, or the defaults if it is empty, with `keys` set over it in
// their order and its split completed. Validated. Errors as read_recipe(); Errc::usage that names
// the key and its text.
Recipe make_recipe(const std::filesystem::path& path, std::span<const KeyText> keys);

// Reads a recipe; Errc::bad_input with file, line and column for an unknown key or a value of the
// wrong type.
Recipe read_recipe(const std::filesystem::path& path);
// `name` is used in messages.
Recipe parse_recipe(std::string_view toml, const std::string& name);

// Recipe::channel_files from "_w1,_w2" or a list. Errc::usage says what is wrong.
std::vector<std::string> channel_marks_of(const Json& value);

// The value of the key `channels` for people: "keep", "0, 2".
std::string channels_text(const Recipe& recipe);
// The value of the key `range`: "full", "100:4095,90:800".
std::string range_text(std::span<const Stretch> range);

Json to_json(const Recipe& recipe);
Recipe recipe_from_json(const Json& json);

}  // namespace frag
