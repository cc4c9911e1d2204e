// SPDX-License-Identifier: Apache-2.0
//
// What leaves a site in a job, for its operator. Pure functions.
#pragma once

#include <string>

#include "trainer/federated/site/site_data.h"

namespace frag::trainer {

// {"job", "secure", "sites", "classes": [{"name", "images", "groups", "withheld"}], "leaves":
// [{"what", "bytes", "times", "masked"}], "warnings"}
Json what_leaves(const sums::Job& job, const SiteTask& task, const SiteData& data);

std::string format_leaving(const Json& leaving);

}  // namespace frag::trainer
