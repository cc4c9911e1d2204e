// SPDX-License-Identifier: Apache-2.0
//
// The objects of an image, as runs of their pixels, so that those of a slide fit into memory. No
// two objects share a pixel. A value.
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
  std::uint32_t object = 0;  // in an ObjectMap, its place in objects(); before, any key above 0

  bool operator==(const ObjectRun&) const = default;
};

struct MapObject {
  std::uint32_t number = 0;  // from 1
  std::uint8_t class_number = 0;
  std::int64_t area = 0;
  Box box{};
};

// Appends the runs of a row that begins at (x, y). The key 0 is no object.
void add_object_runs(std::span<const std::uint32_t> keys, std::int64_t x, std::int64_t y,
                     std::vector<ObjectRun>& runs);

class ObjectMap {
 public:
  enum class Numbers {
    of_keys,
    by_rows,  // in the order in which the objects end, row by row
  };

  ObjectMap() = default;
  // Runs with one key form an object. They lie within the image, in any order. If two overlap, the
  // one that begins first keeps the pixels.
  ObjectMap(std::int64_t width, std::int64_t height, std::vector<ObjectRun> runs, Numbers numbers);
  // All pixels of each of these classes as one object, which has that class.
  static ObjectMap of_classes(const LabelImage& map, const PerLabel<bool>& classes);

  // Without the classes, as docs/reference/dataset-format.md describes it.
  std::string bytes() const;
  // Errc::bad_input unless they are runs within such an image.
  static ObjectMap from_bytes(std::string_view bytes, std::int64_t width, std::int64_t height);

  std::int64_t width() const { return width_; }
  std::int64_t height() const { return height_; }
  const std::vector<MapObject>& objects() const { return objects_; }  // their numbers ascend
  const std::vector<ObjectRun>& runs() const { return runs_; }        // row by row
  std::size_t memory() const {
    return runs_.size() * sizeof(ObjectRun) + objects_.size() * sizeof(MapObject);
  }

  // Gives each object the class that most of its pixels have in `map`, which may be kUnlabelled.
  void classify(const LabelImage& map);
  // With Numbers::of_keys, the others keep their numbers.
  void erase_if(const std::function<bool(const MapObject&)>& is_unwanted, Numbers numbers);
  // Each set of an object's pixels that hold together by edges or corners, with its class.
  ObjectMap pieces() const;
  // An image whose pixels show these ascending columns and rows. Objects keep their numbers.
  ObjectMap sampled(std::span<const std::int64_t> columns,
                    std::span<const std::int64_t> rows) const;
  // As LabelImage::resized().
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
  // Row by row; 0 where there is no object.
  std::vector<std::uint32_t> numbers_in(const Box& box) const;
  // A grey image of `box`. Pixels within `thickness` of their object's border have its
  // `code_of(place in objects())`, and all others kUnlabelled.
  Image outlines_in(const Box& box, const std::function<std::uint8_t(std::size_t)>& code_of,
                    int thickness = 1) const;

 private:
  // The first run that ends after that pixel.
  std::vector<ObjectRun>::const_iterator first_from(std::int64_t x, std::int64_t y) const;
  void number_keys(Numbers numbers);

  std::int64_t width_ = 0, height_ = 0;
  std::vector<ObjectRun> runs_;
  std::vector<MapObject> objects_;
};

}  // namespace frag
