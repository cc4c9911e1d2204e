// SPDX-License-Identifier: Apache-2.0
//
// The training settings of a job as JSON: "local" in jobs and leases. Pure functions.
#pragma once

#include <string>

#include "libfrag/base/json.h"
#include "libfrag/settings/train_spec.h"

namespace frag::rounds {

Json to_json(const TrainSpec& local);

// Parses a job's training settings. Errc::bad_input begins with `what` and names the key. Unknown
// keys are errors too, because a worker that ignored one would train differently from the others.
TrainSpec local_from_json(const Json& json, const std::string& what);

}  // namespace frag::rounds
