// SPDX-License-Identifier: Apache-2.0
//
// The space that a job needs in its owner's quota.
#pragma once

#include <cstdint>

#include "libfrag/rounds/job_spec.h"

namespace frag::rounds {

// Returns the least bytes of weights and results that a job keeps; `first` is its weights' size.
std::uint64_t bytes_to_keep(const JobSpec& spec, std::uint64_t first);

}  // namespace frag::rounds
