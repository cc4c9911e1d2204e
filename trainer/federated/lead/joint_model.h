// SPDX-License-Identifier: Apache-2.0
//
// Trains a federated job's joint model, in one exchange or in rounds. Both resume if called again.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "trainer/distributed/client/sites/lead_client.h"
#include "trainer/federated/site_task.h"
#include "trainer/model/classifier.h"

namespace frag::trainer {

struct JointModel {
  Classifier classifier;
  Total test;  // the sites' tallies, and their scores as notes
  std::vector<std::string> warnings = {};
};

// Fits ridge heads on `encoder` (safetensors) from the sites' summed features, and has the sites
// test them. Errc::bad_input if the sites have fewer than two classes.
JointModel by_one_exchange(LeadClient& lead_client, const SiteTask& task,
                           const std::string& encoder);

// Trains from the weights `first` with one sum of changes per round, and has the sites test the
// result. Keeps the newest weights and the rule's state in the folder `progress`.
JointModel by_rounds(LeadClient& lead_client, const SiteTask& task, const std::string& first,
                     const std::filesystem::path& progress);

}  // namespace frag::trainer
