// SPDX-License-Identifier: Apache-2.0
//
// What a site computes for the questions of its job. One thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "trainer/federated/site/site_data.h"
#include "trainer/federated/statistics/tally.h"

namespace frag::trainer {

// Downloads one of a question's files by its digest, and returns its bytes.
using FetchFile = std::function<std::string(const std::string& digest)>;

// What a SiteWork needs of its site. `task` and `data` must outlive the SiteWork.
struct SiteScene {
  const SiteTask& task;
  const SiteData& data;
  FetchFile fetch;
  std::string features;  // the folder of cached features; empty: the default
};

class SiteWork {
 public:
  virtual ~SiteWork() = default;

  // This site's summand: moments of features, or a round's change. `weights` is a file's digest.
  // May add figures to `note`, which is sent unmasked.
  virtual std::vector<std::int64_t> learn(const SiteOrder& order, const std::string& weights,
                                          Json& note) = 0;
  // Tests the models on held-out groups. `first` and `last`: the digests of SiteStep::test's files.
  virtual SiteTest test(const SiteOrder& order, const std::string& first,
                        const std::string& last) = 0;
};

std::unique_ptr<SiteWork> exchange_work(SiteScene scene);
std::unique_ptr<SiteWork> rounds_work(SiteScene scene);

}  // namespace frag::trainer
