// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/mask_page.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <unordered_map>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/image/decoder_traits.h"
#include "libfrag/image/formats/formats.h"

namespace frag {
namespace {

constexpr std::int64_t kMaskBandRows = 1024;

std::uint32_t page_of_mask(const MaskedPage& source, std::uint32_t pages) {
  if (!traits_of(source.decoder).reads_mask_pages) return 0;
  if (pages == source.pages || source.pages == 0) return source.page;
  if (pages == 1 && (source.page == 0 || source.is_chosen)) return 0;
  throw Error(
      Errc::bad_input,
      "it has " + count_of(pages, "page") + " and the image " + std::to_string(source.pages) +
          "; unless a file is truncated, save a mask with one page for each page of the image");
}

// ImageFile::info() refuses a page of other channels, unless one is picked.
PageInfo info_of_mask(const ImageFile& file, std::uint32_t page) {
  try {
    return file.info(page);
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
  }
  PageInfo info = file.info(page, {0});
  info.channels = 0;
  return info;
}

MaskColour value_of_number(std::int64_t number) {
  if (number < 0) return number == StoredMask::kFraction ? kFractionValue : kNegativeValue;
  return number < kLargeMaskValue ? mask_value(static_cast<std::uint32_t>(number)) : kHugeValue;
}

void values_of_row(const Image& band, std::int64_t y, std::vector<MaskColour>& values) {
  values.resize(static_cast<std::size_t>(band.width()));
  const std::uint8_t* row = band.row(y);
  if (band.bits() == 16) {
    std::transform(band.row16(y), band.row16(y) + band.width(), values.begin(), mask_value);
  } else if (band.channels() == 1) {
    std::transform(row, row + band.width(), values.begin(), mask_value);
  } else {
    for (std::size_t x = 0; x < values.size(); ++x, row += 3)
      values[x] = static_cast<MaskColour>(row[0] << 16 | row[1] << 8 | row[2]);
  }
}

ReadOptions options_for_mask(const PageInfo& info, Opacity opacity) {
  return {.bits = info.channels == 3 ? 8 : info.bits, .opacity = opacity};
}

void require_mask_in_memory(std::int64_t width, std::int64_t height) {
  if (width * height <= kMaxPixels) return;
  throw Error(Errc::bad_input,
              "it is too large for a mask of several parts; save one number per class");
}

bool has_one_primary(MaskColour colour) {
  return colour != 0 &&
         ((colour & 0xffff00) == 0 || (colour & 0xff00ff) == 0 || (colour & 0x00ffff) == 0);
}

}  // namespace

MaskPage::MaskPage(std::filesystem::path path, const MaskedPage& source, bool as_indices)
    : path_(std::move(path)), decoder_(source.decoder) {
  if (!source.class_masks.empty()) {
    open_class_masks(source);
    return;
  }
  if (std::filesystem::is_directory(path_)) {
    page_of_mask(source, 1);
    open_folder();
    return;
  }
  open(as_indices && traits_of(decoder_).reads_mask_pages);
  const std::uint32_t pages = file_->pages();
  pages_are_channels_ = traits_of(decoder_).reads_mask_pages && source.pages == 1 && pages > 1 &&
                        pages <= kMostChannels;
  page_ = pages_are_channels_ ? 0 : page_of_mask(source, pages);
  pages_ = pages_are_channels_ ? 1 : pages;
  if (pages_are_channels_) channels_.resize(pages);
  if (image_) info_ = info_of_mask(*image_, page_);
  width_ = stored_ ? stored_->width : info_.width;
  height_ = stored_ ? stored_->height : info_.height;
}

void MaskPage::open(bool as_indices) {
  // Masks of datasets of decoder 1 are read by decoder 2.
  file_ = open_mask_file(path_, std::max(decoder_, Decoder::v2), as_indices);
  stored_ = file_->stored.get();
  image_ = file_->image;
}

void MaskPage::open_folder() {
  for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator(path_)) {
    const std::string name = entry.path().filename().string();
    if (entry.is_regular_file() && looks_like_image(name) && !name.starts_with('.'))
      objects_.push_back(entry.path());
  }
  if (objects_.empty()) throw Error(Errc::bad_input, "this folder has no image");
  std::ranges::sort(objects_);
  const MaskPage first(objects_.front(), {}, true);
  width_ = first.width();
  height_ = first.height();
}

void MaskPage::open_class_masks(MaskedPage source) {
  for (const std::filesystem::path& file : std::exchange(source.class_masks, {})) {
    std::unique_ptr<MaskPage>& one = of_classes_.emplace_back();
    if (!std::filesystem::exists(file)) continue;
    one = std::make_unique<MaskPage>(file, source, true);
    // A palette of black and white may begin with white.
    if (one->palette().size() == 2 && one->palette()[1] == 0) one->use_colours();
    if (width_ > 0 && (one->width() != width_ || one->height() != height_))
      throw Error(Errc::bad_input, file.filename().string() + " has another size than the others");
    width_ = one->width();
    height_ = one->height();
    pages_ = one->pages();
    info_.is_turned = one->is_turned();
    if (one->info_.unlike_imagej != nullptr) info_.unlike_imagej = one->info_.unlike_imagej;
  }
  if (width_ == 0) throw Error(Errc::bad_input, "no class has a mask");
  channels_.resize(of_classes_.size());
}

// A missing file means that its class is absent. JPEG leaves faint levels around each region.
void MaskPage::read_class_mask(std::size_t number, const VisitRow& visit) {
  std::vector<MaskColour> painted(static_cast<std::size_t>(width_));
  MaskPage* mask = of_classes_[number].get();
  for (std::int64_t y = 0; mask == nullptr && y < height_; ++y) visit(painted);
  if (mask == nullptr) return;
  const bool is_lossy = mask->image_ && mask->image_->format() == ImageFormat::jpeg;
  mask->read([&](std::span<const MaskColour> row) {
    std::ranges::transform(row, painted.begin(), [is_lossy](MaskColour value) {
      return value == kTransparent ? 0 : is_lossy ? value & 0x808080 : value;
    });
    visit(painted);
  });
}

std::span<const MaskColour> MaskPage::palette() const {
  return stored_ ? stored_->palette : std::span<const MaskColour>();
}

void MaskPage::use_colours() {
  open(false);
  if (image_) info_ = info_of_mask(*image_, page_);
}

void MaskPage::read(const VisitRow& visit) {
  if (!objects_.empty()) return read_objects(visit);
  if (!of_classes_.empty())
    return read_channels(std::bind_front(&MaskPage::read_class_mask, this), visit);
  if (pages_are_channels_) {
    return read_channels(
        [this](std::size_t i, const VisitRow& row) {
          read_page(static_cast<std::uint32_t>(i), row);
        },
        visit);
  }
  if (stored_ || (info_.channels != 0 && !info_.has_opacity)) return read_page(page_, visit);
  if (info_.channels != 0) return read_layer(visit);
  channels_ = info_.names;
  read_channels(
      [this](std::size_t i, const VisitRow& row) {
        read_image(page_, {.bits = info_.bits, .picked = {static_cast<std::uint8_t>(i)}}, row);
      },
      visit);
}

void MaskPage::read_page(std::uint32_t page, const VisitRow& visit) {
  if (!stored_) return read_image(page, options_for_mask(info_, Opacity::ignored), visit);
  std::vector<MaskColour> values(static_cast<std::size_t>(width_));
  const std::scoped_lock lock(file_->reading);
  stored_->read(page, [&](std::span<const std::int64_t> numbers) {
    std::ranges::transform(numbers, values.begin(), value_of_number);
    visit(values);
  });
}

void MaskPage::read_image(std::uint32_t page, const ReadOptions& options,
                          const VisitRow& visit) const {
  const ImageFile& file = image_.value();  // NOLINT(bugprone-unchecked-optional-access)
  const PageInfo own = file.info(page, options.picked);
  if (own.width != width_ || own.height != height_)
    throw Error(Errc::bad_input, "its pages differ in size; save one number per class");
  const std::int64_t step = own.by_region ? kMaskBandRows : height_;
  std::vector<MaskColour> values;
  for (std::int64_t top = 0; top < height_; top += step) {
    const Image band =
        file.read_region(page, options, {0, top, width_, std::min(step, height_ - top)});
    for (std::int64_t y = 0; y < band.height(); ++y) {
      values_of_row(band, y, values);
      visit(values);
    }
  }
}

// Paint may be translucent, so it is what has over half of the greatest opacity of its colour.
void MaskPage::read_layer(const VisitRow& visit) {
  const ImageFile& file = image_.value();  // NOLINT(bugprone-unchecked-optional-access)
  const auto for_each_row = [&](const auto& take) {
    const std::int64_t step = info_.by_region ? kMaskBandRows : height_;
    std::vector<MaskColour> colours;
    for (std::int64_t top = 0; top < height_; top += step) {
      const Box box{0, top, width_, std::min(step, height_ - top)};
      const Image stored = file.read_region(page_, options_for_mask(info_, Opacity::ignored), box);
      const Image alone = file.read_region(page_, {.gray = true, .opacity = Opacity::alone}, box);
      for (std::int64_t y = 0; y < box.height; ++y) {
        values_of_row(stored, y, colours);
        take(colours, alone.row(y));
      }
    }
  };
  int most = 0;
  std::unordered_map<MaskColour, std::uint8_t> most_of;
  bool shows_colour = false, hides_primary = false;
  for_each_row([&](const std::vector<MaskColour>& colours, const std::uint8_t* opacity) {
    for (std::size_t x = 0; x < colours.size(); ++x) {
      if (x > 0 && opacity[x] == opacity[x - 1] && colours[x] == colours[x - 1]) continue;
      most = std::max<int>(most, opacity[x]);
      if (opacity[x] > 0) most_of[colours[x]] = std::max(most_of[colours[x]], opacity[x]);
      shows_colour = shows_colour || (opacity[x] > 0 && colours[x] != 0);
      hides_primary = hides_primary || (opacity[x] == 0 && has_one_primary(colours[x]));
    }
  });
  // Programs that save an array of four channels call the last one opacity.
  const bool has_four_channels =
      info_.channels == 3 && (hides_primary || expects_fourth_) && !shows_colour;
  if (has_four_channels) channels_.resize(4);
  for_each_row([&](std::vector<MaskColour>& colours, const std::uint8_t* opacity) {
    for (std::size_t x = 0; x < colours.size(); ++x) {
      MaskColour& value = colours[x];
      if (has_four_channels) {
        const auto bytes = static_cast<std::uint32_t>(std::bit_width(value) + 7) / 8;
        value = mask_value(opacity[x] > 0 ? 4 : (4 - bytes) % 4);
      } else if (8 * opacity[x] <= most ||
                 (2 * opacity[x] <= most && 2 * opacity[x] <= most_of[value])) {
        value = kTransparent;
      }
    }
    visit(colours);
  });
}

void MaskPage::read_channels(const std::function<void(std::size_t, const VisitRow&)>& read_channel,
                             const VisitRow& visit) {
  require_mask_in_memory(width_, height_);
  if (std::ssize(channels_) > kMostChannels) {
    throw Error(Errc::bad_input, "it has " + count_of(channels_.size(), "channel") +
                                     "; save at most 16, or one number per class");
  }
  std::vector<std::uint16_t> bits(static_cast<std::size_t>(width_ * height_));
  std::vector<std::uint64_t> areas(channels_.size());
  for (std::size_t i = 0; i < channels_.size(); ++i) {
    auto pixel = bits.begin();
    read_channel(i, [&](std::span<const MaskColour> row) {
      for (const MaskColour value : row) {
        *pixel++ |= static_cast<std::uint16_t>(value != 0 ? 1U << i : 0);
        areas[i] += value != 0 ? 1 : 0;
      }
    });
  }
  std::vector<std::uint32_t> order(channels_.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::uint32_t i) { return areas[i]; });
  std::vector<MaskColour> values(static_cast<std::size_t>(width_));
  double painted = 0, shared = 0;
  for (auto row = bits.begin(); row != bits.end(); row += width_) {
    std::transform(row, row + width_, values.begin(), [&](std::uint16_t set) {
      if (set == 0) return MaskColour{0};
      ++painted;
      shared += std::has_single_bit(set) ? 0 : 1;
      return mask_value(1 + *std::ranges::find_if(order, [set](auto i) { return set >> i & 1; }));
    });
    visit(values);
  }
  overlap_ = shared / std::max(1.0, painted);
}

void MaskPage::read_objects(const VisitRow& visit) const {
  require_mask_in_memory(width_, height_);
  std::vector<MaskColour> all(static_cast<std::size_t>(width_ * height_));
  std::uint32_t number = 0;
  for (const std::filesystem::path& file : objects_) {
    throw_if_stopped();
    MaskPage object(file, {}, true);
    if (object.width() != width_ || object.height() != height_)
      throw Error(Errc::bad_input, file.filename().string() + " has another size than the others");
    const MaskColour paint = mask_value(numbers_files_ ? ++number : UINT8_MAX);
    auto pixel = all.begin();
    object.read([&](std::span<const MaskColour> row) {
      for (const MaskColour value : row) {
        if (value != 0 && value != kTransparent) *pixel = paint;
        ++pixel;
      }
    });
  }
  for (auto row = all.begin(); row != all.end(); row += width_) visit({row, row + width_});
}

}  // namespace frag
