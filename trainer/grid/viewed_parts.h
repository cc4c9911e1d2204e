// SPDX-License-Identifier: Apache-2.0
//
// What a classifier makes of a dataset's images, as parts of a job, for its owner and its workers.
#pragma once

#include <map>
#include <optional>

#include "trainer/grid/grid.h"
#include "trainer/model/predict/predictor.h"

namespace frag::trainer {

inline constexpr char kViewedParts[] = "classify";

// The options of `fragtrain predict` that decide the answers.
struct ViewingOptions {
  std::string angles = "0";
  double pixel_size = 0;
  bool as_cut = false;
  int symmetries = 1;
  std::optional<Precision> precision = {};
};

class GridViewings {
 public:
  // Lets the grid view all sources of `data`, which must outlive this. Errors as Grid.
  GridViewings(Grid& grid, const GridData& data, const Classifier& classifier,
               const ViewingOptions& options);

  // As Predictor::view() for an image of the original dataset; absent if the grid has failed.
  std::optional<Viewed> of(const Picture& picture);

 private:
  const GridData& data_;
  const Classifier& classifier_;
  const PrivateFolder folder_;                    // the results, which may not fit into memory
  std::map<std::uint32_t, std::size_t> part_of_;  // by source
  std::size_t parts_ = 0;
  std::optional<std::pair<std::size_t, ComputedPart>> open_;
};

// Throws Errc::bad_input if `common` is not what GridViewings sends.
ViewingOptions viewing_options(const Json& common);
// `classifier` has the job's weights, and is packed as those options say.
ComputedPart compute_viewings(Classifier& classifier, const PartInput& input);

}  // namespace frag::trainer
