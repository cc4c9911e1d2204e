// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/object_map.h"

#include <array>
#include <map>
#include <numeric>
#include <ranges>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/image/equal_runs.h"

namespace frag {
namespace {

constexpr std::size_t kWordsOfObjectRun = 4;

ObjectRun object_run(std::int64_t y, std::int64_t begin, std::int64_t end, std::uint32_t key) {
  return {static_cast<std::int32_t>(y), static_cast<std::int32_t>(begin),
          static_cast<std::int32_t>(end), key};
}

bool begins_before(const ObjectRun& one, const ObjectRun& other) {
  return std::tie(one.y, one.begin, one.object) < std::tie(other.y, other.begin, other.object);
}

// Afterwards, no runs overlap, and no two of one key meet in a row.
void settle_runs(std::vector<ObjectRun>& runs) {
  if (!std::ranges::is_sorted(runs, begins_before)) std::ranges::sort(runs, begins_before);
  std::size_t kept = 0;
  for (ObjectRun run : runs) {
    ObjectRun* const last = kept > 0 && runs[kept - 1].y == run.y ? &runs[kept - 1] : nullptr;
    if (last != nullptr) run.begin = std::max(run.begin, last->end);
    if (run.begin >= run.end) continue;
    if (last != nullptr && last->end == run.begin && last->object == run.object) {
      last->end = run.end;
    } else {
      runs[kept++] = run;
    }
  }
  runs.resize(kept);
}

std::vector<std::int64_t> nearest_pixels(std::int64_t to, std::int64_t from) {
  std::vector<std::int64_t> places;
  places.reserve(static_cast<std::size_t>(to));
  for (std::int64_t at = 0; at < to; ++at) places.push_back((2 * at + 1) * from / (2 * to));
  return places;
}

}  // namespace

void add_object_runs(std::span<const std::uint32_t> keys, std::int64_t x, std::int64_t y,
                     std::vector<ObjectRun>& runs) {
  for (std::int64_t begin = 0, end = 0; begin < std::ssize(keys); begin = end) {
    end = end_of_equals(keys.data(), begin, std::ssize(keys));
    if (keys[begin] != 0) runs.push_back(object_run(y, x + begin, x + end, keys[begin]));
  }
}

ObjectMap::ObjectMap(std::int64_t width, std::int64_t height, std::vector<ObjectRun> runs,
                     Numbers numbers)
    : width_(width), height_(height), runs_(std::move(runs)) {
  settle_runs(runs_);
  number_keys(numbers);
  for (const ObjectRun& run : runs_) {
    MapObject& one = objects_[run.object];
    const Box own{run.begin, run.y, run.end - run.begin, 1};
    one.box = one.area == 0 ? own : box_around(one.box, own);
    one.area += run.end - run.begin;
  }
}

void ObjectMap::number_keys(Numbers numbers) {
  std::unordered_map<std::uint32_t, std::uint32_t> places;
  std::vector<std::uint32_t> keys;
  for (std::size_t i = runs_.size(); i-- > 0;) {
    if (places.try_emplace(runs_[i].object).second) keys.push_back(runs_[i].object);
  }
  std::ranges::reverse(keys);
  if (numbers == Numbers::of_keys) std::ranges::sort(keys);
  for (const std::uint32_t key : keys) {
    const auto place = static_cast<std::uint32_t>(objects_.size());
    places[key] = place;
    objects_.push_back({numbers == Numbers::of_keys ? key : place + 1});
  }
  for (ObjectRun& run : runs_) run.object = places[run.object];
}

ObjectMap ObjectMap::of_classes(const LabelImage& map, const PerLabel<bool>& classes) {
  std::vector<ObjectRun> runs;
  const std::int64_t width = map.width();
  for_each_row(map, [&](std::int64_t y, const std::uint8_t* row) {
    for (std::int64_t begin = 0, end = 0; begin < width; begin = end) {
      end = end_of_equals(row, begin, width);
      if (classes[row[begin]]) runs.push_back(object_run(y, begin, end, row[begin] + 1U));
    }
  });
  ObjectMap made(width, map.height(), std::move(runs), Numbers::of_keys);
  for (MapObject& one : made.objects_) one.class_number = static_cast<std::uint8_t>(one.number - 1);
  return made;
}

std::string ObjectMap::bytes() const {
  std::string bytes;
  for (const auto& [y, begin, end, object] : runs_) {
    for (const std::int64_t word :
         std::array<std::int64_t, kWordsOfObjectRun>{y, begin, end, objects_[object].number}) {
      for (int shift = 0; shift < 32; shift += 8) bytes += static_cast<char>(word >> shift);
    }
  }
  return bytes;
}

ObjectMap ObjectMap::from_bytes(std::string_view bytes, std::int64_t width, std::int64_t height) {
  std::vector<ObjectRun> runs;
  std::pair<std::int64_t, std::int64_t> reached;
  while (!bytes.empty()) {
    std::array<std::int64_t, kWordsOfObjectRun> words{};
    const std::size_t size = std::min(bytes.size(), 4 * words.size());
    for (std::size_t i = 0; i < size; ++i)
      words[i / 4] |= std::int64_t{static_cast<std::uint8_t>(bytes[i])} << (8 * (i % 4));
    const auto [y, begin, end, number] = words;
    if (size < 4 * words.size() || std::pair(y, begin) < reached || y >= height || begin >= end ||
        end > width || number == 0)
      throw Error(Errc::bad_input, "the runs of its objects are damaged");
    reached = {y, end};
    runs.push_back(object_run(y, begin, end, static_cast<std::uint32_t>(number)));
    bytes.remove_prefix(size);
  }
  return {width, height, std::move(runs), Numbers::of_keys};
}

void ObjectMap::classify(const LabelImage& map) {
  // The areas of each object's classes. Most have only the class of their first pixel.
  std::vector<std::int64_t> of_first(objects_.size());
  std::map<std::pair<std::uint32_t, std::uint8_t>, std::int64_t> of_others;
  for (std::size_t tile = 0; tile < map.tiles(); ++tile) {
    const Box box = map.box_of(tile);
    Image classes;
    for_each_run(box, [&](const ObjectRun& run) {
      if (classes.empty()) classes = map.part(box);
      const std::uint8_t* const row = classes.row(run.y - box.y);
      for (std::int64_t begin = run.begin - box.x, end = begin; begin < run.end - box.x;
           begin = end) {
        end = end_of_equals(row, begin, run.end - box.x);
        MapObject& one = objects_[run.object];
        if (of_first[run.object] == 0) one.class_number = row[begin];
        (row[begin] == one.class_number ? of_first[run.object]
                                        : of_others[{run.object, row[begin]}]) += end - begin;
      }
    });
  }
  for (const auto& [key, area] : of_others) {
    const auto& [object, number] = key;
    std::uint8_t& best = objects_[object].class_number;
    // Of equal areas, the lower class wins.
    if (std::pair(area, best) < std::pair(of_first[object], number)) continue;
    of_first[object] = area;
    best = number;
  }
}

void ObjectMap::erase_if(const std::function<bool(const MapObject&)>& is_unwanted,
                         Numbers numbers) {
  constexpr std::uint32_t kErased = UINT32_MAX;
  std::vector<std::uint32_t> places;
  std::vector<MapObject> kept;
  for (const MapObject& one : objects_) {
    places.push_back(is_unwanted(one) ? kErased : static_cast<std::uint32_t>(kept.size()));
    if (places.back() == kErased) continue;
    kept.push_back(one);
    if (numbers == Numbers::by_rows) kept.back().number = places.back() + 1;
  }
  objects_ = std::move(kept);
  for (ObjectRun& run : runs_) run.object = places[run.object];
  std::erase_if(runs_, [](const ObjectRun& run) { return run.object == kErased; });
}

ObjectMap ObjectMap::pieces() const {
  std::vector<std::uint32_t> parents(runs_.size());
  std::iota(parents.begin(), parents.end(), 0U);
  const auto root_of = [&parents](std::size_t i) {
    while (parents[i] != i) i = parents[i] = parents[parents[i]];
    return static_cast<std::uint32_t>(i);
  };
  for (std::size_t i = 0, first = 0; i < runs_.size(); ++i) {
    const ObjectRun& run = runs_[i];
    while (std::pair(runs_[first].y, runs_[first].end) < std::pair(run.y - 1, run.begin)) ++first;
    for (std::size_t j = first; runs_[j].y < run.y && runs_[j].begin <= run.end; ++j) {
      if (runs_[j].object == run.object) parents[root_of(j)] = root_of(i);
    }
  }
  std::vector<ObjectRun> runs = runs_;
  for (std::size_t i = 0; i < runs.size(); ++i) runs[i].object = root_of(i) + 1;
  ObjectMap made(width_, height_, std::move(runs), Numbers::by_rows);
  for (std::size_t i = 0; i < runs_.size(); ++i)  // it has the same runs
    made.objects_[made.runs_[i].object].class_number = objects_[runs_[i].object].class_number;
  return made;
}

ObjectMap ObjectMap::sampled(std::span<const std::int64_t> columns,
                             std::span<const std::int64_t> rows) const {
  if (std::ranges::equal(columns, std::views::iota(0L, width_)) &&
      std::ranges::equal(rows, std::views::iota(0L, height_)) &&
      std::ranges::is_sorted(objects_, {}, &MapObject::number))
    return *this;
  const auto column_at = [columns](std::int64_t x) {
    return std::ranges::lower_bound(columns, x) - columns.begin();
  };
  std::vector<ObjectRun> runs;
  std::int64_t y = 0;
  for (const std::int64_t row : rows) {
    for_each_run({0, row, width_, 1}, [&](const ObjectRun& run) {
      runs.push_back(
          object_run(y, column_at(run.begin), column_at(run.end), objects_[run.object].number));
    });
    ++y;
  }
  ObjectMap made(std::ssize(columns), std::ssize(rows), std::move(runs), Numbers::of_keys);
  for (MapObject& one : made.objects_)
    one.class_number =
        std::ranges::lower_bound(objects_, one.number, {}, &MapObject::number)->class_number;
  return made;
}

ObjectMap ObjectMap::resized(std::int64_t width, std::int64_t height) const {
  return sampled(nearest_pixels(width, width_), nearest_pixels(height, height_));
}

std::vector<ObjectRun>::const_iterator ObjectMap::first_from(std::int64_t x, std::int64_t y) const {
  return std::ranges::partition_point(
      runs_, [=](const ObjectRun& run) { return run.y < y || (run.y == y && run.end <= x); });
}

std::vector<std::uint32_t> ObjectMap::numbers_in(const Box& box) const {
  std::vector<std::uint32_t> numbers(static_cast<std::size_t>(box.width * box.height));
  for_each_run(box, [&](const ObjectRun& run) {
    std::fill_n(numbers.begin() + (run.y - box.y) * box.width + run.begin - box.x,
                run.end - run.begin, objects_[run.object].number);
  });
  return numbers;
}

Image ObjectMap::outlines_in(const Box& box,
                             const std::function<std::uint8_t(std::size_t)>& code_of,
                             int thickness) const {
  const Box around = widened(box, thickness);
  const std::vector<std::uint32_t> numbers = numbers_in(around);
  Image outlines(box.width, box.height, 1);
  for (std::int64_t y = 0; y < box.height; ++y)
    std::fill_n(outlines.row(y), box.width, kUnlabelled);
  for_each_run(box, [&](const ObjectRun& run) {
    const std::uint8_t code = code_of(run.object);
    for (std::int64_t x = run.begin; x < run.end; ++x) {
      const std::uint32_t* own = numbers.data() + (run.y - around.y) * around.width + x - around.x;
      for (std::int64_t by = 1; by <= thickness; ++by) {
        if (own[by] != *own || own[-by] != *own || own[by * around.width] != *own ||
            own[-by * around.width] != *own)
          outlines.row(run.y - box.y)[x - box.x] = code;
      }
    }
  });
  return outlines;
}

}  // namespace frag
