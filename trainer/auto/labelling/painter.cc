// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/labelling/painter.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/scattered.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/image/formats/read.h"
#include "trainer/auto/items.h"
#include "trainer/auto/pixels/pixel_card.h"
#include "trainer/auto/pixels/pixel_choice.h"
#include "trainer/model/pixels/pixel_map.h"
#include "trainer/model/pixels/planes.h"

namespace frag::trainer {
namespace {

constexpr std::int64_t kMostPaintedPixels = std::int64_t{1} << 24;
constexpr double kMostPreviewPixels = 400'000;
constexpr std::size_t kKeptGrids = 2, kPreviewSlice = 2048;
constexpr std::uint64_t kPixelsOfValue = 3000;  // that a head learns from, per image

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

}  // namespace

Painter::Painter(const LabellingRequest& request, std::string strokes)
    : folder_(request.images),
      pattern_(std::move(strokes)),
      seed_(request.seed),
      images_(request, true),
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
    throw Error(Errc::bad_input,
                name + " has several pages; choose one with the recipe's key page");
  return found->second.front();
}

Painter::Grid Painter::compute_grid(std::uint32_t source) {
  const DatasetFolder& dataset = *images_.data.folder;
  const Source row = dataset.catalog().sources()[source];
  if (row.width * row.height > kMostPaintedPixels)
    throw Error(Errc::bad_input, row.name + " has over 16 megapixels; paint on a part of it");
  Grid grid{.source = source};
  grid.step = static_cast<std::int64_t>(
      std::ceil(std::sqrt(static_cast<double>(row.width * row.height) / kMostPreviewPixels)));
  grid.columns = std::max<std::int64_t>(1, row.width / grid.step);
  grid.rows = std::max<std::int64_t>(1, row.height / grid.step);
  const SourcePixels stored = dataset.open_source(source);
  const Footprint place = stored.footprint();
  grid.box = {place.x, place.y, static_cast<double>(grid.columns * grid.step) * place.pixel_width,
              static_cast<double>(grid.rows * grid.step) * place.pixel_height};
  const PageInfo page = stored.file().info(row.page, dataset.catalog().recipe().picked);
  grid.page_width = page.width;
  grid.page_height = page.height;
  grid.features.resize(static_cast<std::size_t>(grid.columns * grid.rows) * width());

  const auto pixels = read_source(dataset, source);
  const Box all = extent_of(*pixels);
  std::vector<PatchMap> maps;
  if (made_.patches && made_.encoder)
    maps.emplace_back(*made_.patches, all).prepare(*made_.encoder, *pixels, std::array{all});
  const LabelImage tiles(all.width, all.height);
  side_by_side(tiles.tiles(), [&](std::size_t tile) {
    const Box box = tiles.box_of(tile);
    const std::vector<float> planes = pixel_features(made_.filters, maps, *pixels, box);
    const auto area = static_cast<std::size_t>(box.width * box.height);
    for (std::int64_t cell = 0; cell < grid.columns * grid.rows; ++cell) {
      const std::int64_t x = cell % grid.columns * grid.step + grid.step / 2 - box.x;
      const std::int64_t y = cell / grid.columns * grid.step + grid.step / 2 - box.y;
      if (x < 0 || y < 0 || x >= box.width || y >= box.height) continue;
      float* to = &grid.features[static_cast<std::size_t>(cell) * width()];
      for (auto at = static_cast<std::size_t>(y * box.width + x); at < planes.size(); at += area)
        *to++ = planes[at];
    }
  });
  return grid;
}

const Painter::Grid& Painter::grid_of(std::uint32_t source) {
  if (const auto found = std::ranges::find(grids_, source, &Grid::source); found != grids_.end()) {
    grids_.splice(grids_.begin(), grids_, found);
  } else {
    if (grids_.size() == kKeptGrids) grids_.pop_back();
    grids_.push_front(compute_grid(source));
  }
  return grids_.front();
}

Painter::Strokes Painter::read_strokes(const std::filesystem::path& mask, const Grid& grid) const {
  const ImageFile file = ImageFile::from_path(mask);
  const PageInfo info = file.info(0);
  if (info.channels != 1 || info.bits != 8 || info.width != grid.page_width ||
      info.height != grid.page_height) {
    throw Error(Errc::bad_input,
                mask.string() + " must be grey, with 8 bits and the size of its image");
  }
  const Image values = file.read(0, {});
  const auto on_page = [&](std::int64_t cell, std::int64_t cells, std::size_t axis,
                           std::int64_t end) {
    const double share = (static_cast<double>(cell) + 0.5) / static_cast<double>(cells);
    return std::min(end - 1,
                    static_cast<std::int64_t>(grid.box[axis] + share * grid.box[axis + 2]));
  };
  std::map<std::uint8_t, std::vector<std::size_t>> cells;
  for (std::int64_t y = 0; y < grid.rows; ++y) {
    const std::uint8_t* line = values.row(on_page(y, grid.rows, 1, info.height));
    for (std::int64_t x = 0; x < grid.columns; ++x) {
      if (const std::uint8_t value = line[on_page(x, grid.columns, 0, info.width)]; value > 0)
        cells[value].push_back(static_cast<std::size_t>(y * grid.columns + x));
    }
  }
  Strokes strokes;
  for (const auto& [value, own] : cells) {
    for (const std::uint64_t i : scattered(own.size(), kPixelsOfValue)) {
      const float* first = &grid.features[own[i] * width()];
      strokes.features.insert(strokes.features.end(), first, first + width());
      strokes.values.push_back(value);
    }
  }
  return strokes;
}

void Painter::update_strokes() {
  for (const auto& [name, sources] : images_.sources_of_files) {
    const std::filesystem::path mask = (folder_ / sidecar_name(pattern_, name)).lexically_normal();
    if (!std::filesystem::exists(mask)) {
      strokes_.erase(name);
      continue;
    }
    std::string digest = xxh3_128_hex(read_file(mask));
    if (strokes_[name].digest == digest) continue;
    strokes_[name] = read_strokes(mask, grid_of(source_of(name)));
    strokes_[name].digest = std::move(digest);
  }
}

Preview Painter::preview(const std::string& name) {
  const std::uint32_t source = source_of(name);
  update_strokes();
  const Grid& grid = grid_of(source);
  PixelSample sample{.filters = made_.filters, .is_sparse = true};
  PixelCandidate candidate;
  if (made_.patches) {
    sample.patch_widths = {made_.patches->features()};
    candidate.scale = 0;
  }
  for (const auto& [image, strokes] : strokes_) {
    sample.rows.insert(sample.rows.end(), strokes.features.begin(), strokes.features.end());
    sample.labels.insert(sample.labels.end(), strokes.values.begin(), strokes.values.end());
  }
  const std::set found(sample.labels.begin(), sample.labels.end());
  const std::vector values(found.begin(), found.end());
  if (values.size() < 2) return {{}, grid.box};
  for (std::uint8_t& label : sample.labels)
    label = static_cast<std::uint8_t>(std::ranges::lower_bound(values, label) - values.begin());
  sample.rates.assign(values.size(), 1);
  sample.folds.resize(sample.labels.size());
  const Perceptron head = fit_candidate(sample, candidate, std::nullopt, seed_);

  std::string called(static_cast<std::size_t>(grid.columns * grid.rows), '\0');
  side_by_side((called.size() - 1) / kPreviewSlice + 1, [&](std::size_t slice) {
    std::size_t cell = slice * kPreviewSlice;
    const std::size_t count = std::min(kPreviewSlice, called.size() - cell);
    for (const std::uint8_t number :
         head.classify(std::span(grid.features).subspan(cell * width(), count * width())))
      called[cell++] = static_cast<char>(values[number]);
  });
  return {Image::from_packed(called, grid.columns, grid.rows, 1), grid.box};
}

}  // namespace frag::trainer
