// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/label_image.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/image/equal_runs.h"

namespace frag {
namespace {

constexpr std::size_t kRunBytes = 4;
static_assert(std::endian::native == std::endian::little, "runs are stored as they lie in memory");

std::uint32_t label_run(std::int64_t end, std::uint8_t number) {
  return static_cast<std::uint32_t>(end << 8) | number;
}

std::int64_t end_of_run(std::uint32_t run) {
  return run >> 8;
}

std::uint8_t number_of_run(std::uint32_t run) {
  return static_cast<std::uint8_t>(run);
}

void append_runs(std::vector<std::uint32_t>& runs, const std::uint8_t* numbers,
                 std::int64_t count) {
  const std::int64_t before = runs.empty() ? 0 : end_of_run(runs.back());
  if (!runs.empty() && number_of_run(runs.back()) == numbers[0]) runs.pop_back();
  for (std::int64_t x = 0; x < count;) {
    const std::int64_t end = end_of_equals(numbers, x, count);
    runs.push_back(label_run(before + end, numbers[x]));
    x = end;
  }
}

// The pixel of `from` that has the centre of pixel `at` of `to`.
std::int64_t nearest_pixel(std::int64_t at, std::int64_t to, std::int64_t from) {
  return (2 * at + 1) * from / (2 * to);
}

// The first pixel of `to` whose centre is in pixel `at` of `from`, or after it.
std::int64_t first_pixel_from(std::int64_t at, std::int64_t to, std::int64_t from) {
  return to == from ? at : (2 * at * to + from - 1) / (2 * from);
}

void require_covering(bool fits, std::int64_t width, std::int64_t height) {
  if (fits) return;
  throw Error(Errc::bad_input, "its runs do not cover " + std::to_string(width) + "x" +
                                   std::to_string(height) + " pixels");
}

}  // namespace

LabelImage::LabelImage(std::int64_t width, std::int64_t height)
    : width_(width),
      height_(height),
      runs_(tiles_per_row() * static_cast<std::size_t>((height - 1) / kTile + 1)) {}

std::string LabelImage::bytes() const {
  std::string bytes;
  for (const std::vector<Run>& runs : runs_)
    bytes.append(reinterpret_cast<const char*>(runs.data()), runs.size() * kRunBytes);
  return bytes;
}

LabelImage LabelImage::from_bytes(std::string_view bytes, std::int64_t width, std::int64_t height) {
  LabelImage labels = take_from(bytes, width, height);
  require_covering(bytes.empty(), width, height);
  return labels;
}

LabelImage LabelImage::filled(std::int64_t width, std::int64_t height, std::uint8_t number) {
  LabelImage labels(width, height);
  for (std::size_t tile = 0; tile < labels.tiles(); ++tile) {
    const Box box = labels.box_of(tile);
    labels.runs_[tile] = {label_run(box.width * box.height, number)};
  }
  return labels;
}

LabelImage LabelImage::take_from(std::string_view& bytes, std::int64_t width, std::int64_t height) {
  const auto require = [&](bool fits) { require_covering(fits, width, height); };
  require(width / kTile * (height / kTile) <= std::ssize(bytes));  // before memory is reserved
  LabelImage labels(width, height);
  for (std::size_t tile = 0; tile < labels.tiles(); ++tile) {
    const Box box = labels.box_of(tile);
    std::size_t size = 0;
    for (std::int64_t end = 0; end < box.width * box.height; size += kRunBytes) {
      require(bytes.size() - size >= kRunBytes);
      Run run = 0;
      std::memcpy(&run, bytes.data() + size, kRunBytes);
      require(end_of_run(run) > end && end_of_run(run) <= box.width * box.height);
      end = end_of_run(run);
    }
    labels.runs_[tile].resize(size / kRunBytes);
    std::memcpy(labels.runs_[tile].data(), bytes.data(), size);
    bytes.remove_prefix(size);
  }
  return labels;
}

Box LabelImage::box_of(std::size_t tile) const {
  const auto x = static_cast<std::int64_t>(tile % tiles_per_row()) * kTile;
  const auto y = static_cast<std::int64_t>(tile / tiles_per_row()) * kTile;
  return {x, y, std::min(kTile, width_ - x), std::min(kTile, height_ - y)};
}

std::size_t LabelImage::memory() const {
  std::size_t bytes = runs_.size() * sizeof(std::vector<Run>);
  for (const std::vector<Run>& runs : runs_) bytes += runs.capacity() * sizeof(Run);
  return bytes;
}

void LabelImage::set(std::size_t tile, const Image& numbers) {
  std::vector<Run>& runs = runs_[tile];
  runs.clear();
  for (std::int64_t y = 0; y < numbers.height(); ++y)
    append_runs(runs, numbers.row(y), numbers.width());
  runs.shrink_to_fit();
}

void LabelImage::add_row(std::int64_t y, const std::uint8_t* numbers) {
  std::size_t tile = static_cast<std::size_t>(y / kTile) * tiles_per_row();
  for (std::int64_t x = 0; x < width_; x += kTile)
    append_runs(runs_[tile++], numbers + x, std::min(kTile, width_ - x));
}

void LabelImage::renumber(const PerLabel<std::uint8_t>& numbers) {
  for (std::vector<Run>& runs : runs_) {
    for (Run& run : runs) run = label_run(end_of_run(run), numbers[number_of_run(run)]);
  }
}

PerLabel<std::uint64_t> LabelImage::areas() const {
  PerLabel<std::uint64_t> areas{};
  for (const std::vector<Run>& runs : runs_) {
    std::int64_t before = 0;
    for (const Run run : runs) {
      areas[number_of_run(run)] += static_cast<std::uint64_t>(end_of_run(run) - before);
      before = end_of_run(run);
    }
  }
  return areas;
}

bool LabelImage::may_have(const Box& box, const PerLabel<bool>& numbers) const {
  const auto is_wanted = [&numbers](Run run) { return numbers[number_of_run(run)]; };
  for (std::int64_t row = box.y / kTile; row * kTile < box.y + box.height; ++row) {
    for (std::int64_t column = box.x / kTile; column * kTile < box.x + box.width; ++column) {
      if (std::ranges::any_of(runs_[row * tiles_per_row() + column], is_wanted)) return true;
    }
  }
  return false;
}

// Calls take(number, end) for the runs in the columns [left, right) of a row; `end` is the column
// after the run.
template <class Take>
void LabelImage::for_each_run(std::int64_t y, std::int64_t left, std::int64_t right,
                              const Take& take) const {
  const std::size_t first_tile = static_cast<std::size_t>(y / kTile) * tiles_per_row();
  for (std::int64_t x = left; x < right;) {
    const std::vector<Run>& runs = runs_[first_tile + static_cast<std::size_t>(x / kTile)];
    const std::int64_t tile_left = x - x % kTile, edge = std::min(kTile, width_ - tile_left);
    const std::int64_t shift =
        y % kTile * edge - tile_left;  // from a column to a place in the tile
    const std::int64_t end = std::min(right, tile_left + edge);
    for (auto run = std::ranges::upper_bound(runs, label_run(x + shift, UINT8_MAX)); x < end;
         ++run) {
      if (run == runs.end()) throw Error(Errc::internal, "labels were read before they were set");
      x = std::min(end_of_run(*run) - shift, end);
      take(number_of_run(*run), x);
    }
  }
}

// Every fragment needs this, so it searches once in each tile, and not in each row.
Image LabelImage::part(const Box& box) const {
  Image numbers(box.width, box.height, 1);
  for (std::int64_t top = box.y; top < box.y + box.height; top += kTile - top % kTile) {
    for (std::int64_t left = box.x; left < box.x + box.width; left += kTile - left % kTile) {
      const auto tile = static_cast<std::size_t>(top / kTile * tiles_per_row() + left / kTile);
      const Box own = box_of(tile);
      const std::vector<Run>& runs = runs_[tile];
      const std::int64_t count = std::min(own.x + own.width, box.x + box.width) - left;
      const std::int64_t bottom = std::min(own.y + own.height, box.y + box.height);
      const auto place_of = [&](std::int64_t y) { return (y - own.y) * own.width + left - own.x; };
      if (runs.empty() || end_of_run(runs.back()) < place_of(bottom - 1) + count)
        throw Error(Errc::internal, "labels were read before they were set");
      auto run = std::ranges::upper_bound(runs, label_run(place_of(top), UINT8_MAX));
      for (std::int64_t y = top; y < bottom; ++y) {
        std::uint8_t* row = numbers.row(y - box.y) + (left - box.x);
        for (std::int64_t x = 0; x < count;) {
          while (end_of_run(*run) <= place_of(y) + x) ++run;
          const std::int64_t end = std::min(end_of_run(*run) - place_of(y), count);
          row[x] = number_of_run(*run);  // in a map of depths, most runs end here
          if (end > x + 1) std::fill(row + x, row + end, row[x]);
          x = end;
        }
      }
    }
  }
  return numbers;
}

Image LabelImage::resized(std::int64_t width, std::int64_t height) const {
  return resized(width, height, {0, 0, width, height});
}

Image LabelImage::resized(std::int64_t width, std::int64_t height, const Box& box) const {
  Image numbers(box.width, box.height, 1);
  const std::int64_t left = nearest_pixel(box.x, width, width_);
  const std::int64_t right = nearest_pixel(box.x + box.width - 1, width, width_) + 1;
  for (std::int64_t y = 0; y < box.height; ++y) {
    std::int64_t filled = 0;
    for_each_run(nearest_pixel(box.y + y, height, height_), left, right,
                 [&](std::uint8_t number, std::int64_t end) {
                   const std::int64_t to =
                       std::min(first_pixel_from(end, width, width_) - box.x, box.width);
                   std::fill(numbers.row(y) + filled, numbers.row(y) + to, number);
                   filled = to;
                 });
  }
  return numbers;
}

void for_each_row(const LabelImage& labels,
                  const std::function<void(std::int64_t, const std::uint8_t*)>& visit) {
  constexpr std::int64_t kRowsAtOnce = 64;
  for (std::int64_t top = 0; top < labels.height(); top += kRowsAtOnce) {
    const Image band =
        labels.part({0, top, labels.width(), std::min(kRowsAtOnce, labels.height() - top)});
    for (std::int64_t y = 0; y < band.height(); ++y) visit(top + y, band.row(y));
  }
}

Image resize_labels(const Image& numbers, std::int64_t width, std::int64_t height) {
  std::vector<std::int64_t> columns(static_cast<std::size_t>(width));
  for (std::int64_t x = 0; x < width; ++x) columns[x] = nearest_pixel(x, width, numbers.width());
  Image resized(width, height, 1);
  for (std::int64_t y = 0; y < height; ++y) {
    const std::uint8_t* row = numbers.row(nearest_pixel(y, height, numbers.height()));
    std::ranges::transform(columns, resized.row(y), [row](std::int64_t x) { return row[x]; });
  }
  return resized;
}

}  // namespace frag
