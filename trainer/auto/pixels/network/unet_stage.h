// SPDX-License-Identifier: Apache-2.0
//
// How `fragtrain auto` trains a U-Net, of pixels or of objects: it holds some groups out, trains on
// the others, locally or on a grid, and after the test continues with all images. If time is left,
// further networks hold out other groups, which makes the test a cross-validation.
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
  double seconds = 0;            // the time budget on two cores, for both stages together
  bool has_time = false;         // the user has given a time budget or a grid
  // The value of --from, and the weights that it names (null: none). They may suit only the pixel
  // classifier of the first stage, and need not outlive MapStage::consider().
  std::string from = {};
  const Pretrained* named = nullptr;
  bool from_scratch = false, warm_start = false;
  std::uint64_t seed = 1;
  Grid* grid = nullptr;  // null: it trains here
  Target target = Target::pixel;
  double default_seconds = kDefaultSecondsOfMaps;  // the longest training unless `has_time`
  std::size_t least_groups = 1;                    // with fewer, no image is held out
};

inline bool is_unet(const Pretrained& weights) {
  return task_of(weights.target()).has_maps;
}
// Whether a U-Net can start from `weights`, which must be those of a ResNet-18 or of a U-Net.
bool can_begin_unet(const Pretrained& weights);

// Logs the choice to train no network, with the reason `why`, and returns false.
bool decline_network(const std::string& why);
// Returns `network` prepared for fast inference in 32 bits.
Network packed(Network network);
// The windows of `all` that lie in `sources`, which must be sorted.
std::vector<Window> windows_in(std::vector<Window> all, const std::vector<std::uint32_t>& sources);

class UnetStage : public NetworkStage {
 public:
  // Plans and logs the training for the time left after `seconds_before`. Returns its own seconds.
  double plan(double seconds_before);

 protected:
  explicit UnetStage(const MapTask& task);

  // Sets `area_` and `scale_` from the labels of the training images.
  virtual void measure_labels();
  virtual void adapt(MapJob& job) const = 0;
  // Whether the network may rely on brightness and contrast, so that they are hardly augmented.
  virtual bool keeps_levels() const = 0;
  // Loads `weights`, trained on `learned`, and adds the task's class odds or object thresholds.
  virtual Network finished(const std::string& weights,
                           const std::vector<Window>& learned) const = 0;

  // Whether this run resumes one that was stopped after it had trained the tested network.
  bool was_stopped() const { return tested_ && tested_->key == key_; }
  bool is_of_slides() const;
  // Resumes from the tested network of a stopped run, or warm-starts from it. False if it cannot.
  bool continues_earlier();
  // Chooses the starting weights. Returns false if no pretrained ones serve, unless `is_needed`.
  bool choose_start(bool is_needed);
  void choose_held_out();
  double steps_in(double seconds) const;
  void train_before_test(const Train& train);
  NetworkJob job_on_all(std::function<void(PixelClassifier)> take);

  // Loads the bytes `weights`. The network averages two views if the plan has chosen that.
  Network network_in(const std::string& weights) const;
  // The sources that any fold holds out, ascending.
  std::vector<std::uint32_t> tested_sources() const;
  // Returns each fold's packed network, with those of `windows` that the fold holds out. If
  // `finishes` is set, the networks have the corrections of finished().
  std::vector<HeldOutFold> folds_of(const std::vector<Window>& windows, bool finishes) const;
  // The held-out windows of all folds, or an even sample if they are too many to map.
  std::vector<Window> windows_to_test() const;
  LearnedOn learned_on() const;

  const MapTask task_;
  std::vector<Window> windows_;
  std::vector<std::uint32_t> sources_, held_, training_;  // all, held-out and training; ascending
  LabelledArea area_;
  MapScale scale_;
  std::string reason_for_scale_;
  std::optional<TestedNetwork> tested_;
  double steps_ = 0;
  std::uint64_t fragments_ = 0;  // learned from in all jobs so far, also by the tested network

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
  std::string from_;              // the starting weights, as a job names them; empty: random ones
  SeenSources seen_;              // the images that the starting weights have learned from
  std::optional<GridData> data_;  // of the current job
  std::vector<std::vector<std::uint32_t>> folds_;  // the held-out sources of each further network
  double seconds_before_test_ = 0;                 // the training time of each tested network
  bool half_turn_ = false;
};

}  // namespace frag::trainer
