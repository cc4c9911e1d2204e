// SPDX-License-Identifier: Apache-2.0
//
// `fragtrain lead`: runs a federated job, and writes its model (docs/operators/federated.md).
#pragma once

#include <filesystem>

#include "libfrag/base/json.h"

namespace frag::trainer {

struct LeadRequest {
  std::filesystem::path job, invitation;
  std::filesystem::path model;  // the folder to write
  bool force = false;           // replace a classifier in `model`, and any unfinished job
};

// Runs the job, writes its model and report, and returns the content of MODEL/sites.json. After an
// error or a stop signal, the same request without `force` resumes.
Json lead_sites(const LeadRequest& request);

}  // namespace frag::trainer
