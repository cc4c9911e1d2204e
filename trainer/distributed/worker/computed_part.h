// SPDX-License-Identifier: Apache-2.0
//
// A task of a job with a rounds::Computation.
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

// Everything that it refers to must outlive it.
struct PartInput {
  const Json& common;
  const Json& part;
  const rounds::ModelWeights& weights;
  const std::string& digest;  // of their file
  std::shared_ptr<Access> access;
  const ModuleFile* module = nullptr;
  // To be called about every second, by the calling thread. An exception from it ends the work.
  std::function<void()> check = [] {};
};

}  // namespace frag::trainer
