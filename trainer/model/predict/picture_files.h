// SPDX-License-Identifier: Apache-2.0
//
// The files that a prediction writes for each image: its maps and its outlines.
#pragma once

#include <filesystem>
#include <functional>
#include <set>
#include <string>

#include "trainer/model/predict/class_map.h"
#include "trainer/model/predict/geojson.h"

namespace frag::trainer {

class PictureFiles {
 public:
  struct Wanted {
    std::filesystem::path maps, outlines;  // folders; empty: none
    bool ome_tiff = false;                 // instead of PNG
    OutlineForm outline_form = OutlineForm::tiles;
  };

  // Creates the folders.
  explicit PictureFiles(Wanted wanted);

  // Calls `evidence` only if there are maps. Errors as geojson_of(), and Errc::io. Returns
  // the file with the outlines, if there is one.
  std::filesystem::path write(const Picture& picture, const PicturePrediction& prediction,
                              const ModelCard& card,
                              const std::function<ActivationMaps()>& evidence);

  // The same for a map of pixels. Very large labels are an OME-TIFF in any case.
  struct Written {
    std::filesystem::path labels, outlines;
  };
  Written write(const Picture& picture, const PixelMap& map, const PixelClassifier& classifier,
                const CountedClasses& counted);

 private:
  std::string next_stem(const std::string& picture);
  void write_overlaid(const std::string& stem, const Picture& picture,
                      const Overlay& overlay) const;

  const Wanted wanted_;
  std::set<std::string> taken_;
};

}  // namespace frag::trainer
