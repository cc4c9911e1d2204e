// SPDX-License-Identifier: Apache-2.0
//
// The keys of a job file: the parser accepts these, and the reference page lists them. Those of
// [local] come from libfrag/settings/train_keys.h. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libfrag/cli/spec.h"

namespace frag::trainer {

// Each key of a job file with help and default, except those of libfrag/rounds/rules/catalog.h.
std::vector<cli::FileKey> job_keys();

// Why a setting of `fragtrain fit` is not allowed in [local], and what to use; empty for others.
std::string why_not_local(std::string_view key);

}  // namespace frag::trainer
