// SPDX-License-Identifier: Apache-2.0
#include "trainer/predicting/prediction.h"

#include <algorithm>
#include <future>
#include <iterator>
#include <span>

#include "libfrag/dataset/renderer.h"
#include "trainer/data/texture.h"
#include "trainer/evaluation/measures/probabilities.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kFragmentsAtOnce = 64;

FragmentSet render_tiles(const Picture& picture, std::span<const std::uint64_t> tiles,
                         InputShape shape) {
  FragmentSet set(shape);
  for (const std::uint64_t number : tiles) {
    const TileAddress tile = picture.tiling.locate(number);
    set.add(FragmentRenderer::render(*picture.pixels,
                                     {picture.angles[tile.angle], picture.tiling.frame(tile)}),
            0, 0);
  }
  return set;
}

std::int64_t channels_of(const DecodedSource& source) {
  return source.whole ? source.whole->channels()
                      : source.by_region->region({0, 0, 1, 1}).channels();
}

// Computes means and votes from the fragments' results.
void sum_up(PicturePrediction& prediction, std::size_t classes) {
  const Probabilities rows(prediction.probabilities, classes);
  prediction.called = most_probable(rows);
  prediction.mean.assign(classes, 0.0);
  prediction.votes.assign(classes, 0);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    for (std::size_t c = 0; c < classes; ++c) prediction.mean[c] += rows.row(i)[c];
    ++prediction.votes[prediction.called[i]];
  }
  for (double& mean : prediction.mean) mean /= static_cast<double>(rows.size());
  const auto largest = std::max_element(prediction.mean.begin(), prediction.mean.end());
  prediction.class_number = static_cast<std::uint32_t>(largest - prediction.mean.begin());
}

}  // namespace

std::optional<double> PicturePrediction::unfamiliarity() const {
  if (unfamiliar.empty()) return std::nullopt;
  std::vector<double> sorted = unfamiliar;
  const auto middle = sorted.begin() + static_cast<std::ptrdiff_t>(sorted.size() / 2);
  std::nth_element(sorted.begin(), middle, sorted.end());
  return *middle;
}

// The text has no figures, so that images with the same difference can be counted.
void compare_pixels(const ModelCard& card, const Picture& picture, const LevelCounter& counter,
                    std::vector<PictureRemark>& remarks) {
  const InputFacts given{
      .channels = channels_of(*picture.pixels), .levels = counter.levels(), .all_classes = false};
  for (const Difference& difference : compare_input(facts_of(card), given)) {
    if (difference.aspect != Aspect::levels) {
      remarks.push_back({difference.text, difference.severe});
      continue;
    }
    const bool dark = given.levels->high < card.levels->high;
    remarks.push_back({std::string("the levels are much ") + (dark ? "darker" : "brighter") +
                           " than in training" + kLevelsAdvice,
                       true});
  }
  remarks.insert(remarks.end(), picture.remarks.begin(), picture.remarks.end());
}

PicturePrediction classify(Network& network, const Picture& picture, int views,
                           const std::function<void(std::uint64_t fragments)>& done) {
  PicturePrediction prediction;
  prediction.name = picture.name;
  const std::span<const std::uint64_t> tiles = picture.tiles;
  LevelCounter levels;
  const auto rendered_from = [&](std::size_t from) {
    return render_tiles(picture,
                        tiles.subspan(from, std::min(kFragmentsAtOnce, tiles.size() - from)),
                        network.input());
  };
  std::size_t rendered = 0;
  for (FragmentSet set = rendered_from(0); !set.empty();) {
    rendered += set.size();
    // All but the network's work is done meanwhile.
    auto next = std::async(std::launch::async, [&] {
      levels.add(set);
      if (const auto& known = network.card().textures)
        std::ranges::copy(unfamiliarity(*known, set), std::back_inserter(prediction.unfamiliar));
      return rendered_from(rendered);
    });
    std::ranges::copy(network.probabilities(set, views),
                      std::back_inserter(prediction.probabilities));
    done(set.size());
    set = next.get();
  }
  compare_pixels(network.card(), picture, levels, prediction.remarks);
  sum_up(prediction, network.card().classes.size());
  return prediction;
}

ActivationMaps activation_in(Network& network, const Picture& picture,
                             const PicturePrediction& prediction) {
  const std::uint32_t angle = picture.tiling.locate(picture.tiles.front()).angle;
  const auto end =
      std::find_if(picture.tiles.begin(), picture.tiles.end(),
                   [&](std::uint64_t tile) { return picture.tiling.locate(tile).angle != angle; });
  const std::span<const std::uint64_t> tiles(picture.tiles.begin(), end);
  ActivationMaps all;
  for (std::size_t from = 0; from < tiles.size(); from += kFragmentsAtOnce) {
    const auto some = tiles.subspan(from, std::min(kFragmentsAtOnce, tiles.size() - from));
    const std::vector<std::uint32_t> classes(some.size(), prediction.class_number);
    const ActivationMaps maps =
        network.activation(render_tiles(picture, some, network.input()), classes);
    all.edge = maps.edge;
    all.values.insert(all.values.end(), maps.values.begin(), maps.values.end());
  }
  return all;
}

}  // namespace frag::trainer
