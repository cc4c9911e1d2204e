// SPDX-License-Identifier: Apache-2.0
//
// Computes the features of items, at the scales and for the items that are asked for.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "libfrag/dataset/source_store.h"
#include "trainer/auto/heads/candidate.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/encoders/embedding/feature_keeper.h"
#include "trainer/grid/feature_parts.h"

namespace frag::trainer {

// The numbers in `grid` of a source's views at that scale.
std::vector<std::uint64_t> tiles_to_view(const Catalog& catalog, std::uint32_t source,
                                         const Tiling& grid, const ViewScale& scale);

class ItemEmbedder {
 public:
  // All must outlive it; `network` is that of `keeper`. Items of Unit::fragment have one scale,
  // which is themselves. A scale of the whole image that is `turned` shows it after a quarter turn.
  ItemEmbedder(const SourceStore& store, const Items& items, const std::vector<ViewScale>& scales,
               Network& network, FeatureKeeper& keeper, GridFeatures* grid = nullptr);

  // As LearningSet::embed. Shows progress. Errors as read_source() and FeatureKeeper.
  void embed(const ScaleList& scales, const ItemRows& rows, std::vector<Bags>& bags);

  // Of the items that are computed at that scale: views of some of each class.
  const FragmentSet& sample(std::size_t scale) const { return samples_[scale]; }
  // As in Trial, once all items are computed at that scale.
  std::vector<float> moments(std::size_t scale) const;

 private:
  // Of one image at one scale.
  struct Views {
    std::vector<float> features{}, moments{};
    std::optional<FragmentSet> sampled{};
  };
  struct Job {
    std::uint32_t item = 0, source = 0;
    std::map<std::size_t, Views> scales{};
  };

  void ask_grid(const ScaleList& scales, const ItemRows& rows, const std::vector<Bags>& bags);
  void embed_images(const ScaleList& scales, const ItemRows& rows, std::vector<Bags>& bags);
  void embed_fragments(const ItemRows& rows, Bags& bags);
  Views views_of(const Job& job, const DecodedSource& pixels, std::size_t scale) const;
  void collect(std::span<const Job> of_item, std::vector<Bags>& bags);

  const SourceStore& store_;
  const Items& items_;
  const std::vector<ViewScale>& scales_;
  Network& network_;
  FeatureKeeper& keeper_;
  GridFeatures* const grid_;
  const InputShape shape_;
  const std::vector<bool> sampled_;  // per item
  std::vector<FragmentSet> samples_;
  std::vector<std::vector<std::vector<float>>> moments_;  // by scale and item
};

// The mean features of all items at all scales. Arguments and errors as above.
std::vector<Bags> embed_items(const SourceStore& store, const Items& items,
                              const std::vector<ViewScale>& scales, Network& network,
                              FeatureKeeper& keeper);

}  // namespace frag::trainer
