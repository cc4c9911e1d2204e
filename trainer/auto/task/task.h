// SPDX-License-Identifier: Apache-2.0
//
// What a task supplies to the one sequence of `fragtrain auto`, which is in automatic.cc. The
// functions stand in the order in which it calls them.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "libfrag/labels/label_history.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/auto/task/job_run.h"
#include "trainer/auto/task/request.h"
#include "trainer/report/report.h"

namespace frag::trainer {

// What the first step has made. It outlives the task.
struct Prepared {
  const AutoRequest& request;
  const Transcript& told;
  const PreparedData& data;
  const ItemSources& from;  // the sources to learn from
  const LabelHistory& history;
  Grid* grid;                        // null: this machine computes alone
  std::optional<Pretrained>& named;  // the weights of --from, until the task takes them
  std::optional<Choice> no_network;  // why none is trained, if an earlier plan has found that
};

// A network that may improve on the first model, and changes that of its task if it does.
class NetworkStage {
 public:
  NetworkStage() = default;
  virtual ~NetworkStage() = default;
  NetworkStage(const NetworkStage&) = delete;
  NetworkStage& operator=(const NetworkStage&) = delete;

  using Train = std::function<void(const NetworkJob&)>;

  // Trains it on all groups but those that will test it. It runs no job if no group can be spared,
  // or if a run that was stopped has got beyond that.
  virtual void hold_out(const Train& train) = 0;
  // With the first model, on the held-out groups.
  virtual void compare() = 0;
  // Lets it learn from the held-out groups too, if the stage does that.
  virtual void go_on(const Train& /*train*/) {}
};

// The model that a task has so far, with its test. It refers to the task.
struct Judged {
  const ModelCard& card;
  Trial trial;
  Verdict verdict;
  // The file of its weights, which carry these figures of the verdict.
  std::function<std::string(const Json& figures)> weights;
  std::function<Image(std::size_t item)> image_of{};  // these two as in Report
  std::span<const MapExample> examples{};
};

class LearningTask {
 public:
  LearningTask() = default;
  virtual ~LearningTask() = default;
  LearningTask(const LearningTask&) = delete;
  LearningTask& operator=(const LearningTask&) = delete;

  // Tells its choices. False if the images have kept their dyes for a network that cannot be
  // trained; the last choice then says why.
  virtual bool plan() = 0;
  // Only in a dry run: what learning would choose among, and its time.
  virtual void tell_outlook() = 0;
  virtual void learn_first_model() = 0;
  // Null if no network is worth its time.
  virtual NetworkStage* network_stage() = 0;
  virtual Judged judge() = 0;
};

struct TaskKind {
  // Refuses the options that it cannot take, before the images are cut.
  void (*check)(const AutoRequest& request, const std::optional<Pretrained>& named);
  // Whether its network would take more dyes than an encoder does.
  bool (*takes_all_dyes)(const AutoRequest& request, const std::optional<Pretrained>& named);
  std::unique_ptr<LearningTask> (*make)(const Prepared& prepared);
  // Both are null if it has no first model.
  const char* second_stage = nullptr;  // as "A network is trained"
  const char* unfinished = nullptr;    // what the report of the first model says of that stage
};

}  // namespace frag::trainer
