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

// The content of one of a question's files, by its digest.
using FetchFile = std::function<std::string(const std::string& digest)>;

// Everything must outlive the work.
struct SiteScene {
  const SiteTask& task;
  const SiteData& data;
  FetchFile fetch;
  std::string features;  // the folder that keeps them; empty: the usual one
};

class SiteWork {
 public:
  virtual ~SiteWork() = default;

  // The integers of the step `features` or `round`. It may add to `note`.
  virtual std::vector<std::int64_t> learn(const SiteOrder& order, const std::string& weights,
                                          Json& note) = 0;
  // Of the step `test`, with its two files.
  virtual SiteTest test(const SiteOrder& order, const std::string& first,
                        const std::string& last) = 0;
};

std::unique_ptr<SiteWork> exchange_work(SiteScene scene);
std::unique_ptr<SiteWork> rounds_work(SiteScene scene);

}  // namespace frag::trainer
