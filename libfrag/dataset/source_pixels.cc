// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/source_pixels.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/round_field.h"
#include "libfrag/image/contrast.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/decoder_traits.h"
#include "libfrag/image/pixel_digest.h"
#include "libfrag/image/resize.h"
#include "libfrag/image/scaling.h"

namespace frag {
namespace {

// Rows per band: a few tiles of a whole slide.
constexpr std::int64_t kBandRows = 512;

std::string size_text(std::int64_t width, std::int64_t height) {
  return std::to_string(width) + "x" + std::to_string(height);
}

PageLevel level_of(const PageInfo& page, std::uint32_t level) {
  if (level >= page.levels.size()) {
    throw Error(Errc::bad_input, "there is no level " + std::to_string(level) +
                                     "; its levels are 0 to " +
                                     std::to_string(page.levels.size() - 1));
  }
  return page.levels[level];
}

// `box` without the recipe's margins.
Box cropped(const Box& box, const Crop& crop) {
  const Box rest = {box.x + crop.left, box.y + crop.top, box.width - crop.left - crop.right,
                    box.height - crop.top - crop.bottom};
  if (rest.width < 1 || rest.height < 1)
    throw Error(Errc::bad_input,
                "the crop removes all of its " + size_text(box.width, box.height) + " pixels");
  return rest;
}

void require_inside(const Box& box, const PageLevel& level) {
  if (box.x >= 0 && box.y >= 0 && box.width >= 1 && box.height >= 1 &&
      box.x <= level.width - box.width && box.y <= level.height - box.height) {
    return;
  }
  throw Error(Errc::bad_input, "the box " + size_text(box.width, box.height) + " at (" +
                                   std::to_string(box.x) + ", " + std::to_string(box.y) +
                                   ") extends beyond its " + size_text(level.width, level.height) +
                                   " pixels");
}

// The edge of a source after scaling from `from` to `to` micrometres per pixel.
std::int64_t scaled(std::int64_t edge, double from, double to) {
  return std::max<std::int64_t>(1, std::llround(static_cast<double>(edge) * from / to));
}

// The recipe's margins, and at least the microscope's data bar unless the source has its own box.
Crop margins_of(const PageInfo& page, const Recipe& recipe, const Source& row, Decoder decoder) {
  Crop crop = recipe.crop;
  if (!traits_of(decoder).cuts_data_bar || row.box) return crop;
  const double rows = static_cast<double>(page.data_bar) / level_of(page, row.level).downsample;
  crop.bottom = std::max(crop.bottom, static_cast<std::int64_t>(std::ceil(rows)));
  return crop;
}

// The part of `box` that lies within a round field of view; all of it if there is none.
Box within_field(const ImageFile& file, const Source& row, const Box& box) {
  if (box.width * box.height > kMostFieldPixels) return box;
  const ReadOptions options{.bits = 16, .level = static_cast<int>(row.level), .picked = row.picked};
  const std::optional<Box> inner = box_in_round_field(file.read_region(row.page, options, box));
  return inner ? Box{box.x + inner->x, box.y + inner->y, inner->width, inner->height} : box;
}

// Moves a source of level 0 to the coarsest level whose pixels are at most `most` times as large.
void take_nearest_level(const PageInfo& page, double most, Source& row) {
  constexpr double kTolerance = 1.03;  // scanners state 0.2527 for 0.25
  for (std::uint32_t level = 1; level < page.levels.size(); ++level) {
    if (page.levels[level].downsample <= most * kTolerance) row.level = level;
  }
  if (row.level == 0 || !row.box) return;
  const PageLevel& level = page.levels[row.level];
  const auto place = [&](std::int64_t at, std::int64_t least, std::int64_t last) {
    return std::clamp<std::int64_t>(std::llround(static_cast<double>(at) / level.downsample), least,
                                    last);
  };
  const std::int64_t x = place(row.box->x, 0, level.width - 1),
                     y = place(row.box->y, 0, level.height - 1);
  row.box = Box{x, y, place(row.box->x + row.box->width, x + 1, level.width) - x,
                place(row.box->y + row.box->height, y + 1, level.height) - y};
}

Footprint footprint_of(const PageInfo& page, const Box& box, const Source& row,
                       const Recipe& recipe) {
  const double downsample = level_of(page, row.level).downsample;
  const auto full = [&](std::int64_t pixels) { return static_cast<double>(pixels) * downsample; };
  // Rows of 0.2.0 have no pixel size.
  double micrometres = row.micrometres_per_pixel;
  if (micrometres <= 0) micrometres = recipe.micrometres_per_pixel;
  if (micrometres <= 0) micrometres = page.micrometres_per_pixel * downsample;
  return {.x = full(box.x),
          .y = full(box.y),
          .pixel_width = full(box.width) / static_cast<double>(row.width),
          .pixel_height = full(box.height) / static_cast<double>(row.height),
          .micrometres_per_pixel = recipe.resize ? 0 : micrometres,
          .origin_x = static_cast<double>(page.origin_x),
          .origin_y = static_cast<double>(page.origin_y)};
}

// The darkest sample becomes 0 and the brightest 255, so that few levels are lost.
Image spread_over_8_bit(Image pixels) {
  Histogram histogram(pixels.bits());
  histogram.add(pixels);
  stretch_levels(pixels, histogram.percentile(0), histogram.percentile(1'000'000));
  return to_8_bit(pixels);
}

}  // namespace

void require_white(const ImageFile& file, std::uint32_t page, const Recipe& recipe) {
  if (const char* kind = file.unbounded(page); kind && recipe.contrast == Contrast::none) {
    throw Error(Errc::bad_input,
                Notice("no_white", std::string("samples of ") + kind + " have no fixed white",
                       {"give {}, or scale the values to 8 or 16 bits and save it again",
                        {{"contrast", "stretch"}}}));
  }
}

void lay_out_source(const ImageFile& file, const Recipe& recipe, Source& row, StatedScale stated) {
  row.picked = recipe.picked;
  const PageInfo page = file.info(row.page, row.picked);
  require_white(file, row.page, recipe);
  const PageLevel level = level_of(page, row.level);
  const Box all = {0, 0, level.width, level.height};
  const Box asked = row.box.value_or(all);
  require_inside(asked, level);
  Box box = cropped(asked, margins_of(page, recipe, row, file.decoder()));
  if (recipe.field == FieldOfView::round) box = within_field(file, row, box);
  row.box = box == all ? std::nullopt : std::optional(box);
  row.width = box.width;
  row.height = box.height;
  const bool takes_stated =
      stated.micrometres_per_pixel > 0 && (stated.overrules || page.micrometres_per_pixel <= 0);
  const double scale = takes_stated ? stated.micrometres_per_pixel : page.micrometres_per_pixel;
  row.micrometres_per_pixel = recipe.resize ? 0 : scale * level.downsample;
  if (recipe.resize) {
    row.width = recipe.resize->width;
    row.height = recipe.resize->height;
  } else if (recipe.micrometres_per_pixel > 0) {
    if (scale <= 0)
      throw Error(
          Errc::bad_input,
          Notice("no_pixel_size",
                 "the file has no pixel size, which resampling to micrometres_per_pixel needs",
                 {"give it with {}, or as column mpp of a label table", {{"pixel-size"}}}));
    const double own = scale * level.downsample;
    row.width = scaled(box.width, own, recipe.micrometres_per_pixel);
    row.height = scaled(box.height, own, recipe.micrometres_per_pixel);
    row.micrometres_per_pixel = recipe.micrometres_per_pixel;
    if (traits_of(file.decoder()).scales_by_region && row.level == 0)
      take_nearest_level(page, recipe.micrometres_per_pixel / own, row);
  }
  row.channels = recipe.channels == Channels::gray  ? 1
                 : recipe.channels == Channels::rgb ? 3
                                                    : page.channels;
  if (recipe.dyes == ManyDyes::blend) row.channels = std::min<std::int64_t>(row.channels, 3);
  row.bits =
      recipe.bits == 16 && page.bits == 16 && (row.channels == 1 || !row.picked.empty()) ? 16 : 8;
  if (row.width > kMaxEdge || row.height > kMaxEdge)
    throw Error(Errc::bad_input,
                size_text(row.width, row.height) + " pixels; an edge is longer than the limit");
}

SourcePixels::SourcePixels(ImageFile file, const Source& row, const Recipe& recipe,
                           std::int64_t whole_bytes)
    : file_(std::move(file)),
      page_(row.page),
      width_(row.width),
      height_(row.height),
      channels_(row.channels),
      bits_(row.bits),
      stretch_(row.stretch),
      contrast_(recipe.contrast),
      // Each fluorescent dye has its own brightness.
      separate_(recipe.picked.size() > 1 ? recipe.picked.size() : 0) {
  const PageInfo page = file_.info(page_, row.picked);
  const PageLevel level = level_of(page, row.level);
  box_ = row.box.value_or(Box{0, 0, level.width, level.height});
  require_inside(box_, level);
  footprint_ = footprint_of(page, box_, row, recipe);
  // Decoder 1 reduces samples to 8 bits before it corrects their contrast.
  options_.bits =
      contrast_ != Contrast::none && traits_of(file_.decoder()).corrects_in_16_bits ? 16 : row.bits;
  if (!recipe.range.empty() && page.bits == 16) {
    options_.bits = 16;
    stretch_ = recipe.range;
    if (stretch_.size() == 1) separate_ = 0;
  }
  if (!stretch_.empty() && stretch_.size() != std::max<std::size_t>(1, separate_))
    throw Error(Errc::bad_input, "its \"stretch\" does not have one pair of levels per channel");
  options_.level = static_cast<int>(row.level);
  options_.gray = row.channels == 1 && row.picked.empty();
  options_.picked = row.picked;
  scaled_ = box_.width != width_ || box_.height != height_;
  const std::int64_t bytes = width_ * height_ * channels_ * row.bits / 8;
  by_region_ = page.by_region && bytes > whole_bytes;
  scales_regions_ = scaled_ && !recipe.resize && traits_of(file_.decoder()).scales_by_region;
  reads_blocks_ = page.by_region;
  const bool needs_all = contrast_ == Contrast::equalise || contrast_ == Contrast::clahe;
  if (by_region_ && (needs_all || (scaled_ && !scales_regions_))) {
    throw Error(
        Errc::bad_input,
        size_text(box_.width, box_.height) + " pixels are too many to " +
            (needs_all ? "equalise or apply CLAHE" : "scale for a dataset or network of 0.2.0") +
            "; choose a smaller level of its pyramid or leave these keys out");
  }
}

Image SourcePixels::read(const Box& box) const {
  Image pixels = file_.read_region(page_, options_, box);
  const bool early =
      channels_ == 3 && pixels.channels() == 1 && !traits_of(file_.decoder()).keeps_grey;
  if (early) return to_rgb(pixels);
  return pixels;
}

Image SourcePixels::uncorrected(const Box& box) const {
  const auto read_in_box = [this](const Box& part) {
    return read({box_.x + part.x, box_.y + part.y, part.width, part.height});
  };
  if (!scales_regions_) return read_in_box(box);
  return AreaScaling{box_.width, box_.height, width_, height_}.region(box, read_in_box,
                                                                      reads_blocks_);
}

Image SourcePixels::uncorrected() const {
  if (scales_regions_) return uncorrected({0, 0, width_, height_});
  Image pixels = read(box_);
  if (scaled_) return resize_area(pixels, width_, height_);
  return pixels;
}

void SourcePixels::correct(Image& pixels, std::size_t channel) const {
  if (!stretch_.empty()) stretch_levels(pixels, stretch_[channel].low, stretch_[channel].high);
  if (contrast_ == Contrast::equalise) equalise(pixels);
  if (contrast_ != Contrast::clahe) return;
  // CLAHE of 16-bit colours does not exist, and that of 16-bit grey hardly changes dark images.
  if (pixels.bits() > bits_) pixels = spread_over_8_bit(std::move(pixels));
  clahe(pixels);
}

Image SourcePixels::corrected(Image pixels) const {
  const bool corrects = contrast_ != Contrast::none || !stretch_.empty();
  if (corrects && separate_ == 0) correct(pixels, 0);
  if (corrects && separate_ > 0) {
    std::vector<Image> channels;
    for (std::size_t i = 0; i < separate_; ++i) {
      channels.push_back(channel_of(pixels, static_cast<int>(i)));
      correct(channels.back(), i);
    }
    pixels = join_channels(channels);
  }
  if (pixels.bits() > bits_) pixels = to_8_bit(pixels);
  if (channels_ == 3 && pixels.channels() != 3) return to_rgb(pixels);
  return pixels;
}

Image SourcePixels::region(const Box& box) const {
  return corrected(uncorrected(box));
}

// Shrinks band by band; each band ends where a row of the small image ends.
Image SourcePixels::shrink(std::int64_t width, std::int64_t height) const {
  Image small(width, height, channels_, bits_);
  const std::int64_t step = std::max<std::int64_t>(1, kBandRows * height / height_);
  for (std::int64_t row = 0; row < height; row += step) {
    const std::int64_t end = std::min(row + step, height);
    const std::int64_t top = row * height_ / height, bottom = end * height_ / height;
    const Image band = resize_area(region({0, top, width_, bottom - top}), width, end - row);
    for (std::int64_t y = row; y < end; ++y)
      std::memcpy(small.row(y), band.row(y - row),
                  static_cast<std::size_t>(width * small.pixel_bytes()));
  }
  return small;
}

Image SourcePixels::overview(std::int64_t most) const {
  const std::int64_t edge = std::max(width_, height_);
  const std::int64_t width =
      edge <= most ? width_ : std::max<std::int64_t>(1, width_ * most / edge);
  const std::int64_t height =
      edge <= most ? height_ : std::max<std::int64_t>(1, height_ * most / edge);
  return by_region_ ? shrink(width, height) : resize_area(whole(), width, height);
}

void SourcePixels::for_each_band(const VisitBand& visit) const {
  if (!by_region_) return visit(0, whole());
  for (std::int64_t top = 0; top < height_; top += kBandRows)
    visit(top, region({0, top, width_, std::min(kBandRows, height_ - top)}));
}

void SourcePixels::for_each_uncorrected_band(const VisitBand& visit) const {
  if (!by_region_) return visit(0, uncorrected());
  for (std::int64_t top = 0; top < height_; top += kBandRows)
    visit(top, uncorrected({0, top, width_, std::min(kBandRows, height_ - top)}));
}

std::string digest_of(const SourcePixels& pixels) {
  std::optional<PixelDigest> digest;
  pixels.for_each_band([&](std::int64_t, const Image& band) {
    if (!digest) digest.emplace(pixels.width(), pixels.height(), band.channels(), band.bits());
    digest->add(band);
  });
  return digest->hex();
}

}  // namespace frag
