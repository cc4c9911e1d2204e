// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_pixels.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <utility>

#include "libfrag/image/formats/extra_sample.h"

namespace frag {
namespace {

// This many visible pixels tell a dye from transparency.
constexpr std::uint64_t kEnoughVisible = 1 << 20;

template <class Number>
double number_at(const std::uint8_t* at) {
  Number value{};
  std::memcpy(&value, at, sizeof value);
  return static_cast<double>(value);
}

double half_at(const std::uint8_t* at) {
  const auto bits = static_cast<int>(number_at<std::uint16_t>(at));
  const int power = bits >> 10 & 31, fraction = bits & 1023;
  const double sign = bits >> 15 == 0 ? 1 : -1;
  if (power == 31) return fraction == 0 ? sign * HUGE_VAL : std::nan("");
  return sign * (power == 0 ? std::ldexp(fraction, -24) : std::ldexp(fraction + 1024, power - 25));
}

using NumberReader = double (*)(const std::uint8_t*);

NumberReader number_reader(const TiffDirectory& directory) {
  const int bits = directory.bits;
  if (directory.format == SAMPLEFORMAT_IEEEFP)
    return bits == 16 ? half_at : bits == 32 ? number_at<float> : number_at<double>;
  if (directory.format == SAMPLEFORMAT_UINT && bits <= 16)
    return bits <= 8 ? number_at<std::uint8_t> : number_at<std::uint16_t>;
  if (directory.format == SAMPLEFORMAT_UINT)
    return bits == 32 ? number_at<std::uint32_t> : number_at<std::uint64_t>;
  if (bits <= 16) return bits == 8 ? number_at<std::int8_t> : number_at<std::int16_t>;
  return bits == 32 ? number_at<std::int32_t> : number_at<std::int64_t>;
}

// Undoes associated alpha, by which the colours were multiplied.
void divide_by_alpha(std::vector<std::uint16_t>& row, std::size_t samples, std::uint32_t white) {
  for (std::size_t at = 0; at < row.size(); at += samples) {
    const std::uint32_t alpha = row[at + samples - 1];
    for (std::size_t i = at; alpha != 0 && i < at + samples - 1; ++i)
      row[i] = static_cast<std::uint16_t>(std::min(white, (row[i] * white + alpha / 2) / alpha));
  }
}

}  // namespace

TiffPixels::TiffPixels(TiffBlockReader& blocks, std::vector<TiffDirectory> levels,
                       bool in_stack_format)
    : blocks_(blocks), levels_(std::move(levels)) {
  for (const TiffDirectory& level : levels_) require_readable(level);
  const TiffDirectory& first = base();
  const bool bounded = first.unbounded() == nullptr;
  const bool rgb = first.photometric == PHOTOMETRIC_RGB || first.photometric == PHOTOMETRIC_YCBCR;
  if (first.photometric == PHOTOMETRIC_YCBCR && first.planes && !first.by_bio_formats)
    throw_unread_tiff("compressed YCbCr colours in separate planes");
  stored_colours_ = rgb && first.samples >= 3 ? 3 : 1;
  const auto& palette = first.palette;
  indexed_ = bounded && !palette[0].empty() && !has_display_colour(first, in_stack_format);
  colours_ =
      indexed_ && (palette[0] != palette[1] || palette[1] != palette[2]) ? 3 : stored_colours_;
  const bool one_more = bounded && first.samples == stored_colours_ + 1;
  alpha_ = one_more && first.first_extra != EXTRASAMPLE_UNSPECIFIED;
  if (first.samples > stored_colours_ && !alpha_ && !(one_more && stored_colours_ == 3))
    colours_ = 0;
  if (bounded && first.photometric == PHOTOMETRIC_MINISWHITE) {
    for (int level = white(); level >= 0; --level)
      inversion_.push_back(static_cast<std::uint16_t>(level));
  }
  if (!bounded) ranges_.resize(static_cast<std::size_t>(first.samples));
}

std::uint16_t TiffPixels::white() const {
  const bool wide = base().bits > 8 || base().unbounded() != nullptr;
  return static_cast<std::uint16_t>(wide ? 65535 : (1 << base().bits) - 1);
}

PageInfo TiffPixels::info() const {
  PageInfo info;
  for (const TiffDirectory& level : levels_) {
    const double across = static_cast<double>(base().width) / static_cast<double>(level.width);
    const double down = static_cast<double>(base().height) / static_cast<double>(level.height);
    PageLevel size{level.width, level.height, (across + down) / 2};
    if (Orientation(base().orientation).transposed()) std::swap(size.width, size.height);
    info.levels.push_back(size);
  }
  info.width = info.levels.front().width;
  info.height = info.levels.front().height;
  info.channels = colours_;
  info.has_opacity = alpha_;
  if (base().samples > stored_colours_ && (colours_ == 0 || !indexed_))
    info.names.resize(static_cast<std::size_t>(base().samples));
  info.bits = white() > 255 ? 16 : 8;
  info.by_region = base().tiled;
  const std::vector<std::uint16_t>& reds = base().palette[0];
  if (!inversion_.empty()) {
    info.unlike_imagej =
        "the levels are inverted because the file says that white is zero, but ImageJ measures "
        "them as they are stored";
  } else if (indexed_ && (colours_ == 3 || !std::ranges::is_sorted(reds))) {
    info.unlike_imagej = "the colours of the palette are read, but ImageJ measures its indices";
  } else if (!indexed_ && !reds.empty() && reds.front() > reds.back()) {
    info.unlike_imagej = kShownInverted;
  }
  return info;
}

template <class Visit>
void TiffPixels::scan(int sample, Visit visit) const {
  const TiffDirectory& level = base();
  const std::int64_t count = level.blocks_per_plane(), first = level.planes ? sample * count : 0;
  const std::int64_t skipped = level.planes ? 0 : sample * level.sample_bytes();
  for (std::int64_t number = first; number < first + count; ++number) {
    const TiffBlockReader::Block block = blocks_.block(level, number, false);
    const Box area = block_area(level, number);
    for (std::int64_t y = 0; y < area.height; ++y) {
      if (!visit(block->at(0, y) + skipped, block->pixel_bytes, area.width)) return;
    }
  }
}

// Red, green and blue share a range, so that colours stay. Each other channel has its own.
const SampleRange& TiffPixels::range_of(int sample) const {
  const int first = colours_ == 3 ? 0 : sample, count = colours_ == 3 ? 3 : 1;
  const std::lock_guard lock(mutex_);
  std::optional<SampleRange>& range = ranges_[static_cast<std::size_t>(first)];
  if (range) return *range;
  RangeFinder finder(static_cast<double>(base().width * base().height) * count);
  const NumberReader number = number_reader(base());
  for (int i = first; i < first + count; ++i) {
    scan(i, [&](const std::uint8_t* row, std::int64_t step, std::int64_t width) {
      for (std::int64_t x = 0; x < width; ++x) finder.add(number(row + x * step));
      return true;
    });
  }
  return range.emplace(finder.finish());
}

void TiffPixels::require_no_dye() const {
  const std::lock_guard lock(mutex_);
  if (!has_dye_) {
    ExtraSampleTally tally(white());
    const int bytes = base().sample_bytes();
    std::uint64_t seen = 0;
    scan(stored_colours_, [&](const std::uint8_t* row, std::int64_t step, std::int64_t width) {
      tally.add(row, bytes == 2, step / bytes, width);
      seen += static_cast<std::uint64_t>(width);
      // Padding may be 0 everywhere, and a slide has too much of it to read.
      return tally.visible() < kEnoughVisible && (alpha_ || seen < 64 * kEnoughVisible);
    });
    has_dye_ = tally.varies_like_dye() || (alpha_ && tally.hides_all());
  }
  if (has_dye_.value_or(false)) throw_extra_channel(stored_colours_);
}

std::vector<TiffPixels::Strand> TiffPixels::strands_for(const ReadOptions& options) const {
  std::vector<Strand> strands;
  if (!options.picked.empty()) strands.push_back({options.picked.front()});
  for (int i = 0; options.picked.empty() && i < colours_; ++i) {
    if (indexed_) {
      strands.push_back({0, &base().palette[static_cast<std::size_t>(i)]});
    } else {
      strands.push_back({i, inversion_.empty() ? nullptr : &inversion_});
    }
  }
  if (options.picked.empty() && alpha_) strands.push_back({stored_colours_});
  if (!ranges_.empty()) {
    for (Strand& strand : strands) strand.range = &range_of(strand.sample);
  }
  return strands;
}

TiffPixels::Reading TiffPixels::plan(const ReadOptions& options, const Box& box) const {
  const TiffDirectory& level = levels_[static_cast<std::size_t>(options.level)];
  const bool picked = !options.picked.empty();
  Reading reading;
  reading.level = &level;
  reading.strands = strands_for(options);
  reading.options = {
      .bits = white() > 255 ? options.bits : 8, .gray = options.gray, .opacity = options.opacity};
  reading.direct = !level.planes && std::ssize(reading.strands) == level.samples &&
                   reading.strands.front().table == nullptr && ranges_.empty() &&
                   !(alpha_ && base().first_extra == EXTRASAMPLE_ASSOCALPHA);
  reading.kind = {.colours = picked ? 1 : colours_,
                  .samples = static_cast<int>(reading.strands.size()),
                  .alpha = alpha_ && !picked,
                  .wide = !reading.direct || level.sample_bytes() == 2,
                  .white = indexed_ && !picked ? std::uint16_t{255} : white()};
  reading.box = Orientation(base().orientation).stored_box(box, level.width, level.height);
  reading.keep = level.tiled && reading.box != Box{0, 0, level.width, level.height};
  return reading;
}

namespace {

// Writes `count` levels of one sample to every `out_step`-th place of `out`.
template <class Strand>
void gather_strand(const TiffDirectory& level, const Strand& strand, const std::uint8_t* in,
                   std::int64_t count, std::uint16_t* out, std::size_t out_step) {
  const int bytes = level.sample_bytes(), step = level.block_samples() * bytes;
  const NumberReader number = strand.range != nullptr ? number_reader(level) : nullptr;
  if (!level.planes) in += strand.sample * bytes;
  for (std::int64_t x = 0; x < count; ++x, in += step, out += out_step) {
    if (number != nullptr) {
      *out = strand.range->level(number(in));
      continue;
    }
    *out = bytes == 1 ? *in : *reinterpret_cast<const std::uint16_t*>(in);
    if (strand.table != nullptr)
      *out = (*strand.table)[std::min<std::size_t>(*out, strand.table->size() - 1)];
  }
}

}  // namespace

void TiffPixels::read_block(const Reading& reading, std::int64_t number, Image& pixels) const {
  const TiffDirectory& level = *reading.level;
  const std::size_t strands = reading.strands.size();
  std::vector<TiffBlockReader::Block> blocks;  // of each strand
  for (const Strand& strand : reading.strands) {
    const std::int64_t plane = level.planes ? strand.sample * level.blocks_per_plane() : 0;
    blocks.push_back(level.planes || blocks.empty()
                         ? blocks_.block(level, plane + number, reading.keep)
                         : blocks.front());
  }
  const Box area = block_area(level, number), part = common_part(area, reading.box);
  std::vector<std::uint16_t> row(reading.direct ? 0
                                                : static_cast<std::size_t>(part.width) * strands);
  for (std::int64_t y = part.y; y < part.y + part.height; ++y) {
    const auto first = [&](std::size_t i) { return blocks[i]->at(part.x - area.x, y - area.y); };
    for (std::size_t i = 0; !reading.direct && i < strands; ++i)
      gather_strand(level, reading.strands[i], first(i), part.width, row.data() + i, strands);
    if (reading.kind.alpha && base().first_extra == EXTRASAMPLE_ASSOCALPHA)
      divide_by_alpha(row, strands, reading.kind.white);
    const void* in = reading.direct ? static_cast<const void*>(first(0)) : row.data();
    convert_row(reading.kind, reading.options, in, part.width,
                pixels.row(y - reading.box.y) + (part.x - reading.box.x) * pixels.pixel_bytes());
  }
}

Image TiffPixels::read(const ReadOptions& options, const Box& box) const {
  if (options.picked.empty() && base().samples > stored_colours_ && !indexed_ &&
      options.opacity == Opacity::over_white)
    require_no_dye();
  const Reading reading = plan(options, box);
  const TiffDirectory& level = *reading.level;
  const Box& stored = reading.box;
  // As in other formats that are not read by region, a file truncated below the box is an error.
  if (!level.tiled && stored.height < level.height) blocks_.require_complete(level);
  Image pixels(stored.width, stored.height, channels_out(reading.kind, reading.options),
               bits_out(reading.kind, reading.options));
  const std::int64_t right = stored.x + stored.width, bottom = stored.y + stored.height;
  for (std::int64_t y = stored.y / level.block_height; y * level.block_height < bottom; ++y) {
    for (std::int64_t x = stored.x / level.block_width; x * level.block_width < right; ++x)
      read_block(reading, y * level.blocks_across() + x, pixels);
  }
  const Orientation orientation(base().orientation);
  return orientation.upright() ? std::move(pixels) : orientation.apply(pixels);
}

LevelBlock TiffPixels::read_stored(int level_number, const Box& box) const {
  const TiffDirectory& level = levels_[static_cast<std::size_t>(level_number)];
  const Orientation orientation(base().orientation);
  const Box stored = orientation.stored_box(box, level.width, level.height);
  const int bits = level.format == SAMPLEFORMAT_IEEEFP ? 32 : level.bits > 8 ? 16 : 8;
  LevelBlock all(stored.width, stored.height, static_cast<std::size_t>(level.samples), bits);
  const NumberReader number = number_reader(level);
  const auto read_plane = [&](std::int64_t place, int plane) {
    const auto block = blocks_.block(level, plane * level.blocks_per_plane() + place, true);
    const Box area = block_area(level, place), part = common_part(area, stored);
    const int samples = level.block_samples(), bytes = level.sample_bytes();
    for (std::int64_t y = part.y; y < part.y + part.height; ++y) {
      const std::uint8_t* in = block->at(part.x - area.x, y - area.y);
      double* out = all.at(part.x - stored.x, y - stored.y).data() + plane;
      const auto copy_row = [&](const auto& read) {
        // A block has all samples of a pixel, or one.
        const std::size_t step = all.channels / static_cast<std::size_t>(samples);
        for (std::int64_t i = 0; i < part.width * samples; ++i)
          out[i * step] = read(in + i * bytes);
      };
      // The two usual types are read without a call for each sample.
      if (number == number_at<std::uint8_t>) {
        copy_row([](const std::uint8_t* at) { return *at; });
      } else if (number == number_at<std::uint16_t>) {
        copy_row([](const std::uint8_t* at) { return number_at<std::uint16_t>(at); });
      } else {
        copy_row(number);
      }
    }
  };
  const std::int64_t right = stored.x + stored.width, bottom = stored.y + stored.height;
  for (std::int64_t y = stored.y / level.block_height; y * level.block_height < bottom; ++y) {
    for (std::int64_t x = stored.x / level.block_width; x * level.block_width < right; ++x) {
      for (int plane = 0; plane < (level.planes ? level.samples : 1); ++plane)
        read_plane(y * level.blocks_across() + x, plane);
    }
  }
  if (orientation.upright()) return all;
  LevelBlock upright(box.width, box.height, all.channels, bits);
  for (std::int64_t y = 0; y < box.height; ++y) {
    for (std::int64_t x = 0; x < box.width; ++x) {
      const Box from = orientation.stored_box({x, y, 1, 1}, stored.width, stored.height);
      std::ranges::copy(all.at(from.x, from.y), upright.at(x, y).begin());
    }
  }
  return upright;
}

}  // namespace frag
