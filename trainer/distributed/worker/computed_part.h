// SPDX-License-Identifier: Apache-2.0
//
// The input of a worker's task in a job that computes parts (rounds::Computation), not weights.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/fetch/access.h"
#include "libfrag/rounds/messages.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/data/part_result.h"
#include "trainer/data/settings/module_file.h"

namespace frag::trainer {

// What a worker needs to compute one part of a job. All that it refers to must outlive it.
struct PartInput {
  const Json& common;
  const Json& part;
  const rounds::ModelWeights& weights;
  const std::string& digest;  // of the file that `weights` came from
  std::shared_ptr<Access> access;
  const ModuleFile* module = nullptr;
  // Call it about every second, on the thread that got this input. It throws to end the work.
  std::function<void()> check = [] {};
};

}  // namespace frag::trainer
