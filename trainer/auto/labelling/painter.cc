// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/labelling/painter.h"

#include <algorithm>
#include <set>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/scattered.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/objects/watershed.h"
#include "trainer/auto/pixels/pixel_card.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/model/pixels/pixel_mapping.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kKeptCells = 800'000, kPreviewSlice = 2048;
constexpr std::uint64_t kPixelsOfValue = 3000;  // that a head learns from, per image
constexpr double kEffortOfPreview = 0.5;        // a person waits for it

PixelClassifier features_for_painting(Unlabelled& images, const LabellingRequest& request) {
  if (!images.encoder && !request.from_scratch)
    tell_note("it uses filters alone; " + images.problem);
  const LabelledImages all(images.data, sources_in(images.catalog(), ""));
  PixelClassifier made =
      unfitted_classifier({all, images.encoder.get(),
                           request.encoder.precision == Precision::automatic, 0, request.seed},
                          {"one", "other"});
  images.encoder.reset();
  if (!made.encoder) return made;
  std::map<std::uint32_t, std::vector<Box>> boxes;
  const SourceTable& table = images.catalog().sources();
  for (const std::uint32_t source : all.sources())
    boxes[source] = {{0, 0, table.width(source), table.height(source)}};
  std::vector scales{patch_scale(*made.encoder, 1)};
  fit_patch_components(scales, *made.encoder, all, boxes);
  made.patches = std::move(scales.front());
  return made;
}

void keep_outlines(const PaintedObjects& wanted, Preview& preview) {
  const Box all{0, 0, preview.values.width(), preview.values.height()};
  LabelImage map(all.width, all.height);
  for (std::int64_t y = 0; y < all.height; ++y) map.add_row(y, preview.values.row(y));
  Separation how{.least_area = wanted.least_area};
  std::fill_n(how.classes.begin(), kUnlabelled, true);
  how.classes[wanted.background] = false;
  const ObjectMap found = separate_objects(map, how).objects;
  for (const MapObject& one : found.objects()) preview.areas.push_back(one.area);
  preview.values =
      found.outlines_in(all, [&](std::size_t i) { return found.objects()[i].class_number; });
  for (std::int64_t y = 0; y < all.height; ++y)
    std::replace(preview.values.row(y), preview.values.row(y) + all.width, kUnlabelled,
                 std::uint8_t{0});
}

}  // namespace

Painter::Painter(const LabellingRequest& request, std::string strokes,
                 std::optional<PaintedObjects> objects)
    : folder_(request.images),
      pattern_(std::move(strokes)),
      seed_(request.seed),
      objects_(objects),
      images_(request, Target::pixel),
      made_(features_for_painting(images_, request)) {}

std::size_t Painter::width() const {
  return made_.filters.features() + (made_.patches ? made_.patches->features() : 0);
}

std::uint32_t Painter::source_of(const std::string& name) const {
  const auto found = images_.sources_of_files.find(name);
  if (found == images_.sources_of_files.end())
    throw Error(Errc::not_found,
                name + " is no image in " + folder_.string() + " that can be read");
  if (found->second.size() > 1)
    throw Error(Errc::bad_input, Notice("several_pages", name + " has several pages",
                                        {"choose one with {}", {{"page"}}}));
  return found->second.front();
}

PaintBlocks Painter::blocks_of(std::uint32_t source) const {
  const SourcePixels stored = images_.data.folder->open_source(source);
  const Catalog& catalog = images_.catalog();
  return {stored, stored.file().info(catalog.sources()[source].page, catalog.recipe().picked),
          objects_.has_value()};
}

std::vector<float> Painter::compute_features(std::uint32_t source, const Box& cells,
                                             std::int64_t step) {
  if (!pixels_ || open_source_ != source) {
    pixels_.reset();
    pixels_ = read_source(*images_.data.folder, source);
    open_source_ = source;
  }
  const Box all = extent_of(*pixels_);
  const Box wanted{cells.x * step, cells.y * step, cells.width * step, cells.height * step};
  // Those of a slide's block lie in one tile; the tiles of any other are the whole image's.
  const LabelImage tiles(all.width, all.height);
  std::vector<Box> boxes;
  for (std::size_t tile = 0; tile < tiles.tiles(); ++tile) {
    const Box box = tiles.box_of(tile);
    if (box.x >= wanted.x && box.x < wanted.x + wanted.width && box.y >= wanted.y &&
        box.y < wanted.y + wanted.height)
      boxes.push_back(box);
  }
  std::vector<PatchMap> maps;
  if (made_.patches && made_.encoder)
    maps.emplace_back(*made_.patches, all).prepare(*made_.encoder, *pixels_, boxes);
  std::vector<float> features(static_cast<std::size_t>(cells.width * cells.height) * width());
  side_by_side(boxes.size(), [&](std::size_t i) {
    const Box& box = boxes[i];
    const std::vector<float> planes = pixel_features(made_.filters, maps, *pixels_, box);
    const auto area = static_cast<std::size_t>(box.width * box.height);
    for (std::int64_t cell = 0; cell < cells.width * cells.height; ++cell) {
      const std::int64_t x = wanted.x + cell % cells.width * step + step / 2 - box.x;
      const std::int64_t y = wanted.y + cell / cells.width * step + step / 2 - box.y;
      if (x < 0 || y < 0 || x >= box.width || y >= box.height) continue;
      float* to = &features[static_cast<std::size_t>(cell) * width()];
      for (auto at = static_cast<std::size_t>(y * box.width + x); at < planes.size(); at += area)
        *to++ = planes[at];
    }
  });
  return features;
}

const std::vector<float>& Painter::features_of(std::uint32_t source, const PaintBlocks& blocks,
                                               std::size_t block) {
  const auto found = std::ranges::find_if(
      features_, [&](const Features& one) { return one.source == source && one.block == block; });
  if (found != features_.end()) {
    features_.splice(features_.begin(), features_, found);
    return features_.front().numbers;
  }
  const Box cells = blocks.cells_of(block);
  auto kept = static_cast<std::size_t>(cells.width * cells.height);
  std::erase_if(features_, [&](const Features& one) {
    return (kept += one.numbers.size() / width()) > (objects_ ? 2 : 1) * kKeptCells;
  });
  features_.push_front({source, block, compute_features(source, cells, blocks.step())});
  return features_.front().numbers;
}

void Painter::read_strokes(const std::filesystem::path& mask, std::uint32_t source,
                           Strokes& strokes) {
  const PaintBlocks blocks = blocks_of(source);
  const ImageFile file = ImageFile::from_path(mask);
  const PageInfo info = file.info(0);
  if (info.channels != 1 || info.bits != 8 || !blocks.fits(info.width, info.height)) {
    throw Error(Errc::bad_input, mask.string() +
                                     " must be grey, with 8 bits and the size of its image, or a "
                                     "smaller one in the same proportion");
  }
  const Image pixels = file.read(0, {});
  for (std::size_t block = 0; block < blocks.size(); ++block) {
    const std::string values = blocks.values_in(pixels, blocks.cells_of(block));
    if (values.find_first_not_of('\0') == std::string::npos) {
      strokes.blocks.erase(block);
      continue;
    }
    Sample sample{xxh3_128_hex(values), {}};
    if (strokes.blocks[block].digest == sample.digest) continue;
    std::map<std::uint8_t, std::vector<std::size_t>> cells;
    for (std::size_t cell = 0; cell < values.size(); ++cell) {
      if (values[cell] != 0) cells[static_cast<std::uint8_t>(values[cell])].push_back(cell);
    }
    const std::span<const float> features = features_of(source, blocks, block);
    for (const auto& [value, own] : cells) {
      for (const std::uint64_t i : scattered(own.size(), kPixelsOfValue)) {
        std::ranges::copy(features.subspan(own[i] * width(), width()),
                          std::back_inserter(sample.rows[value]));
      }
    }
    strokes.blocks[block] = std::move(sample);
  }
}

void Painter::update_strokes() {
  for (const auto& [name, sources] : images_.sources_of_files) {
    const std::filesystem::path mask = (folder_ / sidecar_name(pattern_, name)).lexically_normal();
    if (!std::filesystem::exists(mask)) {
      if (strokes_.erase(name) > 0) taught_.reset();
      continue;
    }
    std::string digest = xxh3_128_hex(read_file(mask));
    if (strokes_[name].digest == digest) continue;
    taught_.reset();
    read_strokes(mask, source_of(name), strokes_[name]);
    strokes_[name].digest = std::move(digest);
  }
}

void Painter::add_to_sample(const Strokes& strokes, PixelSample& sample) const {
  std::map<std::uint8_t, std::vector<const float*>> rows;
  for (const auto& [block, own] : strokes.blocks) {
    for (const auto& [value, numbers] : own.rows) {
      for (std::size_t at = 0; at < numbers.size(); at += width())
        rows[value].push_back(&numbers[at]);
    }
  }
  for (const auto& [value, own] : rows) {
    for (const std::uint64_t i : scattered(own.size(), kPixelsOfValue)) {
      sample.rows.insert(sample.rows.end(), own[i], own[i] + width());
      sample.labels.push_back(value);
    }
  }
}

Painter::Taught Painter::learn_from_strokes() const {
  PixelSample sample{.filters = made_.filters, .is_sparse = true};
  PixelCandidate candidate;
  if (made_.patches) {
    sample.patch_widths = {made_.patches->features()};
    candidate.scale = 0;
  }
  for (const auto& [image, strokes] : strokes_) add_to_sample(strokes, sample);
  const std::set found(sample.labels.begin(), sample.labels.end());
  const std::vector values(found.begin(), found.end());
  if (values.size() < 2) return {};
  for (std::uint8_t& label : sample.labels)
    label = static_cast<std::uint8_t>(std::ranges::lower_bound(values, label) - values.begin());
  sample.rates.assign(values.size(), 1);
  sample.folds.resize(sample.labels.size());
  return {values, fit_candidate(sample, candidate, std::nullopt, seed_, kEffortOfPreview)};
}

Preview Painter::preview(const std::string& name, const std::optional<Point>& place) {
  const std::uint32_t source = source_of(name);
  update_strokes();
  const PaintBlocks blocks = blocks_of(source);
  const std::vector<std::size_t> shown = blocks.around(place);
  // Also without strokes, so that the first ones get their answer at once.
  for (const std::size_t block : shown) features_of(source, blocks, block);
  const Box first = blocks.cells_of(shown.front()), last = blocks.cells_of(shown.back());
  const Box cells{first.x, first.y, last.x + last.width - first.x, last.y + last.height - first.y};
  Preview preview{{}, blocks.on_page(cells), blocks.on_page(blocks.all_cells())};

  if (!taught_) taught_ = learn_from_strokes();
  const Taught& taught = *taught_;
  if (taught.values.empty()) return preview;

  preview.values = Image(cells.width, cells.height, 1);
  for (const std::size_t block : shown) {
    const Box own = blocks.cells_of(block);
    const std::span<const float> features = features_of(source, blocks, block);
    const std::size_t all = features.size() / width();
    side_by_side((all - 1) / kPreviewSlice + 1, [&](std::size_t slice) {
      const std::size_t start = slice * kPreviewSlice, count = std::min(kPreviewSlice, all - start);
      auto cell = static_cast<std::int64_t>(start);
      for (const std::uint8_t number :
           taught.head.classify(features.subspan(start * width(), count * width()))) {
        preview.values.row(own.y - cells.y + cell / own.width)[own.x - cells.x + cell % own.width] =
            taught.values[number];
        ++cell;
      }
    });
  }
  if (objects_) keep_outlines(*objects_, preview);
  return preview;
}

}  // namespace frag::trainer
