// SPDX-License-Identifier: Apache-2.0
//
// The second stage of `fragtrain auto` for masks and strokes: a U-Net is trained, locally or on a
// grid, and is tested. Unless the pixel classifier of the first stage is better, the U-Net then
// learns from all images, and replaces that classifier (docs/reference/pixels.md).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "trainer/auto/pixels/network/unet_stage.h"
#include "trainer/auto/pixels/pixel_learning.h"

namespace frag::trainer {

class MapStage final : public UnetStage {
 public:
  // Sets up the stage, or logs why no U-Net can be trained and tested and returns null. A single
  // slide gets a U-Net without a test. May download the starting weights.
  static std::unique_ptr<MapStage> consider(const MapTask& task);

  // The seconds that the pixel classifier of the first stage may take.
  double seconds_before() const;
  // Announces the time of the U-Net to the WholeRun. Call it before the first stage learns.
  void expect() const;
  // Trains the pixel classifier of the first stage again, within `seconds`. It is called if that
  // classifier beats the U-Net but had no time for all labels, and enough time is left.
  using LearnAgain = std::function<PixelsLearned(double seconds)>;
  // Whether a U-Net is worth training after `learned`; logs it if the task is too easy. The stage
  // later updates the test in `learned`, which must outlive it, and the model if the U-Net wins.
  bool follows(PixelsLearned& learned, LearnAgain learn_again);
  void hold_out(const Train& train) override;
  void compare() override;
  void go_on(const Train& train) override;

 private:
  explicit MapStage(const MapTask& task) : UnetStage(task) {}

  void measure_labels() override;
  void adapt(MapJob& job) const override;
  bool keeps_levels() const override;
  Network finished(const std::string& weights, const std::vector<Window>& learned) const override;
  Trial without_held(const Trial& trial) const;
  void keep_classifier() const;

  PixelsLearned* learned_ = nullptr;
  LearnAgain learn_again_;
  std::optional<PixelTest> test_;  // of the U-Net; absent unless it has beaten the classifier
};

}  // namespace frag::trainer
