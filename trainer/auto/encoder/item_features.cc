// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/encoder/item_features.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>

#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/dataset/withdrawn.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/data/views.h"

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

}  // namespace

std::vector<std::uint64_t> tiles_to_view(const Catalog& catalog, std::uint32_t source,
                                         const Tiling& grid, const ViewScale& scale) {
  if (scale.tile == 0 && scale.network.is_null()) return {scale.turned ? 1U : 0U};
  return views_among(tiles_within(grid, catalog.tiling(source), upright_fragments(catalog, source)),
                     scale);
}

ItemEmbedder::ItemEmbedder(const SourceStore& store, const Items& items,
                           const std::vector<ViewScale>& scales, Network& network,
                           FeatureKeeper& keeper, GridFeatures* grid)
    : store_(store),
      items_(items),
      scales_(scales),
      network_(network),
      keeper_(keeper),
      grid_(grid),
      shape_(network.input()),
      sampled_(sampled_items(items)),
      moments_(scales.size(), std::vector<std::vector<float>>(items.all.size())) {
  for (const ViewScale& scale : scales)
    samples_.emplace_back(InputShape{scale.input, shape_.channels, shape_.bits});
}

void ItemEmbedder::embed(const ScaleList& scales, const ItemRows& rows, std::vector<Bags>& bags) {
  const ItemRows lacking = rows_where(rows, [&](std::uint32_t row) {
    return std::ranges::any_of(scales, [&](std::size_t scale) { return !bags[scale].has(row); });
  });
  if (lacking.empty()) return;
  if (grid_ != nullptr) ask_grid(scales, lacking, bags);
  items_.unit == Unit::fragment ? embed_fragments(lacking, bags.front())
                                : embed_images(scales, lacking, bags);
}

void ItemEmbedder::ask_grid(const ScaleList& scales, const ItemRows& rows,
                            const std::vector<Bags>& bags) {
  const Catalog& catalog = store_.catalog();
  std::vector<FragmentId> fragments;
  std::vector<WantedViews> views;
  for (const std::uint32_t row : rows) {
    if (items_.unit == Unit::fragment) {
      fragments.push_back(items_.all[row].fragment);
      continue;
    }
    for (const std::uint32_t source : items_.all[row].sources) {
      const Tiling& own = catalog.tiling(source);
      for (const std::size_t scale : scales) {
        if (bags[scale].has(row)) continue;
        const Tiling grid = view_grid(own.width(), own.height(), scales_[scale].tile);
        views.push_back(
            {source, scales_[scale], tiles_to_view(catalog, source, grid, scales_[scale])});
      }
    }
  }
  items_.unit == Unit::fragment ? grid_->compute(fragments) : grid_->compute(views);
}

std::vector<float> ItemEmbedder::moments(std::size_t scale) const {
  std::vector<float> all;
  for (const std::vector<float>& of_item : moments_[scale])
    std::ranges::copy(of_item, std::back_inserter(all));
  return all;
}

void ItemEmbedder::embed_images(const ScaleList& scales, const ItemRows& rows,
                                std::vector<Bags>& bags) {
  const SourceTable& table = store_.catalog().sources();
  std::vector<Job> jobs;
  for (const std::uint32_t row : rows) {
    for (const std::uint32_t source : items_.all[row].sources) jobs.push_back({row, source});
  }
  double seconds = 0;
  for (const std::size_t scale : scales) {
    const auto lacking =
        std::ranges::count_if(jobs, [&](const Job& job) { return !bags[scale].has(job.item); });
    if (lacking > 0 && grid_ == nullptr)
      seconds += static_cast<double>(lacking) * seconds_of(scales_[scale], costs_of(network_));
  }
  Progress progress("embed", jobs.size(), "images", seconds);
  const auto work = [&](Job& job) {
    throw_if_stopped();
    const auto pixels = read_source(store_, job.source);
    for (const std::size_t scale : scales) {
      if (!bags[scale].has(job.item)) job.scales[scale] = views_of(job, *pixels, scale);
    }
    progress.add(1);
  };
  for (std::size_t done = 0, collected = 0; done < jobs.size();) {
    const std::size_t first = done;
    std::int64_t pixels = 0;
    do {
      pixels += table.width(jobs[done].source) * table.height(jobs[done].source);
    } while (++done < jobs.size() && !fills_threads(done - first, pixels));
    network_.side_by_side(done - first, [&](std::size_t i) { work(jobs[first + i]); });
    while (collected < done) {
      const std::size_t images = items_.all[jobs[collected].item].sources.size();
      if (collected + images > done) break;
      collect(std::span(jobs).subspan(collected, images), bags);
      for (const std::size_t end = collected + images; collected < end;) jobs[collected++] = {};
    }
  }
}

void ItemEmbedder::collect(std::span<const Job> of_item, std::vector<Bags>& bags) {
  const std::uint32_t item = of_item.front().item;
  for (const auto& [scale, first] : of_item.front().scales) {
    std::vector<float> features;
    for (const Job& job : of_item)
      std::ranges::copy(job.scales.at(scale).features, std::back_inserter(features));
    bags[scale].set(item, features);
    moments_[scale][item] = first.moments;
    if (first.sampled) samples_[scale].add(*first.sampled, 0);
  }
}

void ItemEmbedder::embed_fragments(const ItemRows& rows, Bags& bags) {
  FragmentRenderer renderer(store_, 0);  // they come source by source
  Progress progress("embed", rows.size(), "fragments");
  for (std::size_t from = 0; from < rows.size(); from += kOwnFragmentsAtOnce) {
    const auto some =
        std::span(rows).subspan(from, std::min(kOwnFragmentsAtOnce, rows.size() - from));
    FragmentSet set(shape_);
    for (const std::uint32_t row : some) {
      const Item& item = items_.all[row];
      set.add(renderer.render(item.fragment), item.label, item.sources.front(), item.fragment);
    }
    const std::vector<float> features = keeper_.of_fragments(set, store_.catalog());
    const std::vector<float>& moments = set.moments();
    const std::size_t of_one = moments.size() / set.size();
    for (std::size_t i = 0; i < set.size(); ++i) {
      bags.set(some[i], std::span(features).subspan(i * bags.width(), bags.width()));
      moments_.front()[some[i]].assign(&moments[i * of_one], &moments[i * of_one] + of_one);
      if (sampled_[some[i]]) samples_.front().add(set, i);
    }
    progress.add(set.size());
  }
}

ItemEmbedder::Views ItemEmbedder::views_of(const Job& job, const DecodedSource& pixels,
                                           std::size_t scale) const {
  const std::uint32_t item = job.item, source = job.source;
  const Catalog& catalog = store_.catalog();
  const ViewScale& shown = scales_[scale];
  const Tiling& fragments = catalog.tiling(source);
  const Tiling grid = view_grid(fragments.width(), fragments.height(), shown.tile);
  const Source row = catalog.sources()[source];
  const std::string series = series_of_views(pixels_key(row), shown), marks = marks_of(row);
  const auto render = [&](std::span<const std::uint64_t> some) {
    FragmentSet views(samples_[scale].shape());
    for (const std::uint64_t tile : some)
      views.add(render_view(pixels, grid, tile, shown), items_.all[item].label, source);
    return views;
  };
  Views all;
  const auto take = [&](std::span<const std::uint64_t> some, const FragmentSet& views) {
    if (all.features.empty() && shown.tile == 0) all.moments = views.moments();
    if (all.features.empty() && sampled_[item])
      all.sampled.emplace(views.shape()).add(views, item % views.size());
    std::ranges::copy(keeper_.of_views(views, series, marks, some),
                      std::back_inserter(all.features));
  };
  in_batches(tiles_to_view(catalog, source, grid, shown), render, take);
  return all;
}

std::vector<Bags> embed_items(const SourceStore& store, const Items& items,
                              const std::vector<ViewScale>& scales, Network& network,
                              FeatureKeeper& keeper) {
  std::vector bags(scales.size(),
                   Bags(static_cast<std::size_t>(network.feature_count()), Bags::Keeping::means));
  ScaleList all_scales(scales.size());
  std::iota(all_scales.begin(), all_scales.end(), 0);
  ItemEmbedder(store, items, scales, network, keeper)
      .embed(all_scales, all_rows(items.all.size()), bags);
  keeper.finish();
  return bags;
}

}  // namespace frag::trainer
