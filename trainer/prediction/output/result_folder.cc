// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/result_folder.h"

#include <algorithm>
#include <array>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/output_file.h"
#include "libfrag/base/own_folder.h"
#include "libfrag/base/privacy.h"
#include "libfrag/base/text.h"
#include "libfrag/image/encode.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/resize.h"
#include "libfrag/report/on_screen.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

constexpr int kResultFormat = 1;
constexpr const char* kResultMaps = "measured";

Json record_of_result(const fs::path& folder) {
  const fs::path file = folder / kResultRecord;
  Json json = parse_json(read_file(file), file.string());
  if (json_get<int>(json, "result_format", file.string()) == kResultFormat) return json;
  throw Error(Errc::bad_input, file.string() + " is from a later release of libfrag; install that");
}

bool is_result_key(const std::string& key) {
  return key.size() == 32 && key.find_first_not_of("0123456789abcdef") == std::string::npos;
}

bool fits_result(const MeasuredImage& image, const MeasuredResult& result) {
  if (!image.left_out.empty()) return true;
  if (!is_result_key(image.key) || image.label >= result.classes.size()) return false;
  if (image.pixels.empty()) return !result.has_maps();
  return image.pixels.size() == result.classes.size() && std::ranges::min(image.pixels) >= 0 &&
         std::ranges::max(image.pixels) > 0 && std::min(image.width, image.height) > 0 &&
         std::max(image.width, image.height) <= kMaxEdge;
}

void list_files(ShownImages& listed, const MeasuredImage& image) {
  for (const char* ending : {".mask", ".jpg", ".table", ".objects", ".channels"})
    listed.add(fs::path(kResultMaps) / (image.key + ending), {image.marks});
}

// Its maps are never changed in place, so the copy shares them. The record comes last.
void copy_result(const fs::path& from, const fs::path& to) try {
  constexpr auto kWhole = fs::copy_options::recursive | fs::copy_options::skip_existing;
  fs::create_directory(to, from);
  copy_permissions(from, to, false);
  if (fs::exists(from / kShownImages)) fs::copy(from / kShownImages, to);
  if (fs::exists(from / kResultMaps)) {
    std::error_code has_no_links;
    fs::copy(from / kResultMaps, to / kResultMaps, kWhole | fs::copy_options::create_hard_links,
             has_no_links);
    if (has_no_links) fs::copy(from / kResultMaps, to / kResultMaps, kWhole);
  }
  fs::copy(from / kResultRecord, to);
} catch (const fs::filesystem_error&) {
  remove_tree(to);
  throw;
}

// Before a finished result changes, it is copied aside and loses its list of images, which marks it
// as unfinished.
void reopen_result(const fs::path& folder) {
  Json record = record_of_result(folder);
  if (record.erase("images") == 0) return;
  if (!replaces_earlier_outputs()) {
    const fs::path own = fs::canonical(folder), aside = place_aside(own);
    copy_result(own, aside);
    tell_kept_aside("the earlier result in " + folder.string(), aside);
  }
  write_file_atomic(folder / kResultRecord, json_text(record));
}

// What `parse` makes of the image's file with that ending.
auto read_of_result(const fs::path& folder, const MeasuredImage& image, const char* ending,
                    const auto& parse) try {
  return parse(read_file(folder / kResultMaps / (image.key + ending)));
} catch (const Error& error) {
  throw Error(error.code(), folder.string() + ": the map of " + image.name + " is damaged (" +
                                error.what() + "); measure these images again");
}

}  // namespace

LabelImage MeasuredResult::map_of(const MeasuredImage& image) const {
  return read_of_result(folder, image, ".mask", [&](const std::string& bytes) {
    LabelImage map = LabelImage::from_bytes(bytes, image.width, image.height);
    PerLabel<std::uint64_t> areas = map.areas();
    for (std::size_t c = 0; c < kUnlabelled; ++c) {
      if (static_cast<double>(areas[c]) != (c < image.pixels.size() ? image.pixels[c] : 0))
        throw Error(Errc::bad_input, "it has other areas than the record");
    }
    return map;
  });
}

ObjectTable MeasuredResult::table_of(const MeasuredImage& image) const {
  if (!has_tables) return {connected_regions(map_of(image), 1)};
  return read_of_result(folder, image, ".table", [&](std::string bytes) {
    ObjectTable table = ObjectTable::from_bytes(std::move(bytes), classes.size());
    if (table.has_solidity) return table;
    const LabelImage map = map_of(image);
    MapRegions shapes = measure_shapes(separated ? objects_of(image) : regions_of(map), map);
    if (shapes.regions.size() != table.shapes.regions.size())
      throw Error(Errc::bad_input, "it has other objects than its table");
    for (std::size_t i = 0; i < shapes.regions.size(); ++i)
      table.shapes.regions[i].solidity = shapes.regions[i].solidity;
    return table;
  });
}

ObjectMap MeasuredResult::objects_of(const MeasuredImage& image) const {
  ObjectMap objects = read_of_result(folder, image, ".objects", [&](const std::string& bytes) {
    return ObjectMap::from_bytes(bytes, image.width, image.height);
  });
  objects.classify(map_of(image));
  return objects;
}

std::optional<ChannelPicture> MeasuredResult::channel_of(const MeasuredImage& image,
                                                         const std::string& channel) const {
  if (!fs::exists(folder / kResultMaps / (image.key + ".channels"))) return std::nullopt;
  return read_of_result(folder, image, ".channels", [&](std::string bytes) {
    return picture_of_channel(std::move(bytes), channel);
  });
}

Image MeasuredResult::picture_of(const MeasuredImage& image) const {
  return on_screen(decode_image(read_file(folder / kResultMaps / (image.key + ".jpg"))));
}

MeasuredImage measured_image_of(const Picture& picture) {
  const std::size_t mark = picture.name.find_last_of("#./");
  const std::string page =
      mark != std::string::npos && picture.name[mark] == '#' ? picture.name.substr(mark) : "";
  const Footprint place = picture.footprint.value_or(Footprint());
  const std::string part =
      (picture.region ? picture.region->bytes() : "") + json_text({place.x, place.y});
  // All sources of a dataset have one key of their file.
  const std::string source = picture.source ? std::to_string(*picture.source) : "";
  return {.name = picture.name,
          .key = xxh3_128_hex(picture.file_key + page + part + source),
          .width = picture.tiling.width(),
          .height = picture.tiling.height(),
          .place = place,
          .marks = std::string(trimmed(picture.marks)),
          .has_oblong_pixels = picture.has_oblong_pixels};
}

Json to_json(const MeasuredImage& image) {
  if (image.lacks_mask)
    return {{"image", image.name}, {"left_out", image.left_out}, {"lacks_mask", true}};
  if (!image.left_out.empty()) return {{"image", image.name}, {"left_out", image.left_out}};
  const Footprint& place = image.place;
  Json json{{"image", image.name},
            {"key", image.key},
            {"label", image.label},
            {"width", image.width},
            {"height", image.height},
            {"place", {place.x, place.y, place.pixel_width, place.pixel_height}},
            {"pixel_size", place.micrometres_per_pixel},
            {"pixels", image.pixels}};
  if (!image.marks.empty()) json["marks"] = image.marks;
  if (image.has_oblong_pixels) json["oblong_pixels"] = true;
  if (image.is_trained_on) json["trained_on"] = true;
  if (image.unfamiliar) json["unfamiliar"] = *image.unfamiliar;
  return json;
}

MeasuredImage measured_image_from_json(const Json& json, const std::string& what) {
  MeasuredImage image{json_get<std::string>(json, "image", what),
                      json_get_or(json, "left_out", std::string(), what)};
  image.lacks_mask = json_get_or(json, "lacks_mask", false, what);
  image.is_trained_on = json_get_or(json, "trained_on", false, what);
  if (!image.left_out.empty()) return image;
  const auto get = [&]<class T>(const char* key, T& to) { to = json_get<T>(json, key, what); };
  get("key", image.key);
  get("label", image.label);
  get("width", image.width);
  get("height", image.height);
  get("pixels", image.pixels);
  const auto [x, y, across, down] = json_get<std::array<double, 4>>(json, "place", what);
  image.place = {x, y, across, down, json_get<double>(json, "pixel_size", what)};
  if (json.contains("marks")) get("marks", image.marks);
  if (json.contains("given")) get("given", image.given);
  if (json.contains("oblong_pixels")) get("oblong_pixels", image.has_oblong_pixels);
  if (json.contains("unfamiliar")) get("unfamiliar", image.unfamiliar.emplace());
  return image;
}

void begin_result(const fs::path& folder, const std::vector<std::string>& places) {
  const std::string remedy = "; give <result> a new folder"_spelled;
  if (is_foreign_folder(folder, kResultRecord))
    throw Error(Errc::usage, folder.string() + " has other files" + remedy);
  std::string paths;
  for (const std::string& place : places) paths += (fs::weakly_canonical(place) / "").string();
  record_place(PlaceKind::result, folder);
  const Json record{{"result_format", kResultFormat}, {"places", xxh3_128_hex(paths)}};
  if (fs::exists(folder / kResultRecord)) {
    Json earlier = record_of_result(folder);
    if (earlier["places"] != record["places"] || (places.empty() && earlier.contains("images")))
      throw Error(Errc::usage, folder.string() + " has the result of other images" + remedy +
                                   ", since a study can join several");
    return;  // it stays usable until its first map changes
  }
  make_folders(folder);
  write_file_atomic(folder / kResultRecord, json_text(record));
}

ResultFiles files_for_result(const Picture& picture, const LabelImage& map,
                             const ObjectTable& table, const std::optional<ObjectMap>& objects) {
  constexpr std::int64_t kLargestKeptEdge = 6000;
  const std::int64_t edge = std::max({map.width(), map.height(), kLargestKeptEdge});
  const auto shown = [edge](std::int64_t length) {
    return std::max<std::int64_t>(1, length * kLargestKeptEdge / edge);
  };
  const DecodedSource& pixels = *picture.pixels;
  const Image seen =
      pixels.whole ? resize_area(*pixels.whole, shown(map.width()), shown(map.height()))
                   : pixels.by_region.value().overview(shown(std::max(map.width(), map.height())));
  ResultFiles files;
  files.emplace_back(".mask", map.bytes());
  files.emplace_back(".jpg", encode_jpeg(on_screen(seen)));
  files.emplace_back(".table", table.bytes());
  if (objects) files.emplace_back(".objects", objects->bytes());
  if (objects && !table.channels.empty()) {
    if (std::string all = pictures_of_channels(picture); !all.empty())
      files.emplace_back(".channels", std::move(all));
  }
  return files;
}

std::vector<fs::path> write_result_files(ShownImages& listed, const Picture& picture,
                                         const ResultFiles& files) {
  const fs::path& folder = listed.folder();
  make_folders(folder / kResultMaps);
  const MeasuredImage image = measured_image_of(picture);
  list_files(listed, image);
  std::vector<fs::path> paths;
  for (const auto& [ending, bytes] : files) {
    if (would_lose(paths.emplace_back(folder / kResultMaps / (image.key + ending)), bytes))
      reopen_result(folder);
    write_file_atomic(paths.back(), bytes);
  }
  return paths;
}

void finish_result(const MeasuredResult& result) {
  Json json{{"result_format", kResultFormat},
            {"places", record_of_result(result.folder)["places"]}};
  json.update({{"model", result.model},
               {"unit", result.unit},
               {"classes", result.classes},
               {"leave_out", result.leave_out},
               {"verdict", result.verdict},
               {"options", result.options},
               {"methods", result.methods},
               {"warnings", result.warnings},
               {"notes", result.notes},
               {"shrink", result.shrink},
               {"tables", result.has_maps()},
               {"separated", to_json(result.separated)},
               {"colours", Json::array()},
               {"images", Json::array()}});
  for (const Colour& one : result.colours)
    json["colours"].push_back({one.red, one.green, one.blue});
  json["ignored"] = Json::array();
  for (const auto& [name, reason] : result.ignored)
    json["ignored"].push_back({{"name", name}, {"reason", reason}});
  if (result.withdrawn > 0) json["withdrawn"] = result.withdrawn;
  std::set<std::string> keys;
  for (const MeasuredImage& image : result.images) {
    json["images"].push_back(to_json(image));
    keys.insert(image.key);
  }
  const std::string text = json_text(json) + "\n";
  if (would_lose(result.folder / kResultRecord, text)) reopen_result(result.folder);
  write_file_atomic(result.folder / kResultRecord, text);
  std::error_code absent;
  for (const auto& file : fs::directory_iterator(result.folder / kResultMaps, absent)) {
    if (is_result_key(file.path().stem()) && !keys.contains(file.path().stem())) fs::remove(file);
  }
  fs::remove(result.folder / kShownImages);
  ShownImages listed(PlaceKind::result, result.folder);
  for (const MeasuredImage& image : result.images) {
    if (result.has_maps() && image.left_out.empty()) list_files(listed, image);
  }
}

MeasuredResult read_result(const fs::path& folder) {
  const std::string what = folder / kResultRecord;
  if (!fs::exists(what))
    throw Error(Errc::not_found,
                folder.string() +
                    " is no result; first measure the images with <predict.result FOLDER>"_spelled);
  note_source(what);
  const Json json = record_of_result(folder);
  if (!json.contains("images"))
    throw Error(Errc::bad_input, folder.string() + " is unfinished; run its prediction again");
  MeasuredResult result{folder};
  const auto get = [&]<class T>(const char* key, T& to) { to = json_get<T>(json, key, what); };
  get("model", result.model);
  get("unit", result.unit);
  get("classes", result.classes);
  get("leave_out", result.leave_out);
  get("verdict", result.verdict);
  get("options", result.options);
  get("methods", result.methods);
  get("warnings", result.warnings);
  if (json.contains("notes")) get("notes", result.notes);
  get("shrink", result.shrink);
  if (json.contains("tables")) get("tables", result.has_tables);
  result.separated = separated_from_json(json.value("separated", Json()), what);
  if (json.contains("withdrawn")) get("withdrawn", result.withdrawn);
  for (const auto& [red, green, blue] :
       json_get<std::vector<std::array<std::uint8_t, 3>>>(json, "colours", what))
    result.colours.push_back({red, green, blue});
  for (const Json& image : json["images"])
    result.images.push_back(measured_image_from_json(image, what));
  constexpr std::int64_t kMostResultShrink = 64;
  if (result.methods.empty() || result.colours.size() != result.classes.size() ||
      result.shrink < 1 || result.shrink > kMostResultShrink ||
      !std::ranges::all_of(result.images,
                           [&](const auto& one) { return fits_result(one, result); }))
    throw Error(Errc::bad_input, what + " is damaged; measure these images again");
  return result;
}

}  // namespace frag::trainer
