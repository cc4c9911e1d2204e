// SPDX-License-Identifier: Apache-2.0
//
// Decides which fragments of a source are kept, and their classes: background, masks and
// annotations.
//
// Belongs to one thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/detail_map.h"
#include "libfrag/ingest/read/examine.h"
#include "libfrag/ingest/read/source_labels.h"

namespace frag {

// Why an image of this size gives no fragment, and the largest tile that would fit.
Notice too_small(std::int64_t width, std::int64_t height, std::span<const Angle> angles,
                 TilingSpec spec);

class TileClasses {
 public:
  // Reads the mask or annotations of `entry` if the recipe's labels come from them; Errc::bad_input
  // if they are missing, damaged or do not match the image's size.
  TileClasses(const LabelledFile& entry, const ImageFile& file, const Recipe& recipe,
              const std::vector<Angle>& angles, const Tiling& tiling, const Source& row,
              bool keeps_mask = false);

  // Adds a band of the source's final pixels; call from top to bottom.
  void add_rows(std::int64_t top, const Image& band);

  // Sets source.kept, and its mask if that is kept; Errc::bad_input if no fragment is kept.
  void decide(ExaminedSource& source);
  // After decide(): whether black areas were taken for background.
  bool has_unscanned() const { return detail_ && detail_->found_unscanned(); }
  // The classes that its mask or annotations may have, and whether each covers a cell of the map.
  std::map<std::string, bool> marked() const;

 private:
  const Recipe& recipe_;
  const std::vector<Angle>& angles_;
  const Tiling& tiling_;
  std::optional<DetailMapBuilder> detail_;
  std::optional<LabelMap> labels_;
  std::optional<LabelImage> mask_;
  ObjectMap objects_;
  std::vector<std::string> classes_;  // names for the numbers in labels_
  std::vector<std::string> notes_;    // on the mask or annotations
};

}  // namespace frag
