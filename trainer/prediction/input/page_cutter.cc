// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/page_cutter.h"

#include <cmath>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/features/feature_store.h"
#include "libfrag/dataset/withdrawn.h"
#include "libfrag/image/channel_names.h"
#include "libfrag/image/data_bar.h"
#include "libfrag/image/decoder_traits.h"
#include "libfrag/ingest/read/examine.h"
#include "libfrag/ingest/read/prepared_file.h"
#include "trainer/data/dyes.h"
#include "trainer/data/input_match.h"

namespace frag::trainer {
namespace {

// Beyond it, the stated pixel size is probably wrong, and the image would fill the memory.
constexpr double kMostEnlargement = 8;

// A file that was joined from channels has lost their values, so those are read from the originals.
FileLevels levels_of(const ImageFile& file, const LabelledFile& entry, const Source& row,
                     bool pages_are_channels) {
  const PageLevel level = file.info(row.page, {0}).levels[row.level];
  std::vector<FileLevels::Page> pages;
  for (const std::filesystem::path& path : entry.channel_files) {
    LabelledFile own;
    own.path = path;
    pages.push_back({ImageFile::from_path(prepare_file(own, {}, kNewestDecoder).path), row.page});
  }
  for (std::uint32_t page = 0; pages_are_channels && page < file.pages(); ++page)
    pages.push_back({file, page});
  if (pages.empty()) pages.push_back({file, row.page});
  return {std::move(pages),
          names_of_channels(file, row.page),
          {static_cast<int>(row.level), row.box.value_or(Box{0, 0, level.width, level.height}),
           row.width, row.height}};
}

class PageCutter {
 public:
  PageCutter(const ImageFile& file, LabelledFile entry, std::uint32_t page,
             const PictureRules& rules)
      : file_(file), entry_(std::move(entry)), page_(page), rules_(rules) {
    if (rules.pixel_size > 0) entry_.micrometres_per_pixel = rules.pixel_size;
  }

  // Channels go by their names, if both the card and the file have them.
  Picture run(Recipe recipe) const {
    const std::vector<std::string>& dyes = rules_.trained.dyes;
    if (dyes.empty() || rules_.as_cut || !recipe.channel_files.empty()) return at_size(recipe);
    const std::string names = join(dyes, ", ");
    const PickedChannels named = channels_named(file_, page_, dyes);
    if (named == recipe.picked) return at_size(recipe);
    if (!named.empty()) {
      recipe.picked = named;
      return remarked(at_size(recipe),
                      names + " are taken from the channels " + channels_text(recipe));
    }
    const std::vector<std::string> own = dyes_of(file_, page_, recipe.picked);
    const std::string given = own.empty() ? "have no names" : "are " + join(own, ", ");
    return remarked(
        at_size(recipe),
        "the channels " + given + ", but were " + names + " in training; they are taken by number",
        !own.empty());
  }

 private:
  Picture at_size(Recipe recipe) const {
    if (recipe.fit != Fit::whole) recipe.angles = rules_.angles;
    const double size = pixel_size(recipe);
    if (recipe.micrometres_per_pixel > 0 && size <= 0) {
      throw Error(Errc::bad_input,
                  Notice("no_pixel_size", "the file states no pixel size, which the network needs",
                         {"give it in micrometres with {}", {{"pixel-size"}}}));
    }
    const auto misfit = [&](double micrometres) -> std::string {
      for (const Difference& one :
           compare_input(rules_.trained, facts_of_image(recipe, micrometres)))
        if (one.aspect == Aspect::pixel_size) return one.text;
      return "";
    };
    const bool scaled = recipe.micrometres_per_pixel > 0;
    if (const std::string text = scaled ? misfit(recipe.micrometres_per_pixel) : ""; !text.empty())
      return remarked(cut(recipe), text, true);
    const std::string difference = misfit(size);
    if (difference.empty()) return cut(recipe);
    if (size <= 0)
      return remarked(cut(recipe),
                      {"no_pixel_size", difference, {"if it differs, give {}", {{"pixel-size"}}}});
    const std::string adapted = difference + ", so the image is scaled";
    if (scaled) return remarked(cut(recipe), adapted);
    Notice why = "as it is";
    if (!rules_.as_cut) {
      if (auto picture = cut_scaled(recipe, size, why))
        return warn_of_median(remarked(std::move(*picture), adapted), size);
    }
    return remarked(cut(recipe), why.after(difference + "; the image is classified "), true);
  }

  static Picture remarked(Picture picture, Notice notice, bool warns = false) {
    picture.remarks.push_back({std::move(notice), warns});
    return picture;
  }

  Picture warn_of_median(Picture picture, double size) const {
    const PixelSizes& sizes = *rules_.trained.pixel_sizes;
    const double target = rules_.trained.scaled(size);
    if (target == std::clamp(size, sizes.least, sizes.most)) return picture;
    return remarked(std::move(picture),
                    "these older weights scale to their median pixel size, " +
                        pixel_size_text(target) + "; train again to use the nearest one",
                    true);
  }

  // At the recipe's level; 0 if it is unknown.
  double pixel_size(const Recipe& recipe) const {
    Recipe unscaled = recipe;
    unscaled.micrometres_per_pixel = 0;
    unscaled.resize.reset();
    return laid_out(unscaled).micrometres_per_pixel;
  }

  Source laid_out(const Recipe& recipe) const {
    Source row;
    row.page = page_;
    row.level = static_cast<std::uint32_t>(recipe.level);
    row.box = entry_.box;
    const bool overrules = rules_.pixel_size > 0 || traits_of(file_.decoder()).stated_scale_wins;
    lay_out_source(file_, recipe, row, {entry_.micrometres_per_pixel, overrules});
    return row;
  }

  // nullopt, with the reason in `why`, if the image cannot be scaled.
  std::optional<Picture> cut_scaled(Recipe recipe, double size, Notice& why) const {
    recipe.micrometres_per_pixel = rules_.trained.scaled(size);
    why = {"other_scale", "as it is, because that is too far"};
    if (rules_.pixel_size <= 0) why.remedy = {"if the file is wrong, give {}", {{"pixel-size"}}};
    if (size > kMostEnlargement * recipe.micrometres_per_pixel) return std::nullopt;
    try {
      return cut(recipe);
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      why = error.notice().after("as it is, because scaling fails: ");
      return std::nullopt;
    }
  }

  Picture cut(Recipe recipe) const {
    const Source row = laid_out(recipe);
    if (Tiling(row.width, row.height, recipe.make_angles(), recipe.tiling()).tiles() > 0)
      return picture_of(recipe);
    const std::string tile = std::to_string(recipe.tile);
    recipe.fit = Fit::whole;
    recipe.angles = "0";
    recipe.min_detail = recipe.min_foreground = 0;
    if (rules_.for_views) return picture_of(recipe);
    return remarked(
        picture_of(recipe),
        "the image is smaller than a tile of " + tile +
            " px, so it is resized as a whole, to another magnification than in training",
        true);
  }

  // Examines the page as `frag cut` does, so contrast, scale and exclusions match. A slide that
  // needs none of that is not read. `whole` gets the pixels, unless they are read by region.
  ExaminedSource examined(const Recipe& recipe, const std::vector<Angle>& angles,
                          std::int64_t whole_bytes, Image& whole) const {
    ExaminedSource source;
    source.row = laid_out(recipe);
    source.row.name = source_name(entry_, file_, page_);
    const bool by_region = SourcePixels(file_, source.row, recipe, whole_bytes).by_region();
    if (by_region && recipe.contrast == Contrast::none && !recipe.leaves_out()) return source;
    std::function<void(const Source&, const Image&)> keep;
    if (!by_region) keep = [&whole](const Source&, const Image& pixels) { whole = pixels.clone(); };
    return examine_page(file_, entry_, page_,
                        {.recipe = recipe,
                         .angles = angles,
                         .storage = Storage::in_place,
                         .whole_bytes = whole_bytes,
                         .decoder = file_.decoder(),
                         .entry_overrules = rules_.pixel_size > 0,
                         .show = keep});
  }

  // From the smallest level that still fills a map; absent if that is the source's own.
  std::optional<SourcePixels> coarse_pixels(Source row, const Recipe& recipe) const {
    constexpr std::int64_t kLeastCoarseEdge = 2048;
    const std::vector<PageLevel> levels = file_.info(page_, row.picked).levels;
    const PageLevel own = levels[row.level];
    const Box box = row.box.value_or(Box{0, 0, own.width, own.height});
    std::optional<SourcePixels> coarse;
    while (++row.level < levels.size()) {
      const PageLevel& level = levels[row.level];
      row.width = box.width * level.width / own.width;
      row.height = box.height * level.height / own.height;
      if (std::max(row.width, row.height) < kLeastCoarseEdge || std::min(row.width, row.height) < 1)
        break;
      row.box = Box{box.x * level.width / own.width, box.y * level.height / own.height, row.width,
                    row.height};
      coarse.emplace(file_, row, recipe, 0);
    }
    return coarse;
  }

  Picture picture_of(const Recipe& recipe) const {
    const std::vector<Angle> angles = recipe.make_angles();
    const bool needs_all = recipe.resize || !traits_of(file_.decoder()).scales_by_region ||
                           recipe.contrast == Contrast::equalise ||
                           recipe.contrast == Contrast::clahe;
    const std::int64_t whole_bytes = needs_all ? SourcePixels::kWholeBytes : rules_.whole_bytes;
    Image whole;
    const ExaminedSource source = examined(recipe, angles, whole_bytes, whole);
    const Source& row = source.row;
    Picture picture{.name = row.name,
                    .pixels = nullptr,
                    .angles = angles,
                    .tiling = Tiling(row.width, row.height, angles, recipe.tiling()),
                    .tiles = {}};
    for (std::uint64_t number = 0; number < picture.tiling.tiles(); ++number) {
      if (source.kept.empty() || source.kept.front().bits[number]) picture.tiles.push_back(number);
    }
    const PageInfo page = file_.info(page_, row.picked);
    if (file_.is_misread(page)) {
      picture.remarks.push_back(
          {"the file is read wrongly (inverted, shifted or filled with black), as the release that "
           "made this model read it; save it as PNG, or train again into a new folder",
           true});
    } else if (page.unlike_imagej != nullptr && (page.is_turned || !rules_.measures)) {
      picture.remarks.push_back({page.unlike_imagej});
    }
    if (may_keep_data_bar(page, entry_, recipe)) {
      const std::string kept = crop_text(recipe.crop);  // a new crop replaces all margins
      picture.remarks.push_back(
          {{"data_bar",
            "a Zeiss or Hitachi SEM does not state the height of its data bar, so a bar may count "
            "as a part of the specimen",
            {"if you see one, give {}",
             {{"crop", kept + (kept.empty() ? "" : ",") + "bottom=ROWS"}}}}});
    }
    if (const std::optional<Recipe>& trained = rules_.trained.recipe;
        trained && !rules_.as_cut && !recipe.range.empty() && recipe.range != trained->range &&
        page.bits == 8)
      picture.remarks.push_back({"the file has 8 bits, so the range does not apply to it", true});
    const SourcePixels pixels(file_, row, recipe, whole_bytes);
    picture.footprint = pixels.footprint();
    if (!row.pixels.empty()) {
      picture.pixels_key = pixels_key(row);
      picture.marks = marks_of(row);
      picture.digest = row.pixels;
    }
    picture.is_cropped = row.box.has_value();
    picture.path = entry_.path;
    picture.levels = std::bind_front(levels_of, file_, entry_, row, rules_.pages_are_channels);
    picture.draw = [=, file = file_, entry = entry_](Annotations outlines, const LabelRule& rule,
                                                     std::vector<ObjectMap>* covered) {
      Recipe labelled = recipe;
      labelled.labels = rule;
      return draw_source_labels(std::move(outlines), entry, file, labelled, row, true, covered);
    };
    auto decoded = std::make_shared<DecodedSource>();
    if (pixels.by_region()) {
      decoded->by_region = pixels;
      picture.coarse = coarse_pixels(row, recipe);
    } else {
      decoded->whole = std::move(whole);
    }
    picture.pixels = std::move(decoded);
    return picture;
  }

  const ImageFile& file_;
  LabelledFile entry_;
  const std::uint32_t page_;
  const PictureRules& rules_;
};

// In rows of the file; 0 if it has none, or if something else says where the image ends.
std::int64_t unstated_data_bar(const Picture& picture, const Recipe& recipe, const PageInfo& page) {
  if (!picture.pixels->whole || page.data_bar > 0 || recipe.crop.bottom > 0 || recipe.level > 0)
    return 0;
  const std::int64_t rows = rows_of_data_bar(*picture.pixels->whole);
  const double height = picture.footprint.value().pixel_height;
  if (rows == 0 || height == 1) return rows;
  return std::llround(std::ceil(static_cast<double>(rows + 1) * height));  // scaling blurs a row
}

}  // namespace

InputFacts facts_of_image(const Recipe& recipe, double pixel_size) {
  return {.tile = recipe.fit == Fit::whole ? 0 : recipe.tile,
          .recipe = recipe,
          .pixel_sizes = pixel_sizes_of({pixel_size})};
}

Picture cut_page(const ImageFile& file, LabelledFile entry, std::uint32_t page, Recipe recipe,
                 const PictureRules& rules) {
  constexpr double kSameSize = 0.01;
  const PageInfo info = file.info(page, recipe.picked);
  const double stated =
      entry.micrometres_per_pixel > 0 ? entry.micrometres_per_pixel : info.micrometres_per_pixel;
  if (stated <= 0 && !info.has_oblong_pixels)
    entry.micrometres_per_pixel = rules.default_pixel_size;
  const bool has_size = stated > 0 || rules.pixel_size > 0;
  const Notice oblong("oblong_pixels",
                      std::string("the file states pixels that are not square, ") +
                          (has_size ? "but they are measured as squares"
                                    : "so it has no lengths and no areas in \u00b5m\u00b2"),
                      {"resample the image to square pixels, as with Image > Scale in ImageJ"});
  if (info.has_oblong_pixels && !has_size && recipe.micrometres_per_pixel > 0)
    throw Error(Errc::bad_input, oblong);
  const bool is_rescaled = rules.deep_white != nullptr && *rules.deep_white > 0 &&
                           info.bits == 16 && file.unbounded(page) == nullptr;
  if (is_rescaled) recipe.range = {{0, *rules.deep_white}};
  // A given mask has seen the whole image, so only a microscope's word overrules it.
  const bool seeks_bar = rules.measures && !entry.box && (rules.masks.empty() || info.data_bar < 0);
  const PageCutter cutter(file, entry, page, rules);
  Picture picture = cutter.run(recipe);
  if (const auto rows = seeks_bar ? unstated_data_bar(picture, recipe, info) : 0) {
    recipe.crop.bottom = rows;
    picture = cutter.run(recipe);
    picture.remarks.push_back({"its data bar of " + std::to_string(rows) + " rows is left out"});
  }
  if (is_rescaled) {
    picture.remarks.push_back({{"rescaled_bits",
                                "the model has learned from 8 bits, so the level " +
                                    std::to_string(*rules.deep_white) + " is taken for white",
                                {"if the camera has another range, give {}", {{"range"}}}}});
  }
  if (info.has_oblong_pixels) {
    std::erase_if(picture.remarks,
                  [](const PictureRemark& one) { return one.notice.kind == "no_pixel_size"; });
    picture.remarks.push_back({oblong, true});
    picture.has_oblong_pixels = true;
  }
  picture.page = page;
  picture.all_pages = file.pages();
  if (rules.pixel_size > 0 && stated > 0 && std::abs(rules.pixel_size / stated - 1) > kSameSize) {
    picture.remarks.push_back(
        {{"overruled_pixel_size",
          "the file states pixels of " + pixel_size_text(stated) + ", but is measured with " +
              pixel_size_text(rules.pixel_size),
          {"for a size that applies only to files without one, give {} instead",
           {{"default-pixel-size"}}},
          {{"stated", stated}, {"used", rules.pixel_size}}},
         true});
  }
  return picture;
}

}  // namespace frag::trainer
