// SPDX-License-Identifier: Apache-2.0
//
// The two ways from first weights to a joint model. Both continue where an earlier call has ended.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "trainer/distributed/client/sites/asker.h"
#include "trainer/federated/site_task.h"
#include "trainer/model/classifier.h"

namespace frag::trainer {

struct JointModel {
  Classifier classifier;
  Total test;  // the sites' tallies, and their scores as notes
  std::vector<std::string> warnings = {};
};

// Two sums: features, and a test. Errc::bad_input if the sites have fewer than two classes.
JointModel by_one_exchange(Asker& asker, const SiteTask& task, const std::string& encoder);

// A sum per round, and a test. Keeps the newest weights and the rule's memory in `progress`.
JointModel by_rounds(Asker& asker, const SiteTask& task, const std::string& first,
                     const std::filesystem::path& progress);

}  // namespace frag::trainer
