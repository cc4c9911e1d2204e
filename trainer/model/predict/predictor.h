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

// A classifier's outputs for the views or fragments of one image, or of a group's images.
struct Viewed {
  // Empty for a network of fragments. A shortcut leaves all but the first scale empty.
  std::vector<ViewOutputs> scales;
  std::vector<float> probabilities;  // [views of the shown scale, classes]
  std::vector<double> unfamiliar;    // a distance per view of the first scale, or empty
  std::vector<float> moments;        // each channel's mean and variance in the first view
  std::vector<PictureRemark> remarks;
  std::vector<double> feature_sums;  // over the views: [scales, features]

  void append(const Viewed& more);
};

// Stores all of `viewed` but its remarks in `into`, as blobs whose names begin with `stem`.
void put_viewed(const Viewed& viewed, const std::string& stem, ComputedPart& into);
Viewed viewed_in(const ComputedPart& part, const std::string& stem, const ModelCard& card);

class Predictor {
 public:
  // A progress callback. It gets the number of views since its last call; an exception stops work.
  using Done = std::function<void(std::uint64_t views)>;

  // `classifier` must outlive it. It averages over `symmetries` as Network::probabilities() does.
  explicit Predictor(Classifier& classifier, int symmetries = 1,
                     const std::optional<FeatureHome>& home = {});

  Viewed view(const Picture& picture, const Done& done);
  // Runs the classifier on each image, in parallel if it has views. Each future holds its error.
  std::vector<std::future<Viewed>> view(std::span<const Picture> pictures,
                                        const std::function<Done(const Picture&)>& done_of);

  // Pools `viewed` into a prediction, whose `mean` is the probability of each class. Its fragments
  // are the views of the shown scale, or the whole image if a shortcut has skipped them.
  PicturePrediction predict(const std::string& name, const Viewed& viewed) const;

  // Returns the mean features over the fragments, or over the views of each scale of the encoder.
  std::vector<float> features(const Viewed& viewed) const;

  // An image's prediction, with a result for every tile of the scale that maps show.
  struct Map {
    Picture picture;
    PicturePrediction prediction;
    std::vector<float> attention;  // per tile, its share; empty without attention
    bool is_coarse = false;        // each tile gets one value of evidence, from its probability
  };

  // Returns heatmaps for the first angle's tiles: the attention, or else evidence for the class.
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
