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

// The request and its prepared data, which a task is made from. They outlive the task.
struct Prepared {
  const AutoRequest& request;
  const Transcript& told;
  const PreparedData& data;
  const ItemSources& from;  // the sources to learn from
  const LabelHistory& history;
  Grid* grid;                        // null: this machine computes alone
  std::optional<Pretrained>& named;  // the weights of --from, until the task takes them
  std::optional<Choice> no_network;  // why no network is trained, if that is already known
};

// The second stage of a task: it trains a network, which updates the task's model if it is better.
class NetworkStage {
 public:
  NetworkStage() = default;
  virtual ~NetworkStage() = default;
  NetworkStage(const NetworkStage&) = delete;
  NetworkStage& operator=(const NetworkStage&) = delete;

  using Train = std::function<void(const NetworkJob&)>;

  // Trains the network on all groups except those that will test it. It runs no job if no group can
  // be spared, or if a resumed run has already got further.
  virtual void hold_out(const Train& train) = 0;
  // Tests the network on the held-out groups, and compares it with the first model, if any.
  virtual void compare() = 0;
  // Trains the network further, also on the held-out groups. By default, it does nothing.
  virtual void go_on(const Train& /*train*/) {}
};

// The model that a task has so far, with its test and verdict. The task must outlive it.
struct Judged {
  const ModelCard& card;
  Trial trial;
  Verdict verdict;
  // Returns the bytes of the model's file of weights, with the verdict's `figures` in it.
  std::function<std::string(const Json& figures)> weights;
  std::function<Image(std::size_t item)> image_of{};  // an item's image, for the report
  std::span<const MapExample> examples{};
};

class LearningTask {
 public:
  LearningTask() = default;
  virtual ~LearningTask() = default;
  LearningTask(const LearningTask&) = delete;
  LearningTask& operator=(const LearningTask&) = delete;

  // Plans the work and logs its choices. Returns false if the dyes were kept unblended for a
  // network that cannot be trained; the last choice then says why.
  virtual bool plan() = 0;
  // Only in a dry run: logs what the training would choose among, and its estimated time.
  virtual void tell_outlook() = 0;
  virtual void learn_first_model() = 0;
  // The second stage, which the task owns; null if no network is worth its time.
  virtual NetworkStage* network_stage() = 0;
  virtual Judged judge() = 0;
};

struct TaskKind {
  // Throws for options that the task cannot take. It is called before the images are cut.
  void (*check)(const AutoRequest& request, const std::optional<Pretrained>& named);
  // Whether the task's network takes all dyes as channels, so that they need not be blended.
  bool (*takes_all_dyes)(const AutoRequest& request, const std::optional<Pretrained>& named);
  std::unique_ptr<LearningTask> (*make)(const Prepared& prepared);
  // Two texts about the second stage. Both are null if the task has no first model.
  const char* second_stage = nullptr;  // as "A network is trained"
  const char* unfinished = nullptr;    // the note on the unfinished stage in the first report
};

}  // namespace frag::trainer
