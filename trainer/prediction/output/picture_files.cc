// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/picture_files.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/file.h"
#include "libfrag/base/output_file.h"
#include "libfrag/base/privacy.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/encode.h"

namespace frag::trainer {

std::uint8_t label_outside_region(const std::vector<PaletteEntry>& palette) {
  std::uint8_t number = kUnlabelled;
  while (std::ranges::count(palette, number, &PaletteEntry::number) > 0) --number;
  return number;
}

PictureFiles::PictureFiles(Wanted wanted) : wanted_(std::move(wanted)) {
  for (const std::filesystem::path& folder : folders()) {
    make_folders(folder);
    if (is_empty(folder)) keep_private(folder);  // its files will have the names of the images
  }
}

std::vector<std::filesystem::path> PictureFiles::folders() const {
  std::vector all{wanted_.maps, wanted_.outlines};
  std::erase(all, std::filesystem::path());
  return all;
}

PictureFiles::Written PictureFiles::begin(const Picture& picture) {
  if (!std::exchange(is_marked_, true)) {
    for (const std::filesystem::path& folder : folders()) mark_unfinished(folder, wanted_.work);
  }
  return {next_stem(picture.name)};
}

void PictureFiles::finish() {
  for (const std::filesystem::path& folder : folders()) mark_finished(folder, wanted_.work);
}

PictureFiles::Written PictureFiles::write(const Picture& picture,
                                          const PicturePrediction& prediction,
                                          const ModelCard& card,
                                          const std::function<ActivationMaps()>& evidence) {
  Written written = begin(picture);
  const std::string stem = written.stem;
  if (!wanted_.outlines.empty()) {
    written.outlines = outlines_.write(stem + ".geojson", picture.marks, [&](const auto& file) {
      write_file_atomic(file, geojson_of(picture, prediction, card, wanted_.outline_form));
    });
    written.all.push_back(written.outlines);
  }
  if (wanted_.maps.empty()) return written;
  if (picture.tiles.size() > 1)
    written.all.push_back(
        write_overlaid(stem + ".map", picture, overlay_of_classes(picture, prediction, card)));
  if (const ActivationMaps maps = evidence(); maps.edge > 0)
    written.all.push_back(write_overlaid(stem + ".evidence", picture,
                                         overlay_of_evidence(picture, prediction, card, maps)));
  return written;
}

PictureFiles::Written PictureFiles::write(const Picture& picture, const PixelMap& map,
                                          const ModelCard& card, std::vector<PaletteEntry> palette,
                                          const CountedClasses& counted, const ObjectTable& table) {
  constexpr std::int64_t kMostPngPixels = std::int64_t{1} << 26;
  constexpr Colour kOutside{127, 126, 125};  // unlikely in a mask
  Written written = begin(picture);
  const std::string stem = written.stem;
  if (!wanted_.outlines.empty()) {
    written.outlines = outlines_.write(stem + ".geojson", picture.marks, [&](const auto& file) {
      map.objects ? write_geojson(file, picture, *map.objects, table, card)
                  : write_file_atomic(file, geojson_of(picture, map.labels, card));
    });
    written.all.push_back(written.outlines);
  }
  if (wanted_.maps.empty()) return written;
  if (picture.region) palette.resize(kUnlabelled + 1, {label_outside_region(palette), kOutside});
  const double pixel_size = picture.footprint.value_or(Footprint()).micrometres_per_pixel;
  const bool is_tiff =
      wanted_.ome_tiff || map.labels.width() * map.labels.height() > kMostPngPixels;
  written.labels = maps_.write(
      stem + (is_tiff ? ".labels.ome.tif" : ".labels.png"), picture.marks, [&](const auto& file) {
        is_tiff ? write_label_tiff(file, map.labels, palette, picture.name, pixel_size)
                : write_label_png(file, map.labels, palette);
      });
  written.all.push_back(written.labels);
  if (map.objects) {
    written.objects = maps_.write(stem + ".objects.tif", picture.marks, [&](const auto& file) {
      write_numbered_tiff(file, *map.objects, pixel_size);
    });
    written.all.push_back(written.objects);
  }
  written.all.push_back(write_overlaid(stem + ".map", picture,
                                       overlay_of_pixels(map, card, wanted_.ome_tiff, counted)));
  return written;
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
  return maps_.write(
      stem + (wanted_.ome_tiff ? ".ome.tif" : ".png"), picture.marks, [&](const auto& file) {
        wanted_.ome_tiff ? write_map(file, picture, overlay)
                         : write_file_atomic(file, encode_png(draw_map(picture, overlay)));
      });
}

}  // namespace frag::trainer
