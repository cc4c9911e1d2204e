// SPDX-License-Identifier: Apache-2.0
#include "trainer/predicting/predictor.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "libfrag/base/text.h"
#include "trainer/data/texture.h"
#include "trainer/evaluation/measures/probabilities.h"
#include "trainer/viewing/views.h"

namespace frag::trainer {
namespace {

constexpr double kUsualSizeFactor = 1.3;

// The whole image is resized and tiles are not, so one of them shows something else than it did in
// training.
void compare_size(const ViewPlan& plan, const Tiling& tiling, std::vector<PictureRemark>& remarks) {
  const auto edge = static_cast<double>(std::min(tiling.width(), tiling.height()));
  const bool smaller = edge * kUsualSizeFactor < static_cast<double>(plan.least_edge);
  if (!smaller && edge <= kUsualSizeFactor * static_cast<double>(plan.most_edge)) return;
  const auto pixels = [](std::int64_t count) { return std::to_string(count); };
  const std::string most = plan.most_edge > plan.least_edge ? " to " + pixels(plan.most_edge) : "";
  remarks.push_back({std::string("the image is ") + (smaller ? "smaller" : "larger") +
                         " than those in training, whose shorter edge has " +
                         pixels(plan.least_edge) + most +
                         " px; give images of that size and magnification",
                     true});
}

}  // namespace

Picture at_scale(const Picture& picture, const ViewScale& scale) {
  Picture scaled = picture;
  scaled.angles = {Angle()};
  scaled.tiling = view_grid(picture.tiling.width(), picture.tiling.height(), scale.tile);
  const bool upright =
      picture.angles[picture.tiling.locate(picture.tiles.front()).angle] == Angle();
  scaled.tiles = tiles_within(scaled.tiling, picture.tiling,
                              std::span(picture.tiles).first(upright ? picture.tiles.size() : 0));
  return scaled;
}

void Viewed::append(const Viewed& more) {
  scales.resize(more.scales.size());
  for (std::size_t i = 0; i < scales.size(); ++i) scales[i].append(more.scales[i]);
  std::ranges::copy(more.unfamiliar, std::back_inserter(unfamiliar));
  if (moments.empty()) moments = more.moments;
}

ViewPredictor::ViewPredictor(Classifier& classifier, std::optional<EncoderFolder> folder)
    : classifier_(classifier),
      card_(classifier.card()),
      shown_(card_.views.shown()),
      encoder_(classifier.network, std::move(folder)) {}

Viewed ViewPredictor::view(const Picture& picture, const Done& done) {
  Viewed viewed;
  LevelCounter levels;
  for (std::size_t i = 0; i < card_.views.scales.size(); ++i) {
    const ViewScale& scale = card_.views.scales[i];
    const Picture scaled = at_scale(picture, scale);
    const std::vector<std::uint64_t> tiles = some_tiles(scaled.tiles, scale.most);
    ViewOutputs& outputs = viewed.scales.emplace_back();
    const auto take = [&](const FragmentSet& views, std::span<const float> features) {
      outputs.append(apply_head(classifier_.heads[i], features));
      done(views.size());
      if (i > 0) return;
      levels.add(views);
      if (card_.textures)
        std::ranges::copy(unfamiliarity(*card_.textures, views),
                          std::back_inserter(viewed.unfamiliar));
      if (viewed.moments.empty())
        std::copy_n(views.moments().begin(), 2 * card_.channels,
                    std::back_inserter(viewed.moments));
    };
    encoder_.encode({*picture.pixels, scaled.tiling, tiles, scale}, take);
  }
  compare_pixels(card_, picture, levels, viewed.remarks);
  compare_size(card_.views, picture.tiling, viewed.remarks);
  return viewed;
}

void ViewPredictor::take_fragments(const ViewOutputs& outputs,
                                   PicturePrediction& prediction) const {
  const std::size_t classes = card_.classes.size();
  prediction.probabilities = softmax(outputs.logits, classes, card_.temperature);
  prediction.called = most_probable(Probabilities(prediction.probabilities, classes));
  prediction.votes.assign(classes, 0);
  for (const std::uint32_t called : prediction.called) ++prediction.votes[called];
}

PicturePrediction ViewPredictor::predict(const std::string& name, const Viewed& viewed) const {
  const std::size_t classes = card_.classes.size();
  const std::vector<float> shares =
      softmax(pooled_logits(viewed.scales), classes, card_.temperature);
  PicturePrediction prediction;
  prediction.name = name;
  prediction.class_number = most_probable(Probabilities(shares, classes)).front();
  prediction.mean.assign(shares.begin(), shares.end());
  prediction.unfamiliar = viewed.unfamiliar;
  prediction.remarks = viewed.remarks;
  take_fragments(viewed.scales[shown_], prediction);
  return prediction;
}

ViewPredictor::Map ViewPredictor::map(const Picture& picture, const Viewed& viewed,
                                      const Done& done) {
  const ViewScale& scale = card_.views.scales[shown_];
  Map map{at_scale(picture, scale), predict(picture.name, viewed), {}};
  map.prediction.unfamiliar.clear();  // it is known for the image, not for each tile
  ViewOutputs outputs = viewed.scales[shown_];
  if (map.picture.tiles.size() > outputs.attention.size()) {
    outputs = {};
    encoder_.encode({*picture.pixels, map.picture.tiling, map.picture.tiles, scale},
                    [&](const FragmentSet& views, std::span<const float> features) {
                      outputs.append(apply_head(classifier_.heads[shown_], features));
                      done(views.size());
                    });
    take_fragments(outputs, map.prediction);
  }
  map.shares = view_shares(outputs);
  return map;
}

ActivationMaps ViewPredictor::evidence(const Map& map) {
  const ViewScale& scale = card_.views.scales[shown_];
  const std::uint32_t chosen = map.prediction.class_number;
  if (scale.attention > 0) return {.edge = 1, .values = map.shares};
  if (scale.tile == 0) {
    const Picture& whole = map.picture;
    Network& network = classifier_.network;
    const FragmentSet view =
        render_views({*whole.pixels, whole.tiling, whole.tiles, scale}, network.input());
    return network.activation(view, std::array{chosen});
  }
  const Probabilities rows(map.prediction.probabilities, card_.classes.size());
  const float chance = 1 / static_cast<float>(rows.classes());
  ActivationMaps maps{.edge = 1, .values = std::vector<float>(rows.size())};
  for (std::size_t i = 0; i < rows.size(); ++i)
    maps.values[i] = std::max(0.0F, rows.row(i)[chosen] - chance);
  return maps;
}

}  // namespace frag::trainer
