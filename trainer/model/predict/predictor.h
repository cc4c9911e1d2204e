// SPDX-License-Identifier: Apache-2.0
//
// The prediction of any classifier, for an image or for all images of a group. An ordinary network
// has one scale, whose views are the image's fragments, and their probabilities are averaged.
#pragma once

#include <functional>
#include <future>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "trainer/data/input_match.h"
#include "trainer/data/part_result.h"
#include "trainer/encoders/embedding/feature_keeper.h"
#include "trainer/evaluation/verdict/findings.h"
#include "trainer/model/classifier.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer {

// What the classifier made of the views of one or several images.
struct Viewed {
  std::vector<ViewOutputs>
      scales;  // if their logits are pooled; a shortcut leaves later ones empty
  std::vector<float> probabilities;  // [views of the shown scale, classes]
  std::vector<double> unfamiliar;    // per view of the first scale, if each has its own
  std::vector<float> moments;        // of the first of these views, as in FragmentSet
  std::vector<PictureRemark> remarks;
  std::vector<double> feature_sums;  // over the views: [scales, features]

  void append(const Viewed& more);
};

// Its lists of numbers, as blobs whose names begin with `stem`.
void put_viewed(const Viewed& viewed, const std::string& stem, ComputedPart& into);
Viewed viewed_in(const ComputedPart& part, const std::string& stem, const ModelCard& card);

class Predictor {
 public:
  // Gets the number of views since its last call; an exception from it stops the work.
  using Done = std::function<void(std::uint64_t views)>;

  // `classifier` must outlive it. `symmetries` are the `views` of Network::probabilities().
  explicit Predictor(Classifier& classifier, int symmetries = 1,
                     const std::optional<FeatureHome>& home = {});

  Viewed view(const Picture& picture, const Done& done);
  // As view() for several, side by side if it has views. Each result holds its own error.
  std::vector<std::future<Viewed>> view(std::span<const Picture> pictures,
                                        const std::function<Done(const Picture&)>& done_of);

  // Its `mean` is the probability of each class. Its fragments are the views of the shown scale,
  // or the whole image if a shortcut has left them out.
  PicturePrediction predict(const std::string& name, const Viewed& viewed) const;

  // The mean over the fragments, or over the views of each scale of the encoder.
  std::vector<float> features(const Viewed& viewed) const;

  // The same class for the image, with a result for every tile of the shown scale.
  struct Map {
    Picture picture;
    PicturePrediction prediction;
    std::vector<float> attention;  // per tile, its share; empty without attention
    bool is_coarse = false;        // each tile gets one value of evidence, from its probability
  };

  // For the tiles of the first angle: the attention, or else what speaks for the image's class.
  ActivationMaps evidence(const Map& map);

  void finish() { keeper_.finish(); }

 private:
  friend class Viewing;

  Picture at_scale(const Picture& picture, std::size_t scale) const;
  FragmentSet render(const Picture& scaled, std::span<const std::uint64_t> tiles,
                     std::size_t scale) const;
  void mark_for_checking(PicturePrediction& prediction, bool of_fragments) const;

  Classifier& classifier_;
  const ModelCard& card_;
  const std::vector<ViewScale>& scales_;  // empty: the fragments
  const std::size_t shown_;
  const int symmetries_;
  const std::optional<Verdict> verdict_;  // of its training
  FeatureKeeper keeper_;
};

}  // namespace frag::trainer
