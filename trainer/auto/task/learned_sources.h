// SPDX-License-Identifier: Apache-2.0
//
// Which images of prepared data a training may learn from.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

// The sources of the splits `named`, as in "train,val"; empty: of all. Unless it is named, the
// split test is left out, and so are images that share a group with it, which a note reports.
// Throws Errc::not_found for an unknown split, and Errc::usage if nothing remains.
std::vector<std::uint32_t> learned_sources(const PreparedData& data, const std::string& named);

}  // namespace frag::trainer
