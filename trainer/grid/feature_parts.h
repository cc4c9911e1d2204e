// SPDX-License-Identifier: Apache-2.0
//
// Features as parts of a job, for its owner and its workers. They end up among the kept features,
// where the owner's command finds them as if it had computed them before. The owner computes one
// row of each part again, and takes nothing from a worker whose row differs.
#pragma once

#include <string>
#include <vector>

#include "libfrag/dataset/renderer.h"
#include "trainer/data/feature_entries.h"
#include "trainer/encoders/embedding/feature_keeper.h"
#include "trainer/grid/shared_work.h"

namespace frag::trainer {

// Sources and fragments are those of the original dataset. What is kept already, or is too little
// for a job, is left to the caller. Errors as Grid; Errc::io if features cannot be kept.
class GridFeatures {
 public:
  // All must outlive it; `network` is that of `keeper`.
  GridFeatures(Grid& grid, const GridData& data, Network& network, FeatureKeeper& keeper);

  void compute(const std::vector<WantedViews>& views);
  void compute(const std::vector<FragmentId>& fragments);

 private:
  std::int64_t input_of(const Json& entry) const;
  std::vector<FeaturePlace> places_of(const Json& entry);
  void compute(std::size_t count, const std::function<Json(std::size_t)>& entry_at);
  bool is_kept(const Json& entry);
  void share(std::vector<WorkPiece> pieces, std::size_t rows);
  void compute_here(const Json& entries);
  std::vector<FeaturePlace> places_in(const ComputedPart& part, std::span<const float> rows);
  std::vector<float> own_row(const Json& entry, std::size_t row);
  std::string check(const ComputedPart& part);
  void keep(const ComputedPart& part);

  Grid& grid_;
  const GridData& data_;
  Network& network_;
  FeatureKeeper& keeper_;
  FragmentPlaces place_of_;
  FragmentRenderer renderer_;
  std::map<std::int64_t, double> seconds_;  // of a view, by its input
  GridWork work_;
  const PartTaker taker_;
  bool has_begun_ = false;
};

// `network` has the job's weights, and is packed.
ComputedPart compute_features(Network& network, const PartInput& input);

}  // namespace frag::trainer
