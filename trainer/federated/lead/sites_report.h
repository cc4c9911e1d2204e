// SPDX-License-Identifier: Apache-2.0
//
// The end of a job of sites, for people and for programs. Pure functions.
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
  std::optional<SiteScore> score = {};  // absent also if it has too few groups to hold some out
};

struct SitesResult {
  std::string name;  // of the job
  Verdict verdict;   // over all sites
  std::vector<SiteResult> sites;
  Json status;  // as SitesLink::status()
  std::vector<std::string> warnings;
};

// Each with its name, its figures, and "joint_is": the word of its comparison.
Json sites_json(const SitesResult& result);

// The verdict, the sites, their attendance and the warnings.
std::string format_sites_result(const SitesResult& result);

// A page that loads no other files.
std::string sites_report(const SitesResult& result, const ModelCard& card,
                         const std::vector<Choice>& choices);

}  // namespace frag::trainer
