// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/tuned_fragments.h"

#include <algorithm>
#include <numbers>
#include <set>

#include "libfrag/base/scattered.h"
#include "libfrag/image/ground.h"
#include "trainer/data/views.h"
#include "trainer/evaluation/verdict/giveaways.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {
namespace {

constexpr std::int64_t kLargestSmallImage = 512, kSmallestTunedTile = 32;  // pixels
constexpr std::int64_t kTurnsOfView = 4, kTilesOfView = 12;

std::int64_t median_edge(std::vector<std::int64_t> edges) {
  const auto middle = edges.begin() + std::ssize(edges) / 2;
  std::ranges::nth_element(edges, middle);
  return *middle;
}

bool are_objects(const DatasetFolder& dataset, const Items& items) {
  constexpr std::uint64_t kLookedAt = 40;
  const SourceTable& sources = dataset.catalog().sources();
  const std::vector<std::uint64_t> rows = scattered(items.all.size(), kLookedAt);
  const auto is_object = [&](std::uint64_t row) {
    const std::uint32_t source = items.all[row].sources.front();
    return std::max(sources.width(source), sources.height(source)) <= kLargestSmallImage &&
           has_plain_ground(dataset.picture_of(source));
  };
  return 2 * std::ranges::count_if(rows, is_object) > std::ssize(rows);
}

}  // namespace

bool TunedFragments::replace_views() const {
  return kind != Kind::tiles && edge <= kLargestSmallImage;
}

CopiedFragments TunedFragments::of_copy() const {
  if (kind == Kind::tiles) return std::nullopt;
  return kind == Kind::central ? central_tiles(edge) : TilingSpec{.fit = Fit::whole};
}

std::string TunedFragments::augmentation() const {
  const char* turned = kind == Kind::images ? "turns,shift" : "rotate,mirror,shift";
  return std::string(upright ? "mirror,shift" : turned) + (varies_stain ? ",stain" : "");
}

ViewScale TunedFragments::scale(std::int64_t input) const {
  ViewScale views{.input = input,
                  .most = upright ? 1 : kTurnsOfView,
                  .turned = !upright,
                  .central = kind == Kind::central};
  if (kind == Kind::tiles || kind == Kind::central) views.tile = edge;
  if (kind == Kind::tiles) views.most = kTilesOfView;
  return views;
}

std::string TunedFragments::describe() const {
  std::string what = kind == Kind::objects ? "whole objects" : "whole images";
  if (kind == Kind::tiles || kind == Kind::central)
    what = (kind == Kind::central ? "central fragments of " : "fragments of ") +
           std::to_string(edge) + " px";
  if (!upright) what += kind == Kind::images ? " in quarter turns" : " at random angles";
  return what + (varies_stain ? ", with varied stain" : "");
}

TunedFragments fragments_to_tune(const DatasetFolder& dataset, const Items& items,
                                 AskedViews asked) {
  using Kind = TunedFragments::Kind;
  const Catalog& catalog = dataset.catalog();
  std::vector<std::int64_t> shorter, longer;
  for (const Item& item : items.all) {
    const std::int64_t width = catalog.sources().width(item.sources.front());
    const std::int64_t height = catalog.sources().height(item.sources.front());
    shorter.push_back(std::min(width, height));
    longer.push_back(std::max(width, height));
  }
  const std::int64_t height = median_edge(shorter), width = median_edge(longer),
                     tile = catalog.recipe().tile;
  const auto tiles_of = [&](Kind kind, std::int64_t edge) {
    const auto fitting =
        static_cast<double>(std::max<std::int64_t>(1, (width / edge) * (height / edge)));
    return TunedFragments{kind, edge, fitting, asked.upright};
  };
  const bool has_tiles = catalog.recipe().fit != Fit::whole;
  if (has_tiles && tile >= kSmallestTunedTile && (asked.tile > 0 || width > kLargestSmallImage))
    return tiles_of(Kind::tiles, tile);
  if (are_objects(dataset, items)) return {Kind::objects, width, 1, asked.upright};
  const auto central = static_cast<std::int64_t>(static_cast<double>(height) / std::numbers::sqrt2);
  if (has_tiles && width <= kLargestSmallImage && !asked.upright && central >= kSmallestTunedTile &&
      central <= std::ranges::min(shorter))
    return tiles_of(Kind::central, central);
  return {Kind::images, width, 1, asked.upright};
}

bool colours_tell_classes(const Items& items, std::span<const float> moments,
                          const ItemRows& rows) {
  constexpr double kTellingShare = 0.2;  // of the way from guessing to no mistake
  Trial trial;
  for (const std::uint32_t row : rows) {
    trial.truth.push_back(items.all[row].label);
    trial.groups.push_back(items.all[row].group);
    trial.folds.push_back(items.folds[row]);
  }
  trial.classes.resize(std::ranges::max(trial.truth) + 1);
  trial.moments =
      rows_at(std::vector(moments.begin(), moments.end()), moments.size() / items.all.size(), rows);
  const double chance =
      1.0 / static_cast<double>(std::set(trial.truth.begin(), trial.truth.end()).size());
  const std::optional<Estimate> baseline = brightness_baseline(trial);
  return !baseline || baseline->value >= chance + kTellingShare * (1 - chance);
}

}  // namespace frag::trainer
