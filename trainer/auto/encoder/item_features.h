// SPDX-License-Identifier: Apache-2.0
//
// Computes the encoder's features of items on demand, scale by scale.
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

// The numbers of the tiles in `grid` that serve as the views of `source` at `scale`.
std::vector<std::uint64_t> tiles_to_view(const Catalog& catalog, std::uint32_t source,
                                         const Tiling& grid, const ViewScale& scale);

class ItemEmbedder {
 public:
  // The arguments must outlive the embedder; `network` is that of `keeper`. Fragments have one
  // scale, the fragment itself. A `turned` scale of the whole image shows it after a quarter turn.
  ItemEmbedder(const SourceStore& store, const Items& items, const std::vector<ViewScale>& scales,
               Network& network, FeatureKeeper& keeper, GridFeatures* grid = nullptr);

  // Adds the features that `bags` lack for `rows` at `scales`. May throw if a source is unreadable.
  void embed(const ScaleList& scales, const ItemRows& rows, std::vector<Bags>& bags);

  // A sample of the views computed so far at `scale`, with some items of each class.
  const FragmentSet& sample(std::size_t scale) const { return samples_[scale]; }
  // The channels' means and variances (Trial::moments). All items must be computed at `scale`.
  std::vector<float> moments(std::size_t scale) const;

 private:
  // What is computed for one image at one scale.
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
  const std::vector<bool> sampled_;  // per item: whether it goes into `samples_`
  std::vector<FragmentSet> samples_;
  std::vector<std::vector<std::vector<float>>> moments_;  // by scale and item
};

// Computes each item's features at each of `scales`, averaged over its views. One Bags per scale.
std::vector<Bags> embed_items(const SourceStore& store, const Items& items,
                              const std::vector<ViewScale>& scales, Network& network,
                              FeatureKeeper& keeper);

}  // namespace frag::trainer
