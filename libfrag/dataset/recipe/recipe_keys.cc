// SPDX-License-Identifier: Apache-2.0
//
// The keys of a recipe, each defined once: TOML files, command lines, dataset.json and help texts
// use this list.
#include <re2/re2.h>

#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <map>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/dataset/recipe/label_key_error.h"
#include "libfrag/dataset/recipe/recipe.h"

namespace frag {
namespace {

template <class Enum>
struct EnumName {
  Enum value;
  const char* name;
};
constexpr EnumName<Channels> kChannels[] = {
    {Channels::gray, "gray"}, {Channels::rgb, "rgb"}, {Channels::keep, "keep"}};
constexpr EnumName<Contrast> kContrasts[] = {{Contrast::none, "none"},
                                             {Contrast::stretch, "stretch"},
                                             {Contrast::equalise, "equalise"},
                                             {Contrast::clahe, "clahe"},
                                             {Contrast::limited, "limited"}};
constexpr EnumName<FolderLinks> kLinks[] = {{FolderLinks::top, "top"}, {FolderLinks::all, "all"}};
constexpr EnumName<ManyDyes> kDyes[] = {{ManyDyes::keep, "keep"}, {ManyDyes::blend, "blend"}};
constexpr EnumName<FieldOfView> kFields[] = {{FieldOfView::all, "all"},
                                             {FieldOfView::round, "round"}};

template <class Enum, std::size_t kCount>
const char* find_name(const EnumName<Enum> (&names)[kCount], Enum value) {
  for (const auto& row : names) {
    if (row.value == value) return row.name;
  }
  return "";
}

template <class Enum, std::size_t kCount>
Enum find_value(const EnumName<Enum> (&names)[kCount], const std::string& text) {
  std::vector<std::string> known;
  for (const auto& row : names) {
    if (row.name == text) return row.value;
    known.emplace_back(row.name);
  }
  throw Error(Errc::usage, is_none_of(text, known));
}

[[noreturn]] void must_be(const char* what) {
  throw Error(Errc::usage, std::string("it must be ") + what);
}

template <class Integer>
Integer integer_of(const Json& value, const char* expected = "a whole number") {
  try {
    require_exact<Integer>(value);
    return value.get<Integer>();
  } catch (const Json::exception&) {
    must_be(expected);
  }
}

std::string text_of(const Json& value) {
  if (!value.is_string()) must_be("a string");
  return value.get<std::string>();
}

// Reading and writing each member type.
void read(const Json& value, std::int64_t& out) {
  out = integer_of<std::int64_t>(value);
}
void read(const Json& value, std::uint64_t& out) {
  out = integer_of<std::uint64_t>(value, "a whole number of at least 0");
}
void read(const Json& value, double& out) {
  if (!value.is_number()) must_be("a number");
  out = value.get<double>();
}
void read(const Json& value, std::string& out) {
  out = text_of(value);
}
void read(const Json& value, Fit& out) {
  out = parse_fit(text_of(value));
}
void read(const Json& value, Anchor& out) {
  out = parse_anchor(text_of(value));
}
void read(const Json& value, Channels& out) {
  out = find_value(kChannels, text_of(value));
}
void read(const Json& value, Contrast& out) {
  out = find_value(kContrasts, text_of(value));
}
void read(const Json& value, Background& out) {
  out = parse_background(text_of(value));
}
void read(const Json& value, FolderLinks& out) {
  out = find_value(kLinks, text_of(value));
}
void read(const Json& value, ManyDyes& out) {
  out = find_value(kDyes, text_of(value));
}
void read(const Json& value, FieldOfView& out) {
  out = find_value(kFields, text_of(value));
}

// "full", "100:4095", or "100:4095,90:800".
void read(const Json& value, std::vector<Stretch>& out) {
  static constexpr const char* kExpected =
      "full, or ascending levels from 0 to 65535 such as \"100:4095\"";
  out.clear();
  if (value == "full") return;
  if (!value.is_string()) must_be(kExpected);
  for (const std::string& part : split_text(text_of(value), ',')) {
    Stretch& levels = out.emplace_back();
    if (!RE2::FullMatch(part, R"(\s*(\d+):(\d+)\s*)", &levels.low, &levels.high) ||
        levels.low >= levels.high)
      must_be(kExpected);
  }
}

// 0.5, or "128px".
void read(const Json& value, Overlap& out) {
  if (value.is_number()) {
    out = {value.get<double>(), std::nullopt};
    return;
  }
  std::int64_t pixels = 0;
  if (!value.is_string() ||
      !RE2::FullMatch(value.get<std::string>(), "\\s*(\\d+)\\s*px\\s*", &pixels))
    must_be("a share of the tile such as 0.5, or pixels such as \"128px\"");
  out = {Overlap{}.share, pixels};
}

// {"bottom": 64}, or "bottom=64,left=2".
void read(const Json& value, Crop& out) {
  static constexpr const char* kExpected = "margins in pixels such as bottom=64,left=2";
  Json margins = value;
  if (value.is_string()) {
    margins = Json::object();
    for (const std::string& part : split_text(value.get<std::string>(), ',')) {
      const auto pair = split_text(part, '=');
      const auto pixels = pair.size() == 2 ? parse_integer(pair[1]) : std::nullopt;
      if (!pixels) must_be(kExpected);
      margins[pair[0]] = *pixels;
    }
  }
  if (!margins.is_object()) must_be(kExpected);
  Crop crop;
  for (const auto& [side, pixels] : margins.items()) {
    std::int64_t* margin = side == "left"     ? &crop.left
                           : side == "top"    ? &crop.top
                           : side == "right"  ? &crop.right
                           : side == "bottom" ? &crop.bottom
                                              : nullptr;
    if (margin == nullptr) must_be(kExpected);
    *margin = integer_of<std::int64_t>(pixels, kExpected);
  }
  out = crop;
}

// Absent is written as null or "all"; otherwise the number.
void read(const Json& value, std::optional<std::int64_t>& out) {
  if (value.is_null() || value == "all") {
    out.reset();
  } else {
    out = integer_of<std::int64_t>(value, "a page number from 0, or \"all\"");
  }
}

// null, [64, 48], or "64x48".
void read(const Json& value, std::optional<PixelSize>& out) {
  if (value.is_null()) {
    out.reset();
  } else if (value.is_string()) {
    const auto [width, height] = parse_size(value.get<std::string>());
    out = PixelSize{width, height};
  } else {
    if (!value.is_array() || value.size() != 2) must_be("a width and a height such as [64, 64]");
    out = PixelSize{integer_of<std::int64_t>(value[0]), integer_of<std::int64_t>(value[1])};
  }
}

bool is_outlines_pattern(const std::string& text) {
  const std::string end = lower_extension(text);
  if (end == ".json" || end == ".xml") return true;  // one file may hold those of all images
  return text.find('{') != std::string::npos &&
         (text.ends_with("json") || end.ends_with("json") || end == ".txt" || end == ".zip" ||
          end == ".roi" || end == ".gz" || end == ".qpdata");
}

// Reads the table or, from a command line, "folder", "set", a CSV's name, an expression with
// (?P<class>...), or the path of masks or annotations.
void read(const Json& value, LabelRule& out) {
  LabelRule rule;
  if (value.is_object()) {
    rule = label_rule_from_json(value, "labels");
  } else {
    const std::string text = text_of(value);
    if (text.find("(?P<class>") != std::string::npos) {
      rule.from = LabelsFrom::path;
      rule.expression = text;
    } else if (is_table_name(text)) {
      rule.from = LabelsFrom::csv;
      rule.file = text;
    } else if (is_outlines_pattern(text)) {
      rule.from = LabelsFrom::geojson;
      rule.annotations = text;
    } else if (is_mask_pattern(text)) {
      out = {};
      out.from = LabelsFrom::mask;
      out.mask = text;
      return;  // the whole recipe is validated once it has the values
    } else if (text == "folder" || text == "set") {
      rule.from = parse_labels_from(text);
    } else if (text == "csv" || text == "mask" || text == "geojson") {
      out = {};
      out.from = parse_labels_from(text);
      return;  // the same, once it has the table
    } else {
      must_be(
          "folder, set, a table such as labels.csv, annotations such as {dir}/{stem}.geojson, "
          "masks such as masks/{stem}.png, or an expression such as (?P<class>[^/]+)/");
    }
  }
  rule.validate();
  out = rule;
}

template <class T>
Json write(const T& value) {
  return value;
}
template <class T>
requires std::is_enum_v<T> Json write(const T& value) {
  return name_of(value);
}
Json write(const LabelRule& value) {
  return to_json(value);
}
Json write(const std::vector<Stretch>& value) {
  return range_text(value);
}
Json write(const Overlap& value) {
  return value.pixels ? Json(std::to_string(*value.pixels) + "px") : Json(value.share);
}
Json write(const Crop& value) {
  return {
      {"left", value.left}, {"top", value.top}, {"right", value.right}, {"bottom", value.bottom}};
}
Json write(const std::optional<std::int64_t>& value) {
  return value ? Json(*value) : Json(nullptr);
}
Json write(const std::optional<PixelSize>& value) {
  return value ? Json{value->width, value->height} : Json(nullptr);
}

template <auto kMember>
constexpr RecipeKey key(const char* name, const char* help) {
  return {name, help, [](Recipe& recipe, const Json& value) { read(value, recipe.*kMember); },
          [](const Recipe& recipe) { return write(recipe.*kMember); }};
}

template <auto kMember>
constexpr RecipeKey optional_key(const char* name, const char* help) {
  RecipeKey made = key<kMember>(name, help);
  made.is_optional = true;
  return made;
}

// The shortest text that reads as this number.
std::string digits_of(double number) {
  std::array<char, 32> digits{};
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
  return {digits.data(), end};
}

// Accepts angles as "0:355:5", a number, or a list of numbers.
std::string angles_of(const Json& value) {
  if (value.is_string()) return value.get<std::string>();
  if (value.is_array()) {
    std::vector<std::string> parts;
    for (const Json& item : value) parts.push_back(angles_of(item));
    return join(parts, ",");
  }
  if (!value.is_number()) must_be("degrees such as \"0:355:5\", [0, 45, 90] or 30");
  return digits_of(value.get<double>());
}

// AskedRecipe replaces "auto" before it gets here.
void set_tile(Recipe& recipe, const Json& value) {
  if (value == kAutoTile)
    must_be("a number here; <plan.tile auto> prints the one that suits the images"_spelled.c_str());
  read(value, recipe.tile);
}

void set_angles(Recipe& recipe, const Json& value) {
  recipe.angles = angles_of(value);
  parse_angles(recipe.angles);
}

// dataset.json always has the stride. One that equals the overlap's becomes 0, so that the overlap
// stays in effect.
void set_stride(Recipe& recipe, const Json& value) {
  recipe.stride = 0;
  const std::int64_t implied = recipe.tiling().stride;
  read(value, recipe.stride);
  if (recipe.stride == implied) recipe.stride = 0;
}
Json get_stride(const Recipe& recipe) {
  return recipe.tiling().stride;
}

// "gray", or the numbers of one to 16 channels: 1, [0, 2] or "0,2".
void set_channels(Recipe& recipe, const Json& value) {
  static constexpr const char* kExpected =
      "gray, rgb, keep, or the numbers of one to 16 channels such as 0,2";
  recipe.picked.clear();
  recipe.channels = Channels::keep;
  const bool named = value.is_string() && !value.get<std::string>().empty() &&
                     std::isdigit(static_cast<unsigned char>(value.get<std::string>()[0])) == 0;
  if (named) return read(value, recipe.channels);
  std::vector<std::int64_t> numbers;
  if (value.is_string()) {
    for (const std::string& part : split_text(value.get<std::string>(), ',')) {
      const auto number = parse_integer(trimmed(part));
      if (!number) must_be(kExpected);
      numbers.push_back(*number);
    }
  } else if (value.is_array()) {
    for (const Json& item : value) numbers.push_back(integer_of<std::int64_t>(item, kExpected));
  } else {
    numbers.push_back(integer_of<std::int64_t>(value, kExpected));
  }
  if (numbers.empty() || std::ssize(numbers) > kMostChannels) must_be(kExpected);
  for (const std::int64_t number : numbers) {
    if (!std::in_range<std::uint8_t>(number)) must_be(kExpected);
    recipe.picked.push_back(static_cast<std::uint8_t>(number));
  }
}
Json get_channels(const Recipe& recipe) {
  return recipe.picked.empty() ? Json(name_of(recipe.channels)) : Json(recipe.picked);
}

// `stride` must come after `tile` and `overlap`, because it is compared with them.
constexpr RecipeKey kKeys[] = {
    {"tile", "Edge of a fragment in pixels, or auto for one that suits the images", set_tile,
     [](const Recipe& recipe) { return Json(recipe.tile); }},
    key<&Recipe::overlap>("overlap",
                          "Overlap of neighbouring tiles, as a share (0.5) or in pixels (128px)"),
    {"stride", "Pixels from one tile to the next, instead of an overlap", set_stride, get_stride},
    {"angles", "Angles in degrees, as first:last:step or as a list 0,45,90", set_angles,
     [](const Recipe& recipe) { return Json(recipe.angles); }},
    key<&Recipe::fit>(
        "fit",
        "Part of a rotated image to tile. inscribed: the largest upright rectangle with the "
        "image's shape; largest: the largest upright rectangle of any shape; cover: all of it, in "
        "rows; whole: the image is one fragment"),
    key<&Recipe::anchor>(
        "anchor",
        "Placement of tiles in a row with space left over. start: at its left or upper end; "
        "center: with equal space at both ends; spread: spaced from end to end"),
    key<&Recipe::page>("page", "Page to use of files with several, from 0"),
    key<&Recipe::level>("level", "Level to use of pyramids and whole slides; 0 is full resolution"),
    key<&Recipe::crop>("crop", "Margins to cut off first, in pixels, as in bottom=64,left=2"),
    key<&Recipe::micrometres_per_pixel>(
        "micrometres_per_pixel",
        "Resolution to scale sources to, in micrometres per pixel; slides are read from their "
        "nearest finer level (0: no scaling)"),
    key<&Recipe::resize>("resize", "Size of every fragment, as in 64x64 (requires fit whole)"),
    {"channels",
     "Channels of fragments: gray, rgb or keep; or, for files with several channels, the number "
     "from 0 of one (grey), of up to three as red, green and blue, as in 0,2, or of up to 16",
     set_channels, get_channels},
    key<&Recipe::bits>("bits",
                       "Bits per sample: 8, or 16 to keep 16 bits of grey sources and of channels "
                       "given by number"),
    key<&Recipe::contrast>(
        "contrast", "Contrast correction per source: none, stretch, limited, equalise or clahe"),
    key<&Recipe::min_detail>("min_detail",
                             "Leave out fragments with a lower standard deviation, in grey levels"),
    key<&Recipe::min_foreground>("min_foreground",
                                 "Leave out fragments with a lower share of foreground"),
    key<&Recipe::background>("background", "Grey levels that count as background: bright or dark"),
    key<&Recipe::labels>(
        "labels",
        "Origin of the classes: folder, set (IDX, CIFAR), labels.csv (columns path and "
        "class), an expression with (?P<class>...), masks/{stem}.png, or outlines such as "
        "{dir}/{stem}.geojson and coco.json"),
    key<&Recipe::group>(
        "group",
        "Regular expression whose capture in a source's path names its group, as in "
        "(?P<group>patient-\\d+)"),
    key<&Recipe::split>("split",
                        "Shares of train/val/test or train/test (80 means 80/20), a single "
                        "split for all images (train, test), or \"5 folds\""),
    key<&Recipe::seed>("seed", "Seed of the split"),
    {"channel_files",
     "Join one file per channel: what marks the path of each channel, as in _w1,_w2,_w3",
     [](Recipe& recipe, const Json& value) { recipe.channel_files = channel_marks_of(value); },
     [](const Recipe& recipe) { return Json(recipe.channel_files); }, true},
    optional_key<&Recipe::range>("range",
                                 "Levels of 16-bit images that become black and white, as in "
                                 "100:4095, or one such pair per channel"),
    optional_key<&Recipe::dyes>(
        "dyes", "Treatment of more than three channels: keep, or blend them into RGB"),
    optional_key<&Recipe::field>(
        "field",
        "Part of an image to use: all, or round for the largest box within a round field of view"),
    optional_key<&Recipe::exclude>(
        "exclude", "Regular expression for the paths of files that are no sources, as in _mask"),
    optional_key<&Recipe::links>(
        "links", "Links to folders to follow: top (directly in the image folder) or all"),
    optional_key<&Recipe::pixel_size>(
        "pixel_size",
        "Pixel size of the files in micrometres, whatever they state; a table's column mpp "
        "overrules it (0: as each file states it)"),
};

const RecipeKey& key_named(const std::string& name) {
  const auto key = std::find_if(std::begin(kKeys), std::end(kKeys),
                                [&name](const RecipeKey& one) { return one.name == name; });
  if (key == std::end(kKeys)) throw Error(Errc::usage, "\"" + name + "\" is not a key of a recipe");
  return *key;
}

void set_from_text(Recipe& recipe, const RecipeKey& key, const std::string& text) {
  const Json json = parse_if_json(text);
  try {
    try {
      if (json.is_number() || json.is_structured()) return key.set(recipe, json);
    } catch (const Error&) {  // text that only looks like JSON
    }
    key.set(recipe, text);
  } catch (const Error& error) {
    const std::string value = std::string(key.name) + " \"" + text + "\"", why = error.what();
    throw Error(Errc::usage, why.starts_with(value) ? why : value + ": " + why);
  }
}

}  // namespace

const char* name_of(Channels channels) {
  return find_name(kChannels, channels);
}
const char* name_of(Contrast contrast) {
  return find_name(kContrasts, contrast);
}
const char* name_of(FolderLinks links) {
  return find_name(kLinks, links);
}
const char* name_of(ManyDyes dyes) {
  return find_name(kDyes, dyes);
}
const char* name_of(FieldOfView field) {
  return find_name(kFields, field);
}

std::string range_text(std::span<const Stretch> range) {
  std::vector<std::string> pairs;
  for (const Stretch& levels : range)
    pairs.push_back(std::to_string(levels.low) + ":" + std::to_string(levels.high));
  return pairs.empty() ? "full" : join(pairs, ",");
}

std::string channels_text(const Recipe& recipe) {
  std::vector<std::string> numbers;
  for (const std::uint8_t channel : recipe.picked) numbers.push_back(std::to_string(channel));
  return numbers.empty() ? name_of(recipe.channels) : join(numbers, ", ");
}

std::vector<std::string> channel_marks_of(const Json& value) {
  static constexpr const char* kExpected = "2 to 16 different marks of channels, such as _w1,_w2";
  const Json list = value.is_string() ? Json(split_text(text_of(value), ',')) : value;
  if (!list.is_array() || list.size() == 1 || std::cmp_greater(list.size(), kMostChannels))
    must_be(kExpected);
  std::vector<std::string> marks;
  for (const Json& item : list) {
    const std::string text = text_of(item);
    const std::string mark(value.is_string() ? trimmed(text) : std::string_view(text));
    if (mark.empty() || std::find(marks.begin(), marks.end(), mark) != marks.end())
      must_be(kExpected);
    if (const RE2 expression(mark, RE2::Quiet); !expression.ok())
      throw Error(Errc::usage, mark + " is not a regular expression: " + expression.error());
    marks.push_back(mark);
  }
  return marks;
}

std::span<const RecipeKey> recipe_keys() {
  return kKeys;
}

std::string complete_split(const std::string& text) {
  const auto train = parse_number(text);
  if (!train || *train <= 0 || *train == 1 || *train >= 100) return text;
  const double rest = (*train < 1 ? 1 : 100) - *train;
  return text + "/" + digits_of(std::round(rest * 1e6) / 1e6);  // 33.3, not 33.299999999999997
}

Recipe make_recipe(const std::filesystem::path& path, std::span<const KeyText> keys) {
  return with_keys(path.empty() ? Recipe{} : read_recipe(path), keys);
}

Recipe with_keys(Recipe recipe, std::span<const KeyText> keys) try {
  const auto is_of_labels = [](const std::string& name) {
    return std::ranges::count(kLabelOptions, name) > 0;
  };
  for (const auto& [name, text] : keys) {
    // An overlap replaces the stride of the recipe file, and a stride its overlap.
    if (name == "overlap") recipe.stride = 0;
    if (!is_of_labels(name)) set_from_text(recipe, key_named(name), text);
  }
  // Last, because "labels" replaces the whole rule.
  for (const auto& [name, text] : keys) {
    if (!is_of_labels(name)) continue;
    const std::optional<double> share = name == "min_share" ? parse_number(text) : std::nullopt;
    set_key(recipe.labels, name, share ? Json(*share) : Json(text));
  }
  recipe.split = complete_split(recipe.split);
  if (recipe.channels == Channels::keep && recipe.picked.empty()) {
    for (std::size_t i = 0; i < recipe.channel_files.size(); ++i)
      recipe.picked.push_back(static_cast<std::uint8_t>(i));
  }
  recipe.validate();
  return recipe;
} catch (const LabelKeyError& error) {
  // Whoever gave the key as an option knows it by that name. "labels" sets these three keys.
  const bool is_place = error.key == "mask" || error.key == "annotations" || error.key == "file";
  const std::string option = is_place ? "labels" : error.key;
  if (std::ranges::none_of(keys, [&](const KeyText& key) { return key.first == option; })) throw;
  throw Error(error.code(), spelled(option) + " " + error.after_option);
}

}  // namespace frag
