// SPDX-License-Identifier: Apache-2.0
#include "trainer/predicting/picture.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/cutting/examine.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/labels/file_walk.h"
#include "libfrag/labels/image_files.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

struct NamedPath {
  std::string name;
  fs::path path;
};

// Images in files. Each page is examined as `frag cut` does, so contrast, scale and exclusions
// match.
class FilePictures : public PictureSource {
 public:
  FilePictures(std::vector<NamedPath> files, const PictureRules& rules)
      : files_(std::move(files)),
        recipe_(rules.recipe),
        whole_(rules.recipe),
        decoder_(rules.decoder) {
    recipe_.angles = rules.angles;
    angles_ = recipe_.make_angles();
    whole_.fit = Fit::whole;
    whole_.angles = "0";
    whole_.min_detail = whole_.min_foreground = 0;
  }

  std::size_t size() const override { return files_.size(); }

  void read(std::size_t i, const Visit& visit, const LeftOut& left_out) const override {
    const NamedPath& file = files_[i];
    if (!is_utf8(file.name)) return left_out(printable(file.name), kNotUtf8);
    const LabelledFile entry{file.path, file.name, "", {}, {}, {}, {}, {}, 0};
    Examination found = examine({&entry, 1}, settings(recipe_, angles_));
    const bool cut = !found.sources.empty() || recipe_.fit == Fit::whole;
    if (!cut) {
      // It may only be too small. If it is damaged, the second examination finds that again.
      const std::vector<Angle> upright = whole_.make_angles();
      Examination whole = examine({&entry, 1}, settings(whole_, upright));
      if (whole.sources.empty() || !too_small(whole)) whole.sources.clear();
      if (!whole.sources.empty()) found = std::move(whole);
    }
    for (const std::string& problem : found.problems) left_out(file.name, problem);
    if (found.sources.empty()) return;
    const ImageFile image = ImageFile::from_path(file.path, decoder_);
    for (const ExaminedSource& source : found.sources)
      visit(picture_of(image, source, cut ? recipe_ : whole_));
  }

 private:
  // Refers to its arguments.
  ExamineSettings settings(const Recipe& recipe, const std::vector<Angle>& angles) const {
    return {.recipe = recipe, .angles = angles, .storage = Storage::in_place, .decoder = decoder_};
  }

  // False for an image that is large enough but has no fragment with enough content.
  bool too_small(const Examination& whole) const {
    for (const ExaminedSource& source : whole.sources) {
      if (Tiling(source.row.width, source.row.height, angles_, recipe_.tiling()).tiles() > 0)
        return false;
    }
    return true;
  }

  static Picture picture_of(const ImageFile& image, const ExaminedSource& source,
                            const Recipe& recipe) {
    const Source& row = source.row;
    const std::vector<Angle> angles = recipe.make_angles();
    Picture picture{.name = row.name,
                    .pixels = nullptr,
                    .angles = angles,
                    .tiling = Tiling(row.width, row.height, angles, recipe.tiling()),
                    .stride = recipe.tiling().stride,
                    .tiles = {}};
    for (std::uint64_t number = 0; number < picture.tiling.tiles(); ++number) {
      if (source.kept.empty() || source.kept.front().bits[number]) picture.tiles.push_back(number);
    }
    const SourcePixels pixels(image, row, recipe);
    picture.footprint = pixels.footprint();
    auto decoded = std::make_shared<DecodedSource>();
    if (pixels.by_region()) {
      decoded->by_region = pixels;
    } else {
      decoded->whole = pixels.whole();
    }
    picture.pixels = std::move(decoded);
    return picture;
  }

  std::vector<NamedPath> files_;
  Recipe recipe_;
  Recipe whole_;  // for images smaller than a fragment
  std::vector<Angle> angles_;
  Decoder decoder_;
};

// The sources of a dataset, cut as recorded there.
class DatasetPictures : public PictureSource {
 public:
  DatasetPictures(const std::string& place, const PictureRules& rules)
      : folder_(place), prefix_(rules.whole_paths ? place : "") {
    const Catalog& catalog = folder_.catalog();
    for (std::uint32_t i = 0; i < catalog.sources().size(); ++i) {
      if (rules.split.empty() || catalog.sources().split(i) == rules.split) sources_.push_back(i);
    }
    if (sources_.empty()) {
      throw Error(Errc::usage, place + " has no split \"" + rules.split + "\"; its splits are " +
                                   join(catalog.splits(), ", "));
    }
    for (const std::int32_t degrees : parse_angles(rules.angles))
      angles_.push_back(angle_of(degrees));
  }

  std::size_t size() const override { return sources_.size(); }

  void read(std::size_t i, const Visit& visit, const LeftOut& left_out) const override {
    const Catalog& catalog = folder_.catalog();
    const std::uint32_t source = sources_[i];
    Picture picture{.name = prefix_ / catalog.sources()[source].name,
                    .pixels = nullptr,
                    .angles = catalog.angles(),
                    .tiling = catalog.tiling(source),
                    .stride = catalog.recipe().tiling().stride,
                    .tiles = tiles_of(source)};
    if (picture.tiles.empty())
      return left_out(picture.name, "all its fragments at these angles are excluded");
    try {
      picture.pixels = read_source(folder_, source);
      if (!catalog.stripped()) picture.footprint = folder_.open_source(source).footprint();
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      return left_out(picture.name, error.what());
    }
    visit(picture);
  }

 private:
  std::uint32_t angle_of(std::int32_t millidegrees) const {
    const auto& angles = folder_.catalog().angles();
    for (std::uint32_t i = 0; i < angles.size(); ++i) {
      if (angles[i].millidegrees == millidegrees) return i;
    }
    throw Error(Errc::usage, format_degrees(millidegrees) +
                                 " degrees is not one of the dataset's angles, " +
                                 folder_.catalog().recipe().angles);
  }

  // If classes vary within sources, fragments without a class are included, too.
  std::vector<std::uint64_t> tiles_of(std::uint32_t source) const {
    const Catalog& catalog = folder_.catalog();
    const Tiling& tiling = catalog.tiling(source);
    const bool all = catalog.recipe().labels.within_sources();
    std::vector<std::uint64_t> tiles;
    for (const std::uint32_t angle : angles_) {
      const std::uint64_t first = tiling.number_of({angle, 0, 0});
      for (std::uint64_t k = 0; k < tiling.grids()[angle].tiles(); ++k) {
        const FragmentId id = catalog.sources().first_fragment(source) + first + k;
        if (all || catalog.class_of(id)) tiles.push_back(first + k);
      }
    }
    std::sort(tiles.begin(), tiles.end());
    return tiles;
  }

  const DatasetFolder folder_;
  const fs::path prefix_;  // of names
  std::vector<std::uint32_t> sources_;
  std::vector<std::uint32_t> angles_;  // indices into the dataset's angles
};

// An earlier prediction may have left them among the images.
bool is_map(const std::string& name) {
  constexpr std::array kEndings{".map.png", ".evidence.png", ".map.ome.tif", ".evidence.ome.tif"};
  return std::ranges::any_of(kEndings, [&](const char* ending) { return name.ends_with(ending); });
}

std::vector<NamedPath> images_in(const fs::path& folder, bool whole_paths) {
  std::vector<NamedPath> files;
  for (const std::string& name : walk_folder(folder).files) {
    if (is_map(name) || kind_of_file(folder, name).is != FileKind::image) continue;
    files.push_back({whole_paths ? (folder / name).string() : name, folder / name});
  }
  if (files.empty())
    throw Error(Errc::not_found, folder.string() + ": this folder contains no image");
  return files;
}

}  // namespace

std::unique_ptr<PictureSource> open_pictures(const std::string& place, const PictureRules& rules) {
  if (!fs::exists(place))
    throw Error(Errc::not_found, place + ": this image, folder or dataset does not exist");
  if (fs::exists(fs::path(place) / kDatasetFile))
    return std::make_unique<DatasetPictures>(place, rules);
  if (!rules.split.empty())
    throw Error(Errc::usage, place + " is not a dataset and has no splits; leave out --split");
  if (!fs::is_directory(place))
    return std::make_unique<FilePictures>(std::vector<NamedPath>{{place, place}}, rules);
  return std::make_unique<FilePictures>(images_in(place, rules.whole_paths), rules);
}

TileFrame own_part(const Picture& picture, const TileAddress& tile) {
  const AngleGrid& grid = picture.tiling.grids()[tile.angle];
  TileFrame frame = grid.frame(tile.row, tile.column);
  const bool upright = picture.angles[tile.angle].millidegrees == 0;
  // `edge` is the image's, from -edge/2 to edge/2.
  const auto cut = [&](std::int64_t& from, std::int64_t& length, std::int64_t edge, bool first,
                       bool last) {
    const std::int64_t overlap = std::max<std::int64_t>(0, length - picture.stride);
    std::int64_t begin = from + overlap / 2 * kSubpixel;
    std::int64_t end = from + (length - overlap + overlap / 2) * kSubpixel;
    if (first) begin = upright ? -edge * kSubpixel / 2 : from;
    if (last) end = upright ? edge * kSubpixel / 2 : from + length * kSubpixel;
    from = begin;
    length = (end - begin) / kSubpixel;
  };
  cut(frame.x, frame.width, picture.tiling.width(), tile.column == 0,
      tile.column + 1 == grid.columns(tile.row));
  cut(frame.y, frame.height, picture.tiling.height(), tile.row == 0, tile.row + 1 == grid.rows());
  return frame;
}

}  // namespace frag::trainer
