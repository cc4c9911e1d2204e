// SPDX-License-Identifier: Apache-2.0
//
// The training settings of a job as JSON: "local" in jobs and leases. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/settings/train_spec.h"

namespace frag::rounds {

Json to_json(const TrainSpec& local);

// Throws Errc::bad_input that begins with `what` and names the key. That includes unknown keys,
// because a worker that ignored one would train differently from the others.
TrainSpec local_from_json(const Json& json, const std::string& what);

// The keys of to_json(local) that workers of 0.2.0 would ignore.
std::vector<std::string> keys_after_0_2(const TrainSpec& local);

// Those workers do refuse an unknown key in "compression" and "sample" of a lease, and print it.
// So the notice is such a key, which names the settings: "local.ema: update this worker".
Json with_notice(Json object, const std::vector<std::string>& keys);
Json without_notice(Json object);

}  // namespace frag::rounds
