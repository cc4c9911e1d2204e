// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/dataset_pictures.h"

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/features/feature_store.h"
#include "libfrag/dataset/withdrawn.h"
#include "trainer/data/dyes.h"
#include "trainer/prediction/input/page_cutter.h"

namespace frag::trainer {
namespace {

// The network's recipe, except for what a dataset says about its own images.
Recipe recipe_for(const Recipe& own, bool stripped, const PictureRules& rules) {
  Recipe trained = rules.recipe;
  if (trained.micrometres_per_pixel <= 0 && !trained.resize) {
    const auto& sizes = rules.trained.pixel_sizes;
    const bool misfits =
        differs_in(compare_input(rules.trained, facts_of_image(trained, own.micrometres_per_pixel)),
                   Aspect::pixel_size);
    trained.micrometres_per_pixel = own.micrometres_per_pixel > 0 && sizes && misfits
                                        ? rules.trained.scaled(own.micrometres_per_pixel)
                                        : own.micrometres_per_pixel;
  }
  trained.angles = own.angles;
  trained.page = own.page;
  trained.level = own.level;
  if (own.crop != Crop()) trained.crop = own.crop;
  trained.channel_files = own.channel_files;
  const bool may_pick = !stripped && own.channel_files.empty();
  if (!own.picked.empty() || (!trained.picked.empty() && !may_pick)) {
    trained.picked = own.picked;
    trained.channels = own.channels;
  }
  return trained;
}

// The keys in which two recipes differ, with the values of the second: "tile 64, stride 32".
std::string changed_keys(const Recipe& from, const Recipe& to) {
  const Json before = fragment_recipe_json(from), after = fragment_recipe_json(to);
  std::vector<std::string> keys;
  for (const auto& item : after.items()) {
    if (before.value(item.key(), Json()) != item.value())
      keys.push_back(item.key() + " " + item.value().dump());
  }
  return join(keys, ", ");
}

Box box_at_level_0(const Source& row, const PageInfo& page) {
  const PageLevel& level = page.levels[row.level];
  const Box box = row.box.value_or(Box{0, 0, level.width, level.height});
  const std::int64_t x = box.x * page.width / level.width, y = box.y * page.height / level.height;
  return {x, y, (box.x + box.width) * page.width / level.width - x,
          (box.y + box.height) * page.height / level.height - y};
}

// Whether its box may leave out only a data bar. One from the labels ends its name, unless the
// dataset is anonymous: see source_name().
bool lacks_only_data_bar(const Source& row, const PageInfo& page) {
  const std::string last = row.name.substr(row.name.rfind('#') + 1);
  const bool is_named = std::ranges::count(last, ',') == 3 &&
                        last.find_first_not_of("0123456789,") == std::string::npos;
  return !is_named && row.box && page.data_bar != 0 && row.box->x == 0 && row.box->y == 0 &&
         row.box->width == page.levels[row.level].width;
}

// A stripped file no longer tells its picked channels apart.
bool is_fixed(const Catalog& catalog) {
  return catalog.stripped() && catalog.recipe().picked.size() > 1;
}

class DatasetPictures : public PictureSource {
 public:
  DatasetPictures(std::shared_ptr<const SourceStore> store, const std::string& place,
                  PictureRules rules)
      : store_(std::move(store)),
        catalog_(store_->catalog()),
        prefix_(rules.whole_paths ? place : ""),
        rules_(std::move(rules)) {
    for (std::uint32_t i = 0; i < catalog_.sources().size(); ++i) {
      if (rules_.split.empty() || catalog_.sources().split(i) == rules_.split)
        sources_.push_back(i);
    }
    if (!rules_.sources.empty()) sources_ = rules_.sources;
    if (sources_.empty()) {
      throw Error(Errc::usage, place + " has no split \"" + rules_.split + "\"; its splits are " +
                                   join(catalog_.splits(), ", "));
    }
    const bool any_angle = rules_.for_views || !rules_.sources.empty();
    if (any_angle && std::ranges::count(catalog_.angles(), 0, &Angle::millidegrees) == 0)
      rules_.angles = format_degrees(catalog_.angles().front().millidegrees);
    for (const std::int32_t degrees : parse_angles(rules_.angles))
      angles_.push_back(angle_of(degrees));
    choose_recipe();
  }

  std::size_t size() const override { return sources_.size(); }
  PictureOrigin origin(std::size_t i) const override {
    const Source row = catalog_.sources()[sources_[i]];
    return {prefix_ / row.name, {}, catalog_.id(), marks_of(row), row.file.bytes};
  }

  void read(std::size_t i, const Visit& visit, const LeftOut& left_out) const override {
    const std::string name = prefix_ / catalog_.sources().name(sources_[i]);
    std::optional<Picture> picture;
    try {
      picture = picture_of(sources_[i]);
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      return left_out(name, error.notice());
    }
    picture->name = name;
    picture->source = sources_[i];
    picture->group = catalog_.sources().group(sources_[i]);
    if (catalog_.stripped()) picture->footprint.reset();
    picture->remarks.insert(picture->remarks.end(), remarks_.begin(), remarks_.end());
    visit(*picture);
  }

 private:
  void choose_recipe() {
    const Recipe own = recipe_of_fragments(catalog_.recipe());
    rules_.as_cut = rules_.as_cut || is_fixed(catalog_) || !rules_.trained.recipe;
    recipe_ = rules_.as_cut ? own : recipe_for(own, catalog_.stripped(), rules_);
    const std::string keys = changed_keys(own, recipe_);
    adds_crop_ = recipe_.crop != own.crop;
    if (rules_.for_views && adds_crop_) {
      remarks_.push_back(
          {"the source is cropped as in training (" + crop_text(recipe_.crop) + ")"});
    } else if (!keys.empty() && !rules_.for_views) {
      remarks_.push_back({"the source is cut as in training (" + keys +
                          "); <as_cut> keeps the fragments of its dataset"_spelled});
    }
    // The table does not tell a fragment without a class from one that is background.
    const bool unclear = catalog_.recipe().labels.within_sources() && own.leaves_out();
    cuts_again_ = !is_fixed(catalog_) && (!keys.empty() || unclear || rules_.pixel_size > 0 ||
                                          rules_.default_pixel_size > 0);
  }

  Picture picture_of(std::uint32_t source) const {
    const Source row = catalog_.sources()[source];
    const SourcePixels pixels = store_->open_source(source);
    const Footprint& footprint = pixels.footprint();
    InputFacts facts = facts_of_image(recipe_, footprint.micrometres_per_pixel);
    const std::vector<std::string>& dyes = rules_.trained.dyes;
    if (!dyes.empty() && !catalog_.stripped() && recipe_.channel_files.empty())
      facts.dyes = dyes_of(pixels.file(), row.page, recipe_.picked);
    if (catalog_.stripped() && !recipe_.range.empty() && catalog_.recipe().range.empty() &&
        pixels.file().info(row.page, row.picked).bits == 8) {
      throw Error(Errc::bad_input,
                  "<strip> has kept 8 bits, but the model needs 16 for its range; give the images, "
                  "or cut them with <range> "_spelled +
                      range_text(recipe_.range));
    }
    const std::vector<Difference> differences = compare_input(rules_.trained, facts);
    const bool other_dyes = !facts.dyes.empty() && facts.dyes != dyes;
    const bool again = cuts_again_ || (!rules_.as_cut &&
                                       (other_dyes || differs_in(differences, Aspect::pixel_size)));
    Picture picture = again ? cut_again(row, pixels) : as_cut(source, footprint);
    picture.marks = marks_of(row);
    picture.is_cropped = picture.is_cropped || row.box.has_value();
    if (row.page > 0) picture.slice.reset();
    for (const Difference& difference : differences) {
      if (rules_.for_views && difference.aspect == Aspect::tile) continue;
      if (!rules_.as_cut && other_dyes && difference.aspect == Aspect::channels) continue;
      if (!again || difference.aspect != Aspect::pixel_size)
        picture.remarks.push_back({difference.text, difference.severe});
    }
    return picture;
  }

  Picture cut_again(const Source& row, const SourcePixels& pixels) const {
    Recipe recipe = recipe_;
    if (!adds_crop_) recipe.crop = {};  // the box is already cropped
    recipe.level = row.level;
    if (!row.picked.empty() || catalog_.stripped()) recipe.picked = row.picked;
    LabelledFile entry;
    entry.box = row.box;
    if (row.level > catalog_.recipe().level) {  // chosen for its pixel size; another may suit now
      recipe.level = 0;
      entry.box = box_at_level_0(row, pixels.file().info(row.page, row.picked));
    }
    // The crop must not leave it out again.
    if (adds_crop_ && lacks_only_data_bar(row, pixels.file().info(row.page, row.picked)))
      entry.box.reset();
    const Footprint& footprint = pixels.footprint();
    entry.micrometres_per_pixel = footprint.micrometres_per_pixel / footprint.pixel_width;
    return cut_page(pixels.file(), std::move(entry), row.page, std::move(recipe), rules_);
  }

  Picture as_cut(std::uint32_t source, const Footprint& footprint) const {
    std::vector<std::uint64_t> tiles = tiles_of(source);
    if (tiles.empty())
      throw Error(Errc::bad_input, "all its fragments at these angles are excluded");
    return {.name = {},
            .pixels = read_source(*store_, source),
            .angles = catalog_.angles(),
            .tiling = catalog_.tiling(source),
            .tiles = std::move(tiles),
            .footprint = footprint,
            .pixels_key = pixels_key(catalog_.sources()[source])};
  }

  std::uint32_t angle_of(std::int32_t millidegrees) const {
    const auto& angles = catalog_.angles();
    for (std::uint32_t i = 0; i < angles.size(); ++i) {
      if (angles[i].millidegrees == millidegrees) return i;
    }
    throw Error(Errc::usage, format_degrees(millidegrees) +
                                 " degrees is not one of the dataset's angles, " +
                                 catalog_.recipe().angles);
  }

  // If classes vary within sources, fragments without a class are included, too.
  std::vector<std::uint64_t> tiles_of(std::uint32_t source) const {
    const Tiling& tiling = catalog_.tiling(source);
    const bool all = catalog_.recipe().labels.within_sources();
    std::vector<std::uint64_t> tiles;
    for (const std::uint32_t angle : angles_) {
      const std::uint64_t first = tiling.number_of({angle, 0, 0});
      for (std::uint64_t k = 0; k < tiling.grids()[angle].tiles(); ++k) {
        const FragmentId id = catalog_.sources().first_fragment(source) + first + k;
        if (all || catalog_.class_of(id)) tiles.push_back(first + k);
      }
    }
    std::sort(tiles.begin(), tiles.end());
    return tiles;
  }

  const std::shared_ptr<const SourceStore> store_;
  const Catalog& catalog_;
  const std::filesystem::path prefix_;  // of names
  PictureRules rules_;
  std::vector<std::uint32_t> sources_;
  std::vector<std::uint32_t> angles_;  // indices into the dataset's angles
  Recipe recipe_;
  bool adds_crop_ = false;              // that of training, to a dataset without one
  bool cuts_again_ = false;             // all sources, from their files
  std::vector<PictureRemark> remarks_;  // of all sources
};

}  // namespace

std::unique_ptr<PictureSource> open_dataset_pictures(std::shared_ptr<const SourceStore> store,
                                                     const std::string& place,
                                                     const PictureRules& rules) {
  return std::make_unique<DatasetPictures>(std::move(store), place, rules);
}

bool is_cut_again(const Catalog& catalog, const InputFacts& trained, const InputFacts& given,
                  const std::vector<Difference>& differences) {
  const Recipe own = recipe_of_fragments(catalog.recipe());
  const bool lacks_size = trained.recipe.value().micrometres_per_pixel > 0 && !given.pixel_sizes;
  if (is_fixed(catalog) || lacks_size) return false;
  const Recipe next =
      recipe_for(own, catalog.stripped(), {.recipe = trained.recipe.value(), .trained = trained});
  return differs_in(differences, Aspect::tile) || next.crop != own.crop ||
         next.contrast != own.contrast || next.picked != own.picked || next.resize != own.resize ||
         next.range != own.range || next.dyes != own.dyes || next.field != own.field ||
         next.min_detail != own.min_detail || next.min_foreground != own.min_foreground ||
         (given.pixel_sizes && differs_in(differences, Aspect::pixel_size)) ||
         (!given.dyes.empty() && given.dyes != trained.dyes);
}

}  // namespace frag::trainer
