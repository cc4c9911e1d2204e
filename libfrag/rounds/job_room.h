// SPDX-License-Identifier: Apache-2.0
//
// The space that a job needs in its owner's quota.
#pragma once

#include <cstdint>

#include "libfrag/rounds/job_spec.h"

namespace frag::rounds {

// The weights and results that the job will keep for certain, if its first weights have `first`
// bytes.
std::uint64_t bytes_to_keep(const JobSpec& spec, std::uint64_t first);

}  // namespace frag::rounds
