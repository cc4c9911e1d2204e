// SPDX-License-Identifier: Apache-2.0
//
// The second stage of `fragtrain auto` for masks and strokes: a network of pixels learns in rounds,
// here or on a grid, and is tested. Unless the classifier before it is better, it then goes on to
// learn from all images, and takes its place (docs/reference/pixels.md).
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
  // Null if no network can be trained and tested; it tells why. A single slide gets one without a
  // test. May download the first weights.
  static std::unique_ptr<MapStage> consider(const MapTask& task);

  // What the classifier before it may take.
  double seconds_before() const;
  // Announces its time to the WholeRun, before that classifier learns.
  void expect() const;
  // False if the task is too easy; it then says so. Else it will change the test of `learned`,
  // which must outlive it, and the classifier if the network takes its place. If the classifier
  // stays, but had no time for all labels, it learns again in the seconds that are left.
  using LearnAgain = std::function<PixelsLearned(double seconds)>;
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
  std::optional<PixelTest> test_;  // of the network, if that has won
};

}  // namespace frag::trainer
