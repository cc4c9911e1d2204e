// SPDX-License-Identifier: Apache-2.0
//
// The progress of a prediction, which also moves within an image, and the time that it announces.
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
  // The options must outlive it. `to_shorten` as in WayOfPredicting.
  PredictProgress(const std::string& phase, std::size_t files, const PredictOptions& options,
                  std::string to_shorten);

  // Before it computes images that take these seconds of one core. It takes the files after them to
  // be alike, and speaks whenever that makes the run far longer than it has said.
  void announce(std::span<const Picture> pictures, double seconds, std::int64_t cores);
  // That share of the image was added. Any thread.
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
