// SPDX-License-Identifier: Apache-2.0
//
// The second stage of `fragtrain auto` for masks and strokes: a network of pixels learns in rounds,
// here or on a grid, and is tested. Unless the classifier before it is better, it then goes on to
// learn from all images, and takes its place (docs/reference/pixels.md).
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "trainer/auto/pixels/network/map_plan.h"
#include "trainer/auto/pixels/network/tested_network.h"
#include "trainer/auto/pixels/pixel_learning.h"
#include "trainer/auto/task/task.h"

namespace frag::trainer {

struct MapTask {
  const LabelledImages& images;
  std::filesystem::path folder;  // for the job file, its dataset and its progress
  double seconds = 0;            // of two cores, for both stages
  bool has_time = false;         // the user has given them, or a grid
  // As the user has named them. The weights may suit only the classifier before it, and need not
  // outlive consider().
  std::string from = {};
  const Pretrained* named = nullptr;
  bool from_scratch = false, warm_start = false;
  std::uint64_t seed = 1;
  Grid* grid = nullptr;  // null: it trains here
};

inline bool is_unet(const Pretrained& weights) {
  return weights.target() == Target::pixel;
}
// Whether they are those of a ResNet-18, or of such a network.
bool can_begin_unet(const Pretrained& weights);

class MapStage final : public NetworkStage {
 public:
  // Null if no network can be trained and tested; it tells why. A single slide gets one without a
  // test. May download the first weights.
  static std::unique_ptr<MapStage> consider(const MapTask& task);

  // What the classifier before it may take.
  double seconds_before() const;
  // Announces its time to the WholeRun, before that classifier learns.
  void expect() const;
  // Tells what it will do after a classifier that takes that long, and returns its own seconds.
  double plan(double seconds_before);
  // False if the task is too easy; it then says so. Else it will change the test of `learned`,
  // which must outlive it, and the classifier if the network takes its place. If the classifier
  // stays, but had no time for all labels, it learns again in the seconds that are left.
  using LearnAgain = std::function<PixelsLearned(double seconds)>;
  bool follows(PixelsLearned& learned, LearnAgain learn_again);
  std::optional<NetworkJob> hold_out() override;
  void compare() override;
  std::optional<NetworkJob> go_on() override;

 private:
  explicit MapStage(const MapTask& task);

  bool was_stopped() const { return tested_ && tested_->key == key_; }  // after its first job
  bool is_warm() const { return tested_ && (!was_stopped() || tested_->is_warm); }
  bool keeps_levels() const;
  bool is_of_slides() const;
  bool continues_earlier();
  const char* obstacle_to(const TestedNetwork& earlier, const ModelCard& card);
  bool choose_start();
  void hold_back();
  void measure_regions();
  double steps_in(double seconds) const;
  NetworkJob job_on(const std::vector<std::uint32_t>& sources, MapJob job, const char* phase,
                    std::function<void(const std::string& weights)> take);
  Trial without_held(const Trial& trial) const;
  void keep_classifier() const;
  Network finished(const std::string& weights, const std::vector<Window>& learned) const;
  PixelClassifier delivered(const std::string& weights) const;

  const MapTask task_;
  const std::string key_, start_;
  std::vector<Window> windows_;
  std::vector<std::uint32_t> sources_, held_, training_;  // the first are the other two; all ascend
  LabelledArea area_;
  MapScale scale_;
  std::string from_;  // as a job names the first weights; empty: random ones
  SeenSources seen_;  // by those
  std::optional<TestedNetwork> tested_;
  double steps_ = 0;
  std::optional<GridData> data_;  // of the current job
  std::uint64_t fragments_ = 0;   // of all jobs so far, with those of the tested network
  PixelsLearned* learned_ = nullptr;
  LearnAgain learn_again_;
  std::optional<PixelTest> test_;  // of the network, if that has won
};

}  // namespace frag::trainer
