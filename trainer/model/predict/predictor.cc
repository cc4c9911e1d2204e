// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/predict/predictor.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "trainer/data/views.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/model/predict/viewing.h"
#include "trainer/prediction/input/region.h"

namespace frag::trainer {
namespace {

// Calls visit(name, numbers) for each list of numbers; `viewed` may be const.
template <class Owner, class Visit>
void for_each_list(Owner& viewed, const std::string& stem, const Visit& visit) {
  for (std::size_t i = 0; i < viewed.scales.size(); ++i) {
    visit(stem + "logits." + std::to_string(i), viewed.scales[i].logits);
    visit(stem + "attention." + std::to_string(i), viewed.scales[i].attention);
  }
  visit(stem + "probabilities", viewed.probabilities);
  visit(stem + "unfamiliar", viewed.unfamiliar);
  visit(stem + "moments", viewed.moments);
  visit(stem + "features", viewed.feature_sums);
}

std::optional<Verdict> verdict_in(const ModelCard& card) {
  if (card.verdict.is_null()) return std::nullopt;
  return verdict_of_figures(card.verdict, card.classes, "the model card");
}

// Of the first scales.
std::vector<float> mean_features(const Viewed& viewed, std::size_t scales, const Network& encoder) {
  const auto width = static_cast<std::size_t>(encoder.feature_count());
  std::vector<float> means(scales * width);
  for (std::size_t i = 0; i < means.size(); ++i) {
    const auto views = static_cast<double>(viewed.scales[i / width].attention.size());
    means[i] = static_cast<float>(viewed.feature_sums[i] / views);
  }
  return means;
}

// The map of a padded image, in finer cells that cover the image alone.
ActivationMaps without_padding(const ActivationMaps& maps, const Tiling& image) {
  constexpr std::int64_t kFiner = 4;
  const std::int64_t edge = kFiner * maps.edge, square = std::max(image.width(), image.height());
  const auto cell_at = [&](std::int64_t finer, std::int64_t length) {
    return ((square - length) * edge + (2 * finer + 1) * length) / (2 * kFiner * square);
  };
  ActivationMaps cropped{.edge = edge, .values = {}};
  for (std::int64_t i = 0; i < edge * edge; ++i) {
    const std::int64_t cell =
        cell_at(i / edge, image.height()) * maps.edge + cell_at(i % edge, image.width());
    cropped.values.push_back(maps.values[static_cast<std::size_t>(cell)]);
  }
  return cropped;
}

}  // namespace

void Viewed::append(const Viewed& more) {
  scales.resize(more.scales.size());
  for (std::size_t i = 0; i < scales.size(); ++i) scales[i].append(more.scales[i]);
  std::ranges::copy(more.probabilities, std::back_inserter(probabilities));
  std::ranges::copy(more.unfamiliar, std::back_inserter(unfamiliar));
  if (moments.empty()) moments = more.moments;
  feature_sums.resize(more.feature_sums.size());
  std::ranges::transform(feature_sums, more.feature_sums, feature_sums.begin(), std::plus());
}

void put_viewed(const Viewed& viewed, const std::string& stem, ComputedPart& into) {
  for_each_list(viewed, stem,
                [&](const std::string& name, const auto& list) { into.set(name, list); });
}

Viewed viewed_in(const ComputedPart& part, const std::string& stem, const ModelCard& card) {
  Viewed viewed;
  viewed.scales.resize(card.views.scales.size());
  for_each_list(viewed, stem,
                [&]<class Number>(const std::string& name, std::vector<Number>& list) {
                  list = part.get<Number>(name);
                });
  return viewed;
}

Predictor::Predictor(Classifier& classifier, int symmetries, const std::optional<FeatureHome>& home)
    : classifier_(classifier),
      card_(classifier.card()),
      scales_(card_.views.scales),
      shown_(card_.views.shown()),
      symmetries_(symmetries),
      verdict_(verdict_in(card_)),
      keeper_(classifier.network, home) {}

// With all tiles of the scale that the recipe does not leave out.
Picture Predictor::at_scale(const Picture& picture, std::size_t scale) const {
  Picture scaled = picture;
  if (scales_.empty()) return scaled;
  scaled.angles = {Angle()};
  scaled.tiling = view_grid(picture.tiling.width(), picture.tiling.height(), scales_[scale]);
  const bool upright =
      picture.angles[picture.tiling.locate(picture.tiles.front()).angle] == Angle();
  scaled.tiles = tiles_within(scaled.tiling, picture.tiling,
                              std::span(picture.tiles).first(upright ? picture.tiles.size() : 0));
  if (scales_[scale].tile > 0) keep_tiles_in_region(scaled);
  return scaled;
}

FragmentSet Predictor::render(const Picture& scaled, std::span<const std::uint64_t> tiles,
                              std::size_t scale) const {
  FragmentSet set(input_at(classifier_, scale));
  for (const std::uint64_t tile : tiles) {
    set.add(scales_.empty() ? render_tile(scaled, tile)
                            : render_view(*scaled.pixels, scaled.tiling, tile, scales_[scale]),
            0, 0);
  }
  return set;
}

Viewed Predictor::view(const Picture& picture, const Done& done) {
  ViewRows rows(classifier_, {.symmetries = symmetries_});
  Viewing viewing(*this, rows, picture, {});
  take_parts(viewing, [&](std::size_t part) {
    ComputedPart result = viewing.compute(part, nullptr);
    done(static_cast<std::uint64_t>(result.fragments));
    return result;
  });
  return viewing.viewed();
}

std::vector<std::future<Viewed>> Predictor::view(
    std::span<const Picture> pictures, const std::function<Done(const Picture&)>& done_of) {
  std::vector<std::future<Viewed>> results(pictures.size());
  const auto view_one = [&](std::size_t i) {
    std::packaged_task<Viewed()> task([&] { return view(pictures[i], done_of(pictures[i])); });
    results[i] = task.get_future();
    task();
  };
  if (scales_.empty()) {
    for (std::size_t i = 0; i < pictures.size(); ++i) view_one(i);
  } else {
    classifier_.network.side_by_side(pictures.size(), view_one);
  }
  return results;
}

PicturePrediction Predictor::predict(const std::string& name, const Viewed& viewed) const {
  const std::size_t classes = card_.classes.size();
  PicturePrediction prediction;
  prediction.name = name;
  prediction.unfamiliar = viewed.unfamiliar;
  if (classifier_.familiarity && !viewed.scales.empty())
    prediction.unfamiliar = {classifier_.familiarity->distance(
        mean_features(viewed, card_.views.always_encoded(), classifier_.network))};
  prediction.remarks = viewed.remarks;
  std::vector<double>& mean = prediction.mean;
  const std::optional<Shortcut>& shortcut = card_.views.shortcut;
  const std::vector<float> joined =
      viewed.scales.empty()
          ? viewed.probabilities
          : softmax(pooled_logits(viewed.scales, shortcut), classes, card_.temperature);
  prediction.take_fragments(viewed.probabilities.empty() ? joined : viewed.probabilities, classes);
  mean.resize(classes);
  for (std::size_t i = 0; i < joined.size(); ++i) mean[i % classes] += joined[i];
  const std::size_t rows = joined.size() / classes;
  for (double& one : mean) one /= static_cast<double>(rows);
  prediction.class_number =
      static_cast<std::uint32_t>(std::ranges::max_element(mean) - mean.begin());
  mark_for_checking(prediction, viewed.scales.empty());
  return prediction;
}

std::vector<float> Predictor::features(const Viewed& viewed) const {
  if (!viewed.scales.empty())
    return mean_features(viewed, card_.views.encoded(), classifier_.network);
  const std::size_t fragments = viewed.probabilities.size() / card_.classes.size();
  std::vector<float> means(viewed.feature_sums.size());
  std::ranges::transform(viewed.feature_sums, means.begin(), [fragments](double sum) {
    return static_cast<float>(sum / static_cast<double>(fragments));
  });
  return means;
}

// A verdict on fragments says nothing about their mean, and one on images nothing about fragments.
void Predictor::mark_for_checking(PicturePrediction& prediction, bool of_fragments) const {
  if (prediction.is_unfamiliar()) prediction.check = true;
  const std::optional<double> least = verdict_ ? probability_to_check(*verdict_) : std::nullopt;
  if (!verdict_ || !least) return;
  if (!of_fragments || (verdict_->unit != "fragment" && scales_.empty())) {
    prediction.check =
        prediction.is_unfamiliar() || prediction.mean[prediction.class_number] < *least;
    return;
  }
  const Probabilities rows(prediction.probabilities, card_.classes.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const bool is_unfamiliar = !prediction.unfamiliar.empty() && prediction.unfamiliar[i] > 1;
    prediction.check_fragments.push_back(is_unfamiliar ||
                                         rows.row(i)[prediction.called[i]] < *least);
  }
}

ActivationMaps Predictor::evidence(const Map& map) {
  if (!map.attention.empty()) return {.edge = 1, .values = map.attention};
  const Picture& picture = map.picture;
  const std::uint32_t chosen = map.prediction.class_number;

  ActivationMaps maps{.edge = 1, .values = {}};
  const bool is_tuned = !scales_.empty() && scales_[shown_].shown;
  if (card_.pads && !is_tuned && !map.is_coarse) return {};  // its maps would cover the padding too
  Network& network = is_tuned ? *classifier_.trained : classifier_.network;
  // The encoder's own last layer is the head of the first scale only. Only the first tile is not
  // turned.
  if (map.is_coarse || (!scales_.empty() && scales_[shown_].tile > 0 &&
                        (!is_tuned || picture.tiles != std::vector<std::uint64_t>{0}))) {
    const Probabilities rows(map.prediction.probabilities, card_.classes.size());
    const float chance = 1 / static_cast<float>(rows.classes());
    for (std::size_t i = 0; i < rows.size(); ++i)
      maps.values.push_back(std::max(0.0F, rows.row(i)[chosen] - chance));
    return maps;
  }
  const auto angle_of = [&](std::uint64_t tile) { return picture.tiling.locate(tile).angle; };
  const auto end =
      std::ranges::upper_bound(picture.tiles, angle_of(picture.tiles.front()), {}, angle_of);
  in_batches(
      {picture.tiles.begin(), end},
      [&](std::span<const std::uint64_t> tiles) { return render(picture, tiles, shown_); },
      [&](std::span<const std::uint64_t> tiles, const FragmentSet& set) {
        const ActivationMaps some = network.activation(set, std::vector(tiles.size(), chosen));
        maps.edge = some.edge;
        std::ranges::copy(some.values, std::back_inserter(maps.values));
      });
  return network.card().pads ? without_padding(maps, picture.tiling) : maps;
}

}  // namespace frag::trainer
