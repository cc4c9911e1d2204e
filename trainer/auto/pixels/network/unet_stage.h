// SPDX-License-Identifier: Apache-2.0
//
// How `fragtrain auto` trains a U-Net, of pixels or of objects: it holds groups back, learns from
// the others in rounds, here or on a grid, and after its test goes on with all images. If time is
// left, further networks hold out other groups, which makes the test a cross-validation.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "trainer/auto/pixels/network/held_sources.h"
#include "trainer/auto/pixels/network/map_plan.h"
#include "trainer/auto/pixels/network/mapped_windows.h"
#include "trainer/auto/pixels/network/tested_network.h"
#include "trainer/auto/pixels/windows.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/auto/task/task.h"
#include "trainer/model/pixels/pixel_classifier.h"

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
  Target target = Target::pixel;
  double usual_seconds = kUsualSecondsOfMaps;  // the most that it trains for without `has_time`
  std::size_t least_groups = 1;                // with fewer, no image is held out
};

inline bool is_unet(const Pretrained& weights) {
  return task_of(weights.target()).has_maps;
}
// Whether they are those of a ResNet-18, or of such a network.
bool can_begin_unet(const Pretrained& weights);

// Tells why there is no network, and returns false.
bool decline_network(const std::string& why);
Network packed(Network network);
// The sources ascend.
std::vector<Window> windows_in(std::vector<Window> all, const std::vector<std::uint32_t>& sources);

class UnetStage : public NetworkStage {
 public:
  // Tells what it will do after other work that takes that long, and returns its own seconds.
  double plan(double seconds_before);

 protected:
  explicit UnetStage(const MapTask& task);

  // Sets `area_` and `scale_` from the images that train.
  virtual void measure_labels();
  virtual void adapt(MapJob& job) const = 0;
  // Whether it may rely on brightness and contrast.
  virtual bool keeps_levels() const = 0;
  // The network with those weights, which has learned from these windows, as it will be used.
  virtual Network finished(const std::string& weights,
                           const std::vector<Window>& learned) const = 0;

  bool was_stopped() const { return tested_ && tested_->key == key_; }  // after its first job
  bool is_of_slides() const;
  bool continues_earlier();
  // Unless it `is_needed`, it declines if it would have to begin with random weights.
  bool choose_start(bool is_needed);
  void hold_back();
  double steps_in(double seconds) const;
  void train_before_test(const Train& train);
  NetworkJob job_on_all(std::function<void(PixelClassifier)> take);

  // With the views that the plan has chosen.
  Network network_in(const std::string& weights) const;
  // The sources of all folds, ascending.
  std::vector<std::uint32_t> tested_sources() const;
  // Each fold with its packed network, and with those of these windows that it has held out.
  // `finishes` asks for the networks of finished().
  std::vector<HeldOutFold> folds_of(const std::vector<Window>& windows, bool finishes) const;
  // The held-out windows of all folds, or an even sample if they are too many to map.
  std::vector<Window> windows_to_test() const;
  LearnedOn learned_on() const;

  const MapTask task_;
  std::vector<Window> windows_;
  std::vector<std::uint32_t> sources_, held_, training_;  // the first are the other two; all ascend
  LabelledArea area_;
  MapScale scale_;
  std::string reason_for_scale_;
  std::optional<TestedNetwork> tested_;
  double steps_ = 0;
  std::uint64_t fragments_ = 0;  // of all jobs so far, with those of the tested network

 private:
  bool is_warm() const { return tested_ && (!was_stopped() || tested_->is_warm); }
  std::size_t groups_of(const std::vector<std::uint32_t>& sources) const;
  std::vector<std::uint32_t> sources_without(const std::vector<std::uint32_t>& held) const;
  std::vector<LabelledSource> labelled_sources() const;
  void plan_folds(double spare_steps);
  void tell_plan() const;
  std::filesystem::path weights_of_fold(std::size_t number) const;
  std::string obstacle_to(const TestedNetwork& earlier, const ModelCard& card);
  NetworkJob job_on(const std::vector<std::uint32_t>& sources, MapJob job, const char* phase,
                    std::function<void(const std::string& weights)> take);
  PixelClassifier delivered(const std::string& weights) const;

  const std::string key_, start_;
  std::string from_;              // as a job names the first weights; empty: random ones
  SeenSources seen_;              // by those
  std::optional<GridData> data_;  // of the current job
  std::vector<std::vector<std::uint32_t>> folds_;  // what the further networks hold out
  double seconds_before_test_ = 0;                 // that the training of each network takes
  bool half_turn_ = false;
};

}  // namespace frag::trainer
