// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/predict/picture_files.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/encode.h"

namespace frag::trainer {

namespace {

// Another model may read other pixels from the same files, and two images may share one file.
bool are_of_one_image(const std::string& marks, const std::string& others) {
  const std::vector<std::string> known = split_text(marks, ' ');
  std::set<std::string> shared, own;
  for (const std::string& mark : split_text(others, ' ')) {
    if (!mark.empty()) (std::ranges::contains(known, mark) ? shared : own).insert(mark);
  }
  return !shared.empty() && own.size() <= 1;
}

}  // namespace

std::uint8_t label_outside_region(const PixelClassifier& classifier) {
  const std::vector<PaletteEntry> palette = classifier.palette();
  std::uint8_t number = kUnlabelled;
  while (std::ranges::count(palette, number, &PaletteEntry::number) > 0) --number;
  return number;
}

PictureFiles::PictureFiles(Wanted wanted) : wanted_(std::move(wanted)) {
  if (!wanted_.maps.empty()) make_folders(wanted_.maps);
  if (!wanted_.outlines.empty()) make_folders(wanted_.outlines);
}

PictureFiles::Written PictureFiles::write(const Picture& picture,
                                          const PicturePrediction& prediction,
                                          const ModelCard& card,
                                          const std::function<ActivationMaps()>& evidence) {
  const std::string stem = next_stem(picture.name);
  Written written{stem};
  if (!wanted_.outlines.empty()) {
    written.outlines = written.all.emplace_back(make_way(outlines_, stem + ".geojson", picture));
    write_file_atomic(written.outlines,
                      geojson_of(picture, prediction, card, wanted_.outline_form));
  }
  if (wanted_.maps.empty()) return noted(std::move(written));
  if (picture.tiles.size() > 1)
    written.all.push_back(
        write_overlaid(stem + ".map", picture, overlay_of_classes(picture, prediction, card)));
  if (const ActivationMaps maps = evidence(); maps.edge > 0)
    written.all.push_back(write_overlaid(stem + ".evidence", picture,
                                         overlay_of_evidence(picture, prediction, card, maps)));
  return noted(std::move(written));
}

PictureFiles::Written PictureFiles::write(const Picture& picture, const PixelMap& map,
                                          const PixelClassifier& classifier,
                                          const CountedClasses& counted, const ObjectTable& table) {
  constexpr std::int64_t kMostPngPixels = std::int64_t{1} << 26;
  constexpr Colour kOutside{127, 126, 125};  // unlikely in a mask
  const std::string stem = next_stem(picture.name);
  Written written{stem};
  if (!wanted_.outlines.empty()) {
    written.outlines = written.all.emplace_back(make_way(outlines_, stem + ".geojson", picture));
    map.objects
        ? write_geojson(written.outlines, picture, *map.objects, table, classifier.card)
        : write_file_atomic(written.outlines, geojson_of(picture, map.labels, classifier.card));
  }
  if (wanted_.maps.empty()) return noted(std::move(written));
  std::vector<PaletteEntry> palette = classifier.palette();
  if (picture.region) palette.resize(kUnlabelled + 1, {label_outside_region(classifier), kOutside});
  if (wanted_.ome_tiff || map.labels.width() * map.labels.height() > kMostPngPixels) {
    written.labels = make_way(maps_, stem + ".labels.ome.tif", picture);
    write_label_tiff(written.labels, map.labels, palette, picture.name,
                     picture.footprint ? picture.footprint->micrometres_per_pixel : 0);
  } else {
    written.labels = make_way(maps_, stem + ".labels.png", picture);
    write_label_png(written.labels, map.labels, palette);
  }
  written.all.push_back(written.labels);
  if (map.objects) {
    written.objects = written.all.emplace_back(make_way(maps_, stem + ".objects.tif", picture));
    write_numbered_tiff(written.objects, *map.objects,
                        picture.footprint.value_or(Footprint()).micrometres_per_pixel);
  }
  written.all.push_back(write_overlaid(
      stem + ".map", picture, overlay_of_pixels(map, classifier.card, wanted_.ome_tiff, counted)));
  return noted(std::move(written));
}

PictureFiles::Written PictureFiles::noted(Written written) {
  for (const std::filesystem::path& file : written.all)
    (file == written.outlines ? outlines_ : maps_).note_size(file.filename());
  return written;
}

// Scripts expect the new file under its usual name, so it is the earlier one that moves.
std::filesystem::path PictureFiles::make_way(ShownImages& shown, const std::string& name,
                                             const Picture& picture) {
  const std::string image =
      printable(weakly_canonical(absolute(wanted_.images / picture.name)).string());
  std::filesystem::path file = shown.folder() / name;
  const bool is_taken = exists(file);
  const std::optional<ShownImages::Entry> before = shown.add(name, {picture.marks, image});
  if (!is_taken || (before && are_of_one_image(before->marks, picture.marks))) return file;
  if (!before || before->image == image) {
    const std::string why = before ? "its image has changed" : "there is no record of whose it was";
    if (told_.insert(why).second)
      tell_note(file.string() + " is replaced, although " + why + "; so are further such files");
    return file;
  }
  const std::string start =
      "earlier-" + std::filesystem::path(before->image).parent_path().filename().string();
  std::string aside = start;
  for (int i = 2; exists(shown.folder() / aside / name); ++i)
    aside = start + "-" + std::to_string(i);
  make_folders(shown.folder() / aside);
  shown.add(aside + "/" + name, *before);
  rename_durable(file, shown.folder() / aside / name);
  if (told_.insert(shown.folder() / aside).second) {
    tell_warning(
        file.string() + " belonged to another image, " + before->image + ", so it is now in " +
        (shown.folder() / aside).string() +
        ", as are further such files; to keep them apart, predict both folders in one command");
  }
  return file;
}

// A unique name without an extension; folders become part of it.
std::string PictureFiles::next_stem(const std::string& picture) {
  constexpr std::size_t kLongestStem = 220;  // file systems allow 255 bytes
  std::string stem;
  for (const std::filesystem::path& part : std::filesystem::path(picture)) {
    if (part == "/" || part == "." || part == "..") continue;
    stem += (stem.empty() ? "" : "_") + part.string();
  }
  if (stem.size() > kLongestStem) stem.erase(0, stem.size() - kLongestStem);
  while (!is_utf8(stem)) stem.erase(0, 1);  // the rest of a character
  std::string name = stem;
  for (int i = 2; !taken_.insert(name).second; ++i) name = stem + "-" + std::to_string(i);
  return name;
}

std::filesystem::path PictureFiles::write_overlaid(const std::string& stem, const Picture& picture,
                                                   const Overlay& overlay) {
  std::filesystem::path file =
      make_way(maps_, stem + (wanted_.ome_tiff ? ".ome.tif" : ".png"), picture);
  wanted_.ome_tiff ? write_map(file, picture, overlay)
                   : write_file_atomic(file, encode_png(draw_map(picture, overlay)));
  return file;
}

}  // namespace frag::trainer
