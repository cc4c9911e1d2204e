// SPDX-License-Identifier: Apache-2.0
//
// Reads a mask in any format as a LabelMap. Errc::bad_input names the mask. An object belongs to
// one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/labels/masks/label_map.h"
#include "libfrag/labels/masks/mask_areas.h"
#include "libfrag/labels/masks/mask_page.h"

namespace frag {

// The mask has only the rule's `blank`, so its image has no labels. That is no fault.
struct BlankMask : Error {
  BlankMask() : Error(Errc::bad_input, "nothing is painted in its mask") {}
};

// Programs that shrink files turn a grey mask into a palette of its few greys, in any order. Tells
// whether `mask` is such a file, with the help of the values that classes have, if they are known.
bool palette_means_greys(MaskPage& mask, const MaskValues& named);

class MaskFile {
 public:
  // `rule` must outlive it. Errc::bad_input if no page of the mask is for `source`.
  MaskFile(const std::filesystem::path& path, const MaskedPage& source, const LabelRule& rule);

  std::int64_t width() const { return page_.width(); }
  std::int64_t height() const { return page_.height(); }
  bool is_turned() const { return page_.is_turned(); }
  // The names for the numbers of read().
  const std::vector<std::string>& classes() const { return classes_; }

  // The raster of `grid` must be the mask. Errc::bad_input lists the mask's values if none of them
  // is a class; BlankMask. `pixels` is as for LabelMapBuilder.
  LabelMap read(const CellGrid& grid, LabelImage* pixels = nullptr);
  // After read(): each value of a class that is_ground() is not, at the size of the source. If the
  // mask repeats its values, each connected piece is an object instead.
  ObjectMap read_objects(const CellGrid& grid);
  // After both: what the user should know.
  const std::vector<std::string>& notes() const { return notes_; }

 private:
  MaskPage open(const std::filesystem::path& path, const MaskedPage& source) const;
  LabelMap read_classes(const CellGrid& grid, LabelImage* pixels);
  std::uint8_t class_of(MaskColour value) const;
  std::uint8_t class_of_transparent();
  MaskAreas areas();
  [[noreturn]] void refuse(const Error& error) const;

  std::string name_;
  const LabelRule& rule_;
  MaskValues named_;  // of all classes
  std::vector<std::string> classes_;
  std::uint8_t rest_ = LabelMap::kNone;
  MaskPage page_;
  std::vector<std::string> notes_;
};

}  // namespace frag
