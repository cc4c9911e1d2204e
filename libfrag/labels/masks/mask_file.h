// SPDX-License-Identifier: Apache-2.0
//
// Reads a mask in any format as a LabelMap. Errc::bad_input names the mask. Not thread-safe.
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

// Thrown for a mask with only the rule's `blank` value: its image is unlabelled, which is no fault.
struct BlankMask : Error {
  BlankMask() : Error(Errc::bad_input, "nothing is painted in its mask") {}
};

// Whether the greys of the mask's palette are its values, and not the indices: programs that shrink
// files turn a grey mask into a palette in any order. `named` has the classes' values, if known.
bool palette_means_greys(MaskPage& mask, const MaskValues& named);

class MaskFile {
 public:
  // Opens the mask's page for `source`, or throws Errc::bad_input. `rule` must outlive this object.
  MaskFile(const std::filesystem::path& path, const MaskedPage& source, const LabelRule& rule);

  std::int64_t width() const { return page_.width(); }
  std::int64_t height() const { return page_.height(); }
  bool is_turned() const { return page_.is_turned(); }
  // The name of each class number in the result of read().
  const std::vector<std::string>& classes() const { return classes_; }

  // Reads the classes into the cells of `grid`, whose raster must be the mask, and into `pixels`
  // unless null. Throws BlankMask, or Errc::bad_input with the mask's values if none is a class.
  LabelMap read(const CellGrid& grid, LabelImage* pixels = nullptr);
  // After read(): returns an object for each mask value whose class is not background, at the size
  // of the source. If the mask reuses its values, each connected piece is an object instead.
  ObjectMap read_objects(const CellGrid& grid);
  // Warnings for the user from read() and read_objects().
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
  MaskValues named_;  // the values of all classes
  std::vector<std::string> classes_;
  std::uint8_t rest_ = LabelMap::kNone;
  MaskPage page_;
  std::vector<std::string> notes_;
};

}  // namespace frag
