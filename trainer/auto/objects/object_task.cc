// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/objects/object_task.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "libfrag/image/objects/object_depths.h"
#include "trainer/auto/objects/labelled_objects.h"
#include "trainer/auto/objects/object_test.h"
#include "trainer/auto/pixels/network/mapped_windows.h"
#include "trainer/auto/pixels/network/unet_stage.h"
#include "trainer/auto/pixels/pixel_task.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {
namespace {

void check_options_for_objects(const AutoRequest& request, const std::optional<Pretrained>& named) {
  if (request.frozen)
    throw Error(Errc::usage,
                "only a network learns to separate objects; leave out <frozen>, or train with <per "
                "pixel> and predict with <separate>"_spelled);
  if (named && !can_begin_unet(*named))
    throw Error(Errc::usage,
                "a network of objects begins with a ResNet-18 or a U-Net, which <from> does not "
                "name; leave that out"_spelled);
  kTaskOfPixels.check(request, named);
}

void require_ground(const LabelRule& rule, const std::vector<std::string>& classes) {
  const auto ground =
      std::ranges::count_if(classes, [&](const auto& one) { return is_ground(rule, one); });
  if (ground == 0)
    throw Error(Errc::bad_input,
                "no class is the background between the objects; name all that is not labelled "
                "with <rest background>"_spelled);
  if (classes.size() > kMostClassesOfObjects)
    throw Error(Errc::bad_input,
                "a network of objects takes at most " + format_count(kMostClassesOfObjects) +
                    " classes, but these labels have " + format_count(classes.size()) +
                    "; join some, or train with <per pixel>"_spelled);
}

class ObjectStage final : public UnetStage {
 public:
  explicit ObjectStage(const MapTask& task)
      : UnetStage(task), test_(task.images.classes(), task.images) {
    test_.set_target(task.target);
    if (continues_earlier()) return;
    choose_held_out();
    measure_labels();
    choose_start(true);
  }

  void hold_out(const Train& train) override {
    if (task_.grid != nullptr) tell_workers(*task_.grid);
    plan(0);
    train_before_test(train);
  }

  void compare() override {
    if (!held_.empty()) test();
    test_.verdict = judge(test_.trial);
    if (tested_share_ < 1)
      test_.verdict.warnings.push_back(warning_of_sample(tested_share_, false));
  }

  void go_on(const Train& train) override {
    objects_ = of_all_;
    train(job_on_all([this](PixelClassifier made) {
      made.shares = mean_shares(test_.trial);
      classifier_ = std::move(made);
      if (test_.verdict.maps) test_.verdict.maps->learned_on.value().fragments = fragments_;
    }));
  }

  // These two after the last job.
  PixelClassifier& classifier() { return classifier_.value(); }
  const PixelTest& tested() const { return test_; }

 private:
  LabelledObjects require_objects_in(const std::vector<std::uint32_t>& sources) const {
    const LabelledObjects found = measure_labelled_objects(*task_.images.data().folder, sources);
    if (found.count > 0) return found;
    throw Error(Errc::bad_input,
                "the images that train have no labelled object; see any notes above, and check the "
                "picture of the labels");
  }

  void measure_labels() override {
    UnetStage::measure_labels();
    objects_ = require_objects_in(training_);
    area_.is_sparse = area_.lacks_borders = false;
    scale_ = scale_within(of_all_.shrink(), area_.edge);  // both jobs must have the same
    reason_for_scale_ = "the " + count_of(of_all_.count, "labelled object") + " are typically " +
                        format_fixed(of_all_.width, 0) + " px wide";
  }

  void adapt(MapJob& job) const override { job.augment = objects_.augmentation(); }

  bool keeps_levels() const override { return false; }

  Network finished(const std::string& weights, const std::vector<Window>& learned) const override {
    const std::vector<std::uint32_t> sources = sources_of(learned);
    const LabelledObjects known =
        sources == sources_    ? of_all_
        : sources == training_ ? objects_
                               : measure_labelled_objects(*task_.images.data().folder, sources);
    Network network = network_in(weights);
    network.set_thresholds({thresholds_.least_depth, thresholds_.prominence, known.least_area});
    return network;
  }

  void test() {
    const std::vector<Window> held = windows_in(windows_, tested_sources()),
                              some = windows_to_test();
    TestedObjects made = test_objects(folds_of(some, true), task_.images);
    thresholds_ = made.thresholds;
    test_ = std::move(made.test);
    test_.trial.learned_on = learned_on();
    tested_share_ = pixels_in(some) / pixels_in(held);
    tell_choice({"thresholds",
                 "depth " + format_fixed(thresholds_.least_depth, 2) + ", prominence " +
                     format_fixed(thresholds_.prominence, 2) + ", area " +
                     format_fixed(of_all_.least_area, 0) + " px",
                 "the first two are the usual ones, unless three held-out specimens or more favour "
                 "others; a hundredth of the labelled objects is smaller"});
    tell_choice({"test", count_of(test_.trial.size(), "held-out image"),
                 "neither the network nor the thresholds of their test had learned from them"});
  }

  const LabelledObjects of_all_ = require_objects_in(sources_);
  LabelledObjects objects_;  // of the current job
  ObjectThresholds thresholds_;
  PixelTest test_;
  double tested_share_ = 1;
  std::optional<PixelClassifier> classifier_;
};

class TaskOfObjects final : public LearningTask {
 public:
  explicit TaskOfObjects(const Prepared& prepared) : prepared_(prepared) {}

  bool plan() override {
    prepared_.from.catalog.require_objects();
    require_ground(prepared_.from.catalog.recipe().labels, images_.classes());
    tell_choice({"unit", "each object, also where they touch", "as <per> says"_spelled});
    warn_of_unused({{"target_accuracy", request_.target_accuracy != kDefaultTargetAccuracy},
                    {"input", request_.encoder.input.has_value()},
                    {"model", request_.encoder.model.has_value()},
                    {"pooling", !request_.encoder.pooling.empty()},
                    {"features", !request_.encoder.features.empty()}},
                   "a network of objects has no encoder before it, and marks no answers to check");
    if (prepared_.grid != nullptr) prepared_.grid->expect_features(Precision::full);
    MapTask task = map_task_of(prepared_, images_);
    task.target = Target::object;
    task.default_seconds = kDefaultSecondsOfObjects;
    task.least_groups = kGroupsToTestObjects;
    stage_.emplace(task);
    return true;
  }

  void tell_outlook() override {
    tell_choice({"time",
                 "about " + format_seconds(std::round(stage_.value().plan(0))) + " on two cores",
                 "estimated from the number of pixels"});
  }

  void learn_first_model() override {}
  NetworkStage* network_stage() override { return &stage_.value(); }

  Judged judge() override {
    return judged_maps(stage_.value().classifier(), stage_->tested(), request_);
  }

 private:
  const Prepared& prepared_;
  const AutoRequest& request_ = prepared_.request;
  const LabelledImages images_{prepared_.data, prepared_.from.sources};
  std::optional<ObjectStage> stage_;
};

}  // namespace

const TaskKind kTaskOfObjects{
    .check = check_options_for_objects,
    .takes_all_dyes = [](const AutoRequest&, const std::optional<Pretrained>&) { return true; },
    .make = [](const Prepared& prepared) -> std::unique_ptr<LearningTask> {
      return std::make_unique<TaskOfObjects>(prepared);
    }};

}  // namespace frag::trainer
