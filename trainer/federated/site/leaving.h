// SPDX-License-Identifier: Apache-2.0
//
// Tells a site's operator which data leaves the site in a federated job. Pure functions.
#pragma once

#include <string>

#include "trainer/federated/site/site_data.h"

namespace frag::trainer {

// Lists what this site sends in `job`: {"job", "secure", "sites", "classes": [{"name", "images",
// "groups", "withheld"}], "leaves": [{"what", "bytes", "times", "masked"}], "warnings"}.
Json what_leaves(const sums::Job& job, const SiteTask& task, const SiteData& data);

std::string format_leaving(const Json& leaving);

}  // namespace frag::trainer
