// SPDX-License-Identifier: Apache-2.0
//
// Computes features on a grid: the owner's and the workers' side. Results go into the feature
// cache, where the owner's command finds them as if it had computed them before. The owner
// recomputes one row of each part, and takes nothing from a worker whose row differs.
#pragma once

#include <string>
#include <vector>

#include "libfrag/dataset/renderer.h"
#include "trainer/data/feature_entries.h"
#include "trainer/encoders/embedding/feature_keeper.h"
#include "trainer/grid/shared_work.h"

namespace frag::trainer {

// Fills a FeatureKeeper with the help of a grid, by the original dataset's ids. Skips what is
// cached, or too little for a job. Errors as Grid; Errc::io if features cannot be stored.
class GridFeatures {
 public:
  // The arguments must outlive this object. `network` must be the network of `keeper`.
  GridFeatures(Grid& grid, const GridData& data, Network& network, FeatureKeeper& keeper);

  void compute(const std::vector<WantedViews>& views);
  void compute(const std::vector<FragmentId>& fragments);

 private:
  std::int64_t input_of(const Json& entry) const;
  std::vector<FeatureKey> places_of(const Json& entry);
  void compute(std::size_t count, const std::function<Json(std::size_t)>& entry_at);
  bool is_kept(const Json& entry);
  void share(std::vector<WorkPiece> pieces, std::size_t rows);
  void compute_here(const Json& entries);
  std::vector<FeatureKey> places_in(const ComputedPart& part, std::span<const float> rows);
  std::vector<float> own_row(const Json& entry, std::size_t row);
  std::string check(const ComputedPart& part);
  void keep(const ComputedPart& part);

  Grid& grid_;
  const GridData& data_;
  Network& network_;
  FeatureKeeper& keeper_;
  FragmentPlaces place_of_;
  FragmentRenderer renderer_;
  std::map<std::int64_t, double> seconds_;  // the estimated time per view, by input edge
  GridWork work_;
  const PartTaker taker_;
  bool has_begun_ = false;
};

// A worker's features for one part, a row per fragment or view. `network` is the job's, and packed.
ComputedPart compute_features(Network& network, const PartInput& input);

}  // namespace frag::trainer
