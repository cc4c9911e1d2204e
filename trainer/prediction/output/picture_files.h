// SPDX-License-Identifier: Apache-2.0
//
// The files that a prediction writes for each image: its maps and its outlines. They follow the
// rule for outputs (libfrag/base/output_file.h).
#pragma once

#include <filesystem>
#include <functional>
#include <set>
#include <string>

#include "libfrag/fetch/shown_images.h"
#include "trainer/prediction/output/class_map.h"
#include "trainer/prediction/output/geojson.h"

namespace frag::trainer {

// Returns the value that a label image has outside a region: the largest that no class has.
std::uint8_t label_outside_region(const std::vector<PaletteEntry>& palette);

class PictureFiles {
 public:
  struct Wanted {
    std::filesystem::path maps, outlines;  // folders; empty: none
    bool ome_tiff = false;                 // instead of PNG
    OutlineForm outline_form = OutlineForm::tiles;
    std::string work{};  // identifies these images in the folders' mark of unfinished work
  };

  // Creates the folders.
  explicit PictureFiles(Wanted wanted);

  struct Written {
    std::string stem;
    std::filesystem::path labels{}, outlines{}, objects{};  // paths; empty if not written
    std::vector<std::filesystem::path> all{};
  };

  // Writes an image's outlines, and its maps of classes and of evidence; only the maps call
  // `evidence`. Errors as geojson_of(), and Errc::io.
  Written write(const Picture& picture, const PicturePrediction& prediction, const ModelCard& card,
                const std::function<ActivationMaps()>& evidence);

  // Writes the outlines, labels, objects and overlay of a map of pixels. Very large labels are an
  // OME-TIFF in any case. `table` is that of the map's objects, if it has any.
  Written write(const Picture& picture, const PixelMap& map, const ModelCard& card,
                std::vector<PaletteEntry> palette, const CountedClasses& counted,
                const ObjectTable& table);

  // Reserves the stem of files that an earlier run has written. False if another image has it.
  bool claim(const std::string& stem) { return taken_.insert(stem).second; }

  // Removes the mark of unfinished work that the first write() has put into the folders.
  void finish();

 private:
  std::vector<std::filesystem::path> folders() const;
  Written begin(const Picture& picture);
  std::string next_stem(const std::string& picture);
  std::filesystem::path write_overlaid(const std::string& stem, const Picture& picture,
                                       const Overlay& overlay);

  const Wanted wanted_;
  ShownImages maps_{PlaceKind::maps, wanted_.maps}, outlines_{PlaceKind::maps, wanted_.outlines};
  std::set<std::string> taken_;
  bool is_marked_ = false;
};

}  // namespace frag::trainer
