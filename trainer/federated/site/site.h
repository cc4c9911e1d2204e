// SPDX-License-Identifier: Apache-2.0
//
// `fragtrain site`: takes part in one job with images that stay here (docs/operators/federated.md).
#pragma once

#include <filesystem>
#include <string>

#include "trainer/federated/site/site_data.h"

namespace frag::trainer {

struct SiteRequest {
  std::filesystem::path invitation;
  SiteChoices choices;           // `choices.name` is set from the invitation
  std::filesystem::path work;    // empty: the invitation's path with the extension .site
  std::filesystem::path output;  // for the joint model; empty: in `work`
  std::string features;          // the folder of cached features; empty: the default
  bool dry_run = false;
  bool allow_plain = false;
  bool only_secure = false;  // declines plain sums even in a job that it has joined
  bool again = false;        // clear the ledger of earlier sums, once per job
  bool json = false;         // emit no result text, because the caller prints JSON
};

// Waits for a job and takes part in it. Returns what_leaves() with "skipped" and, except in a dry
// run, "score", "weights" and "verdict_text". On failure, tells the aggregator that it declines.
Json take_part(SiteRequest request);

}  // namespace frag::trainer
