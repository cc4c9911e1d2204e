// SPDX-License-Identifier: Apache-2.0
//
// Formats the result of a federated job as JSON, terminal text and HTML.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "trainer/auto/plan/choices.h"
#include "trainer/data/settings/model_card.h"
#include "trainer/federated/statistics/tally.h"

namespace frag::trainer {

struct SiteResult {
  std::string name;
  bool has_tested = false;
  std::optional<SiteScore> score = {};  // absent if the site missed the test or has too few groups
};

struct SitesResult {
  std::string name;  // of the job
  Verdict verdict;   // over all sites
  std::vector<SiteResult> sites;
  Json status;  // as SitesLink::status()
  std::vector<std::string> warnings;
};

// An array with each site's name, score and "joint_is": how the joint model compares with its own.
Json sites_json(const SitesResult& result);

// The result as terminal text: the verdict, each site's scores and attendance, and the warnings.
std::string format_sites_result(const SitesResult& result);

// The job's report as a self-contained HTML page.
std::string sites_report(const SitesResult& result, const ModelCard& card,
                         const std::vector<Choice>& choices);

}  // namespace frag::trainer
