// SPDX-License-Identifier: Apache-2.0
//
// The status of a job of sites on a terminal. Pure functions of SitesLink::status().
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::trainer {

// What needs attention: refusals, and sites that are left out.
std::vector<std::string> problems_of_sites(const Json& status);

// A table of the sites, and the sums that each has missed.
std::string format_attendance(const Json& status);

// All of the above, and what the job waits for.
std::string format_sites(const Json& status);

}  // namespace frag::trainer
