// SPDX-License-Identifier: Apache-2.0
//
// Formats the status of a federated job, from SitesLink::status(), for a terminal. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::trainer {

// A line per problem: aggregator trouble, a refused sum, a site that declines or is gone, warnings.
std::vector<std::string> problems_of_sites(const Json& status);

// A table of the sums and bytes that each site has contributed, followed by what each has missed.
std::string format_attendance(const Json& status);

// The whole status text: the job's state and quorum, the table of the sites, and the problems.
std::string format_sites(const Json& status);

}  // namespace frag::trainer
