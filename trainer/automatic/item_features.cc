// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/item_features.h"

#include <algorithm>
#include <future>
#include <iterator>
#include <map>

#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/dataset/renderer.h"
#include "trainer/viewing/views.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kSampledItems = 256, kLeastSampledOfClass = 8;
constexpr std::size_t kOwnFragmentsAtOnce = 16;

// Whether each item is in the samples: of each class, some at equal distances.
std::vector<bool> sampled_items(const Items& items) {
  std::map<std::uint32_t, std::size_t> counts, met;
  for (const Item& item : items.all) ++counts[item.label];
  const std::size_t wanted = std::max(kLeastSampledOfClass, kSampledItems / counts.size());
  std::vector<bool> sampled;
  sampled.reserve(items.all.size());
  for (const Item& item : items.all)
    sampled.push_back(met[item.label]++ * wanted % counts[item.label] < wanted);
  return sampled;
}

// Empty if the dataset has no upright fragments.
std::vector<std::uint64_t> upright_fragments(const Catalog& catalog, std::uint32_t source) {
  const auto upright = std::ranges::find(catalog.angles(), 0, &Angle::millidegrees);
  if (upright == catalog.angles().end()) return {};
  return kept_tiles(catalog, source, static_cast<std::size_t>(upright - catalog.angles().begin()));
}

class ItemEmbedder {
 public:
  ItemEmbedder(const SourceStore& store, const Items& items, const std::vector<ViewScale>& scales,
               const Network& network, FeatureKeeper& keeper)
      : store_(store),
        items_(items.all),
        scales_(scales),
        keeper_(keeper),
        shape_(network.input()),
        sampled_(sampled_items(items)) {
    for (const ViewScale& scale : scales) {
      result_.scales.emplace_back(static_cast<std::size_t>(network.feature_count()));
      result_.samples.emplace_back(InputShape{scale.input, shape_.channels, shape_.bits});
    }
  }

  // Decodes the next image while the network computes.
  ItemFeatures of_images() {
    std::vector<std::uint32_t> order;
    for (const Item& item : items_) std::ranges::copy(item.sources, std::back_inserter(order));
    auto coming = order.begin();
    const auto read_next = [&] {
      return std::async(std::launch::async, read_source, std::cref(store_), *coming++);
    };
    Progress progress("embed", order.size(), "images");
    auto next = read_next();
    for (std::size_t i = 0; i < items_.size(); ++i) {
      std::vector<std::vector<float>> bags(scales_.size());
      for (const std::uint32_t source : items_[i].sources) {
        throw_if_stopped();
        const auto pixels = next.get();
        if (coming != order.end()) next = read_next();
        add_image(i, source, *pixels, bags);
        progress.add(1);
      }
      for (std::size_t s = 0; s < bags.size(); ++s) result_.scales[s].add(bags[s]);
    }
    return std::move(result_);
  }

  ItemFeatures of_fragments() {
    FragmentRenderer renderer(store_, 0);  // they come source by source
    Progress progress("embed", items_.size(), "fragments");
    Bags& bags = result_.scales.front();
    for (std::size_t from = 0; from < items_.size(); from += kOwnFragmentsAtOnce) {
      FragmentSet set(shape_);
      for (std::size_t i = from; i < std::min(from + kOwnFragmentsAtOnce, items_.size()); ++i)
        set.add(renderer.render(items_[i].fragment), items_[i].label, items_[i].sources.front(),
                items_[i].fragment);
      const std::vector<float> features = keeper_.of_fragments(set, store_.catalog());
      for (std::size_t i = 0; i < set.size(); ++i) {
        bags.add(std::span(features).subspan(i * bags.width(), bags.width()));
        if (sampled_[from + i]) result_.samples.front().add(set, i);
      }
      std::ranges::copy(set.moments(), std::back_inserter(result_.moments));
      progress.add(set.size());
    }
    return std::move(result_);
  }

 private:
  void add_image(std::size_t item, std::uint32_t source, const DecodedSource& pixels,
                 std::vector<std::vector<float>>& bags) {
    const Tiling& fragments = store_.catalog().tiling(source);
    const std::vector<std::uint64_t> kept = upright_fragments(store_.catalog(), source);
    const std::string key = pixels_key(store_.catalog().sources()[source]);
    for (std::size_t s = 0; s < scales_.size(); ++s) {
      const Tiling grid = view_grid(fragments.width(), fragments.height(), scales_[s].tile);
      const auto tiles = some_tiles(tiles_within(grid, fragments, kept), scales_[s].most);
      const std::string series = series_of_views(key, scales_[s]);
      const auto render = [&](std::span<const std::uint64_t> some) {
        FragmentSet views(result_.samples[s].shape());
        for (const std::uint64_t tile : some)
          views.add(render_view(pixels, grid, tile, scales_[s]), items_[item].label, source);
        return views;
      };
      const auto take = [&](std::span<const std::uint64_t> some, const FragmentSet& views) {
        if (bags[s].empty() && s == 0)
          std::ranges::copy(views.moments(), std::back_inserter(result_.moments));
        if (bags[s].empty() && sampled_[item]) result_.samples[s].add(views, item % views.size());
        std::ranges::copy(keeper_.of_views(views, series, some), std::back_inserter(bags[s]));
      };
      in_batches(tiles, render, take);
    }
  }

  const SourceStore& store_;
  const std::vector<Item>& items_;
  const std::vector<ViewScale>& scales_;
  FeatureKeeper& keeper_;
  const InputShape shape_;
  const std::vector<bool> sampled_;
  ItemFeatures result_;
};

}  // namespace

ItemFeatures embed_items(const SourceStore& store, const Items& items,
                         const std::vector<ViewScale>& scales, const Network& network,
                         FeatureKeeper& keeper) {
  ItemEmbedder embedder(store, items, scales, network, keeper);
  ItemFeatures features =
      items.unit == Unit::fragment ? embedder.of_fragments() : embedder.of_images();
  keeper.finish();
  return features;
}

}  // namespace frag::trainer
