// SPDX-License-Identifier: Apache-2.0
//
// The prediction of a classifier with views, for an image or for all images of a group.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "trainer/predicting/prediction.h"
#include "trainer/viewing/classifier.h"
#include "trainer/viewing/view_encoder.h"

namespace frag::trainer {

// The image with the grid of a scale, and with all tiles of it that its recipe does not leave out.
Picture at_scale(const Picture& picture, const ViewScale& scale);

// What the heads made of the views of one or several images.
struct Viewed {
  std::vector<ViewOutputs> scales;
  std::vector<double> unfamiliar;  // per view of the first scale; empty if unknown
  std::vector<float> moments;      // of the first of these views, as in FragmentSet
  std::vector<PictureRemark> remarks;

  void append(const Viewed& more);
};

class ViewPredictor {
 public:
  using Done = std::function<void(std::uint64_t views)>;

  // `classifier` has views and must outlive it. `folder` as for ViewEncoder.
  explicit ViewPredictor(Classifier& classifier, std::optional<EncoderFolder> folder = {});

  // `done` as in classify().
  Viewed view(const Picture& picture, const Done& done);

  // Its `mean` is the probability of each class. Its fragments are the views of the shown scale.
  PicturePrediction predict(const std::string& name, const Viewed& viewed) const;

  // The same class for the image, with a result for every tile of the shown scale.
  struct Map {
    Picture picture;
    PicturePrediction prediction;
    std::vector<float> shares;  // per tile, of the attention
  };
  Map map(const Picture& picture, const Viewed& viewed, const Done& done);

  // The attention, or else by how much each tile speaks for the image's class.
  ActivationMaps evidence(const Map& map);

 private:
  void take_fragments(const ViewOutputs& outputs, PicturePrediction& prediction) const;

  Classifier& classifier_;
  const ModelCard& card_;
  const std::size_t shown_;
  ViewEncoder encoder_;
};

}  // namespace frag::trainer
