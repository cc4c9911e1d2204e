// SPDX-License-Identifier: Apache-2.0
//
// Which images of prepared data a training may learn from.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

// The sources of the splits `named`, as in "train,val"; empty: of all splits. Unless it is named,
// the split test stays out, with all images that share a group with it, of which a note tells.
// Errc::not_found for an unknown split; Errc::usage if nothing remains.
std::vector<std::uint32_t> learned_sources(const PreparedData& data, const std::string& named);

}  // namespace frag::trainer
