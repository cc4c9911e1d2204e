// SPDX-License-Identifier: Apache-2.0
//
// The objects of an image (an instance segmentation), stored as runs of their pixels, so that those
// of a slide fit into memory. No two objects share a pixel. A value.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/image/label_image.h"

namespace frag {

// The columns [begin, end) of a row.
struct ObjectRun {
  std::int32_t y = 0, begin = 0, end = 0;
  std::uint32_t object = 0;  // in an ObjectMap: index in objects(); as input: any key above 0

  bool operator==(const ObjectRun&) const = default;
};

struct MapObject {
  std::uint32_t number = 0;  // from 1
  std::uint8_t class_number = 0;
  std::int64_t area = 0;
  Box box{};
};

// Appends to `runs` the runs of equal `keys`, a row of pixels from (x, y). Key 0 is background.
void add_object_runs(std::span<const std::uint32_t> keys, std::int64_t x, std::int64_t y,
                     std::vector<ObjectRun>& runs);

class ObjectMap {
 public:
  enum class Numbers {
    of_keys,  // objects keep their keys as numbers
    by_rows,  // numbered from 1 in the order in which the objects end, row by row
  };

  ObjectMap() = default;
  // Makes an object of all runs with the same key. The runs lie within the image, in any order. If
  // two overlap, the one that begins first keeps the pixels.
  ObjectMap(std::int64_t width, std::int64_t height, std::vector<ObjectRun> runs, Numbers numbers);
  // One object per class that `classes` flags, made of all pixels of that class in `map`.
  static ObjectMap of_classes(const LabelImage& map, const PerLabel<bool>& classes);

  // Serialises the runs and object numbers, not the classes (docs/reference/dataset-format.md).
  std::string bytes() const;
  // Parses the output of bytes(). Errc::bad_input if runs are damaged or lie outside that size.
  static ObjectMap from_bytes(std::string_view bytes, std::int64_t width, std::int64_t height);

  std::int64_t width() const { return width_; }
  std::int64_t height() const { return height_; }
  const std::vector<MapObject>& objects() const { return objects_; }  // sorted by number
  const std::vector<ObjectRun>& runs() const { return runs_; }        // row by row
  std::size_t memory() const {
    return runs_.size() * sizeof(ObjectRun) + objects_.size() * sizeof(MapObject);
  }

  // Gives each object the class that most of its pixels have in `map`, which may be kUnlabelled.
  void classify(const LabelImage& map);
  // Removes the unwanted objects. Numbers::by_rows renumbers the rest; of_keys keeps their numbers.
  void erase_if(const std::function<bool(const MapObject&)>& is_unwanted, Numbers numbers);
  // A map in which each 8-connected component of an object is an object of its own, of that class.
  ObjectMap pieces() const;
  // A map whose pixel (i, j) is (columns[i], rows[j]) here. Both lists ascend; object numbers stay.
  ObjectMap sampled(std::span<const std::int64_t> columns,
                    std::span<const std::int64_t> rows) const;
  // The map resized by nearest neighbour. Objects keep their numbers.
  ObjectMap resized(std::int64_t width, std::int64_t height) const;

  // Visits the parts of the runs that lie within `box`, which may extend beyond the image.
  template <class Visit>
  void for_each_run(const Box& box, const Visit& visit) const {
    const std::int64_t right = box.x + box.width;
    for (auto run = first_from(box.x, box.y); run != runs_.end() && run->y < box.y + box.height;) {
      if (run->begin >= right || run->end <= box.x) {
        run = first_from(box.x, run->y + (run->begin >= right ? 1 : 0));
        continue;
      }
      visit(ObjectRun{run->y, static_cast<std::int32_t>(std::max<std::int64_t>(run->begin, box.x)),
                      static_cast<std::int32_t>(std::min<std::int64_t>(run->end, right)),
                      run->object});
      ++run;
    }
  }
  // The object number of each pixel of `box`, row by row; 0 where there is no object.
  std::vector<std::uint32_t> numbers_in(const Box& box) const;
  // Draws the objects' outlines in `box` as a grey image. Pixels within `thickness` of their
  // object's border get `code_of(index in objects())`, and all others kUnlabelled.
  Image outlines_in(const Box& box, const std::function<std::uint8_t(std::size_t)>& code_of,
                    int thickness = 1) const;

 private:
  // The first run, in row order, that contains the pixel (x, y) or lies after it.
  std::vector<ObjectRun>::const_iterator first_from(std::int64_t x, std::int64_t y) const;
  void number_keys(Numbers numbers);

  std::int64_t width_ = 0, height_ = 0;
  std::vector<ObjectRun> runs_;
  std::vector<MapObject> objects_;
};

}  // namespace frag
