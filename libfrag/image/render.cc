// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/render.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <initializer_list>
#include <span>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/image/rotation/render_kernel.h"
#include "libfrag/image/rotation/runs.h"

namespace frag {
namespace {

// A position among the pixel centres of the source, in 1/2^P pixel.
struct Place {
  std::int64_t x, y;
};

Place operator+(Place a, Place b) {
  return {a.x + b.x, a.y + b.y};
}

// The positions of a frame's samples: px and py of render.h.
class Places {
 public:
  Places(std::int64_t width, std::int64_t height, int sample_bits, const Angle& angle,
         const TileFrame& frame)
      : bits_(place_bits(sample_bits)),
        c_(angle.cosine),
        s_(angle.sine),
        left_(frame.x + kSubpixel / 2),
        top_(frame.y + kSubpixel / 2),
        middle_{(width - 1) << (bits_ - 1), (height - 1) << (bits_ - 1)} {}

  // P, and the length of a pixel.
  int bits() const { return bits_; }
  std::int64_t one() const { return std::int64_t{1} << bits_; }

  // The position of the frame's pixel (u, v): the sum of a part for its column and one for its row.
  Place at(std::int64_t u, std::int64_t v) const { return column(u) + row(v); }
  Place column(std::int64_t u) const {
    const std::int64_t x = left_ + u * kSubpixel;
    return {rounded(c_ * x), rounded(s_ * x)};
  }
  Place row(std::int64_t v) const {
    const std::int64_t y = top_ + v * kSubpixel;
    return {middle_.x - rounded(s_ * y), middle_.y + rounded(c_ * y)};
  }

 private:
  // Rounds a product with 42 fractional bits: 12 from the frame and 30 from the sine or cosine.
  std::int64_t rounded(std::int64_t product) const {
    const int drop = 42 - bits_;
    return (product + (std::int64_t{1} << (drop - 1))) >> drop;
  }

  int bits_;
  std::int64_t c_, s_;
  std::int64_t left_, top_;
  Place middle_;
};

struct Reach {
  Place least, most;
};

Reach reach_of(std::initializer_list<Place> places) {
  Reach reach{*places.begin(), *places.begin()};
  for (const Place& place : places) {
    reach.least = {std::min(reach.least.x, place.x), std::min(reach.least.y, place.y)};
    reach.most = {std::max(reach.most.x, place.x), std::max(reach.most.y, place.y)};
  }
  return reach;
}

// Positions are monotonic along rows and columns, so the corners bound all of them.
Reach reach_of(const Places& places, std::int64_t width, std::int64_t height) {
  const std::int64_t right = width - 1, bottom = height - 1;
  return reach_of(
      {places.at(0, 0), places.at(right, 0), places.at(0, bottom), places.at(right, bottom)});
}

bool holds(const SourceWindow& window, const Box& box) {
  return box.x >= window.x && box.y >= window.y &&
         box.x + box.width <= window.x + window.pixels.width() &&
         box.y + box.height <= window.y + window.pixels.height();
}

// Renders at any angle. Divides the output into columns of at most kRunLength samples, whose rows
// are the runs.
class RunRenderer {
 public:
  RunRenderer(const SourceWindow& source, const Places& places, Image& out)
      : source_(source),
        places_(places),
        out_(out),
        layout_{source.pixels.row(0), source.pixels.stride(), source.pixels.channels(),
                source.pixels.bits(), source.pixels.height() + Image::kPadRows},
        half_(half_weight(layout_.bits)),
        all_inside_(inside(reach_of(places, out.width(), out.height()))) {}

  void render() {
    for (std::int64_t u = 0; u < out_.width(); u += kRunLength) {
      render_column(u, std::min(kRunLength, out_.width() - u));
    }
  }

 private:
  void render_column(std::int64_t first, std::int64_t count) {
    const Place from = places_.column(first), to = places_.column(first + count - 1);
    const Place least = reach_of({from, to}).least;
    tabulate(first, count, least);
    std::array<Run, kRunLength> runs;
    std::size_t ready = 0;
    const auto flush = [&] {
      if (has_kernel_)
        render_runs(layout_, columns_, std::span(runs).first(std::exchange(ready, 0)));
    };
    for (std::int64_t v = 0; v < out_.height(); ++v) {
      const Place row = places_.row(v);
      if (has_kernel_ && (all_inside_ || inside(reach_of({from + row, to + row})))) {
        runs[ready++] = run_at(least + row, out_.row(v) + first * out_.pixel_bytes());
        if (ready == runs.size()) flush();
      } else {
        flush();
        render_clamped(first, count, v);
      }
    }
    flush();
  }

  Run run_at(Place least, std::uint8_t* out) const {
    const Place at = {least.x + half_, least.y + half_};
    const std::int64_t fraction = places_.one() - 1;
    return {(at.x >> places_.bits()) - source_.x, (at.y >> places_.bits()) - source_.y,
            static_cast<std::int32_t>(at.x & fraction), static_cast<std::int32_t>(at.y & fraction),
            out};
  }

  void tabulate(std::int64_t first, std::int64_t count, Place least) {
    columns_.count = count;
    for (std::int64_t u = 0; u < count + kMaxLanes; ++u) {
      const Place place = places_.column(first + std::min(u, count - 1));
      columns_.x[u] = static_cast<std::int32_t>(place.x - least.x);
      columns_.y[u] = static_cast<std::int32_t>(place.y - least.y);
    }
  }

  // True if no rounded position needs clamping.
  bool inside(const Reach& reach) const {
    const std::int64_t weight = places_.one() >> weight_bits(layout_.bits);
    const auto fits = [this, weight](std::int64_t least, std::int64_t most, std::int64_t edge) {
      return least + half_ >= 0 && most + half_ < (edge - 1) * places_.one() + weight;
    };
    return fits(reach.least.x, reach.most.x, source_.source_width) &&
           fits(reach.least.y, reach.most.y, source_.source_height);
  }

  // Renders a run of dyes, or one that touches the edge of the source. In tiles, that happens only
  // within 1/50 degree of a right angle.
  void render_clamped(std::int64_t first, std::int64_t count, std::int64_t v) {
    const int bits = weight_bits(layout_.bits);
    const auto clamped = [this, bits](std::int64_t place, std::int64_t edge) {
      const std::int64_t rounded = (place + half_) >> (places_.bits() - bits);
      return std::clamp<std::int64_t>(rounded, 0, (edge - 1) << bits);
    };
    const std::int64_t fraction = (std::int64_t{1} << bits) - 1;
    for (std::int64_t u = first; u < first + count; ++u) {
      const Place place = places_.at(u, v);
      const std::int64_t x = clamped(place.x, source_.source_width);
      const std::int64_t y = clamped(place.y, source_.source_height);
      render_sample(layout_, layout_.at((x >> bits) - source_.x, (y >> bits) - source_.y),
                    static_cast<std::int32_t>(x & fraction),
                    static_cast<std::int32_t>(y & fraction), out_.row(v) + u * out_.pixel_bytes());
    }
  }

  const SourceWindow& source_;
  const Places& places_;
  Image& out_;
  const PixelLayout layout_;
  const std::int64_t half_;
  const bool all_inside_;
  const bool has_kernel_ = out_.channels() == 1 || out_.pixel_bytes() == 3;
  RunColumns columns_;
};

// Copies pixels. `per_column` and `per_row` are the distances in the source, in bytes, between
// output pixels that are neighbours in a row or column. Works in small squares for the cache's
// sake, because one direction changes the source row at each step.
template <std::int64_t kPixelBytes>  // 0: those of `out`
void copy_pixels(const std::uint8_t* from, std::int64_t per_column, std::int64_t per_row,
                 Image& out) {
  constexpr std::int64_t kSquare = 32;
  const std::int64_t bytes = kPixelBytes > 0 ? kPixelBytes : out.pixel_bytes();
  for (std::int64_t top = 0; top < out.height(); top += kSquare) {
    for (std::int64_t left = 0; left < out.width(); left += kSquare) {
      const std::int64_t bottom = std::min(top + kSquare, out.height());
      const std::int64_t right = std::min(left + kSquare, out.width());
      for (std::int64_t v = top; v < bottom; ++v) {
        const std::uint8_t* pixel = from + v * per_row + left * per_column;
        std::uint8_t* to = out.row(v) + left * bytes;
        for (std::int64_t u = left; u < right; ++u, pixel += per_column, to += bytes)
          std::memcpy(to, pixel, static_cast<std::size_t>(bytes));
      }
    }
  }
}

// Copies at multiples of 90 degrees, where every position is a pixel of the source. (x, y) is that
// of the first output pixel.
void copy_right_angle(const SourceWindow& source, const Angle& angle, std::int64_t x,
                      std::int64_t y, Image& out) {
  const std::int64_t c = angle.cosine / kOne, s = angle.sine / kOne;
  const std::int64_t pixel = source.pixels.pixel_bytes(), stride = source.pixels.stride();
  const std::uint8_t* from = source.pixels.row(y - source.y) + (x - source.x) * pixel;
  if (c == 1) {
    const auto row_bytes = static_cast<std::size_t>(out.width() * pixel);
    for (std::int64_t v = 0; v < out.height(); ++v)
      std::memcpy(out.row(v), from + v * stride, row_bytes);
    return;
  }
  const std::int64_t per_column = c * pixel + s * stride, per_row = c * stride - s * pixel;
  if (pixel == 1) return copy_pixels<1>(from, per_column, per_row, out);
  if (pixel == 2) return copy_pixels<2>(from, per_column, per_row, out);
  if (pixel == 3) return copy_pixels<3>(from, per_column, per_row, out);
  copy_pixels<0>(from, per_column, per_row, out);
}

// True if all positions are pixels of the source.
bool is_copy(std::int64_t width, std::int64_t height, const Angle& angle, const Places& places,
             const TileFrame& frame) {
  if (angle.cosine % kOne != 0 || angle.sine % kOne != 0) return false;
  const Reach reach = reach_of(places, frame.width, frame.height);
  const std::int64_t one = places.one();
  return ((reach.least.x | reach.least.y) & (one - 1)) == 0 && reach.least.x >= 0 &&
         reach.least.y >= 0 && reach.most.x <= (width - 1) * one &&
         reach.most.y <= (height - 1) * one;
}

// Writes the labels at the positions column + row, which are rounded down to pixels of `labels`.
class NearestRows {
 public:
  NearestRows(const Image& labels, std::vector<Place> columns)
      : labels_(labels), columns_(std::move(columns)) {
    for (const Place& column : columns_) {
      const LabelPlace place = among_labels(column);
      table_.offset.push_back(place.offset);
      table_.x.push_back(place.x);
      table_.y.push_back(place.y);
    }
  }

  void copy(Place row, std::uint8_t* out) const {
    const std::uint8_t* first = labels_.row(0);
    if (is_inside(columns_.front() + row) && is_inside(columns_.back() + row)) {
      const auto stride = static_cast<std::uint32_t>(labels_.stride());
      return copy_labels(first, stride, table_, among_labels(row), out);
    }
    for (const Place& column : columns_)
      *out++ = is_inside(column + row) ? first[among_labels(column + row).offset] : kUnlabelled;
  }

 private:
  static constexpr int kBits = place_bits(8);

  LabelPlace among_labels(Place at) const {
    constexpr std::int64_t kFraction = (std::int64_t{1} << kBits) - 1;
    return {static_cast<std::uint32_t>((at.y >> kBits) * labels_.stride() + (at.x >> kBits)),
            static_cast<std::int32_t>(at.x & kFraction),
            static_cast<std::int32_t>(at.y & kFraction)};
  }
  bool is_inside(Place at) const {
    return at.x >= 0 && at.y >= 0 && at.x >> kBits < labels_.width() &&
           at.y >> kBits < labels_.height();
  }

  const Image& labels_;
  const std::vector<Place> columns_;
  LabelColumns table_;
};

}  // namespace

Box window_of_tile(std::int64_t width, std::int64_t height, const Angle& angle,
                   const TileFrame& frame) {
  const Places places(width, height, 16, angle, frame);
  const Reach reach = reach_of(places, frame.width, frame.height);
  // Positions of 8-bit samples are rounded more coarsely, by less than 1/2048 pixel. A plain copy
  // gets no slack; with it, a slide would also decode the eight blocks around an upright fragment.
  const std::int64_t slack = is_copy(width, height, angle, places, frame) ? 0 : places.one() / 2048;
  const auto pixel = [&](std::int64_t place, std::int64_t edge) {
    return std::clamp<std::int64_t>(place >> places.bits(), 0, edge - 1);
  };
  const std::int64_t x = pixel(reach.least.x - slack, width),
                     y = pixel(reach.least.y - slack, height);
  return {x, y, pixel(reach.most.x + slack + places.one() - 1, width) + 1 - x,
          pixel(reach.most.y + slack + places.one() - 1, height) + 1 - y};
}

void render_tile(const SourceWindow& source, const Angle& angle, const TileFrame& frame,
                 Image& out) {
  if (!holds(source, window_of_tile(source.source_width, source.source_height, angle, frame))) {
    throw Error(Errc::internal, "a tile needs pixels that were not read from the source");
  }
  if (out.width() != frame.width || out.height() != frame.height ||
      out.channels() != source.pixels.channels() || out.bits() != source.pixels.bits()) {
    throw Error(Errc::internal, "the output image of a tile has the wrong size or kind");
  }
  const Places places(source.source_width, source.source_height, source.pixels.bits(), angle,
                      frame);
  if (is_copy(source.source_width, source.source_height, angle, places, frame)) {
    const Place first = places.at(0, 0);
    return copy_right_angle(source, angle, first.x >> places.bits(), first.y >> places.bits(), out);
  }
  RunRenderer(source, places, out).render();
}

void render_tile(const Image& source, const Angle& angle, const TileFrame& frame, Image& out) {
  render_tile(SourceWindow(source), angle, frame, out);
}

Image render_tile(const SourceWindow& source, const Angle& angle, const TileFrame& frame) {
  Image out(frame.width, frame.height, source.pixels.channels(), source.pixels.bits());
  render_tile(source, angle, frame, out);
  return out;
}

Image render_tile(const Image& source, const Angle& angle, const TileFrame& frame) {
  return render_tile(SourceWindow(source), angle, frame);
}

Image render_labels(const LabelImage& labels, const Angle& angle, const TileFrame& frame) {
  const Box box = window_of_tile(labels.width(), labels.height(), angle, frame);
  const Image part = labels.part(box);
  return render_labels({part, box.x, box.y, labels.width(), labels.height()}, angle, frame);
}

Image render_labels(const SourceWindow& labels, const Angle& angle, const TileFrame& frame) {
  const Places places(labels.source_width, labels.source_height, 8, angle, frame);
  if (is_copy(labels.source_width, labels.source_height, angle, places, frame))
    return render_tile(labels, angle, frame);

  // Positions count from the window's corner, and are shifted so that they round to the nearest.
  const std::int64_t one = places.one();
  const Place shift{one / 2 - labels.x * one, one / 2 - labels.y * one};
  std::vector<Place> columns(static_cast<std::size_t>(frame.width));
  for (std::int64_t u = 0; u < frame.width; ++u) columns[u] = places.column(u) + shift;
  Image out(frame.width, frame.height, 1);
  const NearestRows rows(labels.pixels, std::move(columns));
  for (std::int64_t v = 0; v < frame.height; ++v) rows.copy(places.row(v), out.row(v));
  return out;
}

const char* rendering_instructions() {
  return instruction_set();
}

}  // namespace frag
