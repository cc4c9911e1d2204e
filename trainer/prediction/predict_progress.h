// SPDX-License-Identifier: Apache-2.0
//
// Reports the progress of a prediction, also within an image, and its expected time.
#pragma once

#include <mutex>
#include <span>
#include <string>

#include "frag/model.h"
#include "libfrag/base/progress.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

class PredictProgress {
 public:
  // `options` must outlive it. `to_shorten` is the model's own advice on speeding up a long run.
  PredictProgress(const std::string& phase, std::size_t files, const PredictOptions& options,
                  std::string to_shorten);

  // Call it before computing `pictures`, which take `seconds` on one core. Extrapolates to the
  // remaining files, and logs the time if it is long, and far longer than was last announced.
  void announce(std::span<const Picture> pictures, double seconds, std::int64_t cores);
  // Reports that a further `share` of the image is done. Thread-safe.
  void advance(const Picture& picture, double share);
  void end_file();

 private:
  std::string ways_to_shorten() const;

  const std::size_t files_;
  const PredictOptions& options_;
  const std::string to_shorten_;
  Progress progress_;
  double announced_ = 0;
  std::mutex mutex_;  // guards the next two, which count files
  double ended_ = 0, reached_ = 0;
};

}  // namespace frag::trainer
