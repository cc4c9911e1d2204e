// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/mask_file.h"

#include <algorithm>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

bool is_grey_value(MaskColour value) {
  return value == mask_value(value & 0xff);
}

bool is_colour_value(MaskColour value) {
  return value < kLargeMaskValue && !is_grey_value(value);
}

std::uint32_t page_of_mask(const MaskedPage& source, std::uint32_t pages) {
  if (source.decoder < Decoder::v3) return 0;
  if (pages == source.pages || source.pages == 0) return source.page;
  if (pages == 1 && (source.page == 0 || source.is_chosen)) return 0;
  throw Error(Errc::bad_input, "it has " + count_of(pages, "page") + " and the image " +
                                   std::to_string(source.pages) +
                                   "; save a mask with one page for each page of the image");
}

MaskColour mask_pixel(const Image& band, std::int64_t x, std::int64_t y) {
  if (band.bits() == 16) return mask_value(band.row16(y)[x]);
  const std::uint8_t* pixel = band.row(y) + x * band.channels();
  if (band.channels() == 1) return mask_value(pixel[0]);
  return static_cast<MaskColour>(pixel[0] << 16 | pixel[1] << 8 | pixel[2]);
}

// Calls add(value, length) for each run of equal values.
template <class ValueAt, class Add>
void for_each_mask_run(std::int64_t width, const ValueAt& value_at, const Add& add) {
  for (std::int64_t x = 0; x < width;) {
    const std::int64_t first = x;
    const auto value = value_at(x);
    while (x < width && value_at(x) == value) ++x;
    add(value, static_cast<std::uint64_t>(x - first));
  }
}

}  // namespace

MaskFile::MaskFile(std::filesystem::path path, const MaskedPage& source,
                   std::vector<MaskColour> values)
    : path_(std::move(path)), decoder_(source.decoder), values_(std::move(values)) {
  try {
    open(source);
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    refuse(error.what());
  }
}

void MaskFile::refuse(const std::string& why) const {
  throw Error(Errc::bad_input, "its mask " + path_.filename().string() + ": " + why);
}

void MaskFile::open(const MaskedPage& source) {
  const bool names_colours = std::any_of(values_.begin(), values_.end(), is_colour_value);
  stored_ = StoredMask::open(path_, decoder_ >= Decoder::v3 && !names_colours);
  if (!stored_) open_image();
  page_ = page_of_mask(source, stored_ ? stored_->pages : image_->pages());
  width_ = stored_ ? stored_->width : image_->info(page_).width;
  height_ = stored_ ? stored_->height : image_->info(page_).height;
}

void MaskFile::open_image() {
  stored_.reset();
  // Masks of datasets of decoder 1 are read by decoder 2.
  image_.emplace(ImageFile::from_path(path_, std::max(decoder_, Decoder::v2)));
}

// Programs that shrink files turn a grey mask into a palette of its few greys, in any order.
bool MaskFile::numbers_are_greys() {
  const std::vector<MaskColour>& palette = stored_->palette;
  if (palette.empty() || std::set(palette.begin(), palette.end()).size() >= 256) return false;
  std::vector<bool> used(std::size_t{1} << 16);
  stored_->read(page_, [&used](std::span<const std::int64_t> row) {
    for (const std::int64_t index : row) used[static_cast<std::uint16_t>(index)] = true;
  });
  const auto is_named = [this](MaskColour value) {
    return value != 0 && std::find(values_.begin(), values_.end(), value) != values_.end();
  };
  int lead = 0;  // of greys over indices, in classes found
  bool all_grey = true, all_same = true;
  for (std::uint32_t index = 0; index < palette.size(); ++index) {
    if (!used[index]) continue;
    lead += (is_named(palette[index]) ? 1 : 0) - (is_named(mask_value(index)) ? 1 : 0);
    all_grey = all_grey && is_grey_value(palette[index]);
    all_same = all_same && palette[index] == mask_value(index);
  }
  return !all_same && (lead > 0 || (lead == 0 && all_grey && palette.size() < 256));
}

LabelMap MaskFile::read(const CellGrid& grid) {
  try {
    if (stored_ && numbers_are_greys()) {
      notes_.emplace_back(
          "labels.values is taken for the greys of its mask's palette, not indices");
      open_image();
    }
    LabelMap map = stored_ ? read_numbers(grid) : read_colours(grid);
    if (map.classes() > 0) return map;
    throw Error(Errc::bad_input,
                "no area has one of labels.values, so none of the fragments has a class; it has " +
                    areas().text());
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    refuse(error.what());
  }
}

LabelMap MaskFile::read_numbers(const CellGrid& grid) {
  // The builder gets each pixel's class number as its grey.
  std::vector<MaskColour> greys;
  for (std::uint32_t i = 0; i < values_.size(); ++i) greys.push_back(mask_value(i));
  LabelMapBuilder builder(grid, greys);
  const auto class_of = [this](std::int64_t number) {
    if (number < 0 || number >= kLargeMaskValue) return static_cast<std::uint8_t>(values_.size());
    const MaskColour value = mask_value(static_cast<std::uint32_t>(number));
    return static_cast<std::uint8_t>(std::find(values_.begin(), values_.end(), value) -
                                     values_.begin());
  };
  Image line(width_, 1, 1);
  std::int64_t top = 0;
  stored_->read(page_, [&](std::span<const std::int64_t> row) {
    std::uint8_t* out = line.row(0);
    for (std::size_t x = 0; x < row.size(); ++x)
      out[x] = x > 0 && row[x] == row[x - 1] ? out[x - 1] : class_of(row[x]);
    builder.add_rows(top++, line);
  });
  return finish(builder);
}

LabelMap MaskFile::read_colours(const CellGrid& grid) {
  LabelMapBuilder builder(grid, values_);
  for_each_band([&builder](std::int64_t top, const Image& band) { builder.add_rows(top, band); });
  return finish(builder);
}

LabelMap MaskFile::finish(LabelMapBuilder& builder) {
  if (builder.has_others())
    notes_.push_back("its mask has values without a class: " + areas().text(values_));
  return builder.finish();
}

void MaskFile::for_each_band(
    const std::function<void(std::int64_t top, const Image& band)>& visit) const {
  const PageInfo info = image_->info(page_);
  ReadOptions options;
  options.bits = info.channels == 1 ? info.bits : 8;
  constexpr std::int64_t kRows = 1024;
  const std::int64_t step = info.by_region ? kRows : height_;
  for (std::int64_t top = 0; top < height_; top += step)
    visit(top,
          image_->read_region(page_, options, {0, top, width_, std::min(step, height_ - top)}));
}

MaskAreas MaskFile::areas() {
  MaskAreas areas;
  if (stored_) {
    stored_->read(page_, [&](std::span<const std::int64_t> row) {
      for_each_mask_run(
          std::ssize(row), [&](std::int64_t x) { return row[static_cast<std::size_t>(x)]; },
          [&](std::int64_t number, std::uint64_t count) { areas.add_number(number, count); });
    });
    return areas;
  }
  for_each_band([&](std::int64_t /*top*/, const Image& band) {
    for (std::int64_t y = 0; y < band.height(); ++y) {
      for_each_mask_run(
          width_, [&](std::int64_t x) { return mask_pixel(band, x, y); },
          [&](MaskColour value, std::uint64_t count) { areas.add(value, count); });
    }
  });
  return areas;
}

MaskAreas MaskFile::areas_of(const std::filesystem::path& path) {
  MaskAreas all;
  for (std::uint32_t page = 0, pages = 1; page < pages; ++page) {
    MaskFile mask(path, {.page = page, .pages = 0}, {});
    pages = mask.stored_ ? mask.stored_->pages : mask.image_->pages();
    if (mask.stored_ && mask.numbers_are_greys()) mask.open_image();
    all.add(mask.areas());
  }
  return all;
}

}  // namespace frag
