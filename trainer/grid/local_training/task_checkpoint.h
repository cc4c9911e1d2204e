// SPDX-License-Identifier: Apache-2.0
//
// The training of a task, saved after each epoch, so that a task that was killed repeats one epoch
// at most and ends with the same bits.
//
// Belongs to one thread.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/base/json.h"
#include "libfrag/rounds/messages.h"
#include "trainer/fit/history.h"
#include "trainer/nn/training/training.h"

namespace frag::trainer {

class TaskCheckpoint {
 public:
  // An empty path saves nothing.
  // `data` is the id of the dataset that the task trains on.
  explicit TaskCheckpoint(std::filesystem::path path = {}, std::string data = {})
      : path_(std::move(path)), data_(std::move(data)) {}

  // Makes the training of `lease` continue after its last saved epoch, and returns the results of
  // the epochs done. `network` has the weights from which the task starts. If there is no file, or
  // it belongs to another task or other data, or is damaged, the training starts again.
  History resume(const rounds::Lease& lease, Network& network, Training& training);

  // Replaces the file atomically; false if nothing is to be saved. Call resume() first. Throws
  // Errc::io.
  bool save(const Network& network, const Training& training, const History& history) const;

 private:
  const std::filesystem::path path_;
  const std::string data_;
  Json task_;  // what determines the training
};

}  // namespace frag::trainer
