// SPDX-License-Identifier: Apache-2.0
//
// The lead's client in a federated job: asks the sites for sums, and logs what it waits for. It
// retries during outages, and a repeated question gets the same total. One thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "trainer/distributed/client/sites/sites_link.h"

namespace frag::trainer {

struct Total {
  std::vector<std::int64_t> numbers;
  Json notes;  // the unmasked note of each site that is in the total, by its name
};

class LeadClient {
 public:
  // Submits `job`. Errc::refused if another job has not ended, unless `replaces` is set.
  LeadClient(SitesLink& link, const sums::Job& job, bool replaces);

  // Uploads `files`, asks `question` with their digests, and waits for the total of the sites'
  // answers. Errc::refused, with the names of the sites, if the sum gets no total.
  Total ask(sums::Question question, const std::vector<std::string_view>& files);

  Json status();
  void end(std::string_view model, const std::string& text);  // publishes the job's result

 private:
  // Waits until the sum with the id `sum` is done or refused, and returns its status.
  Json await(const std::string& sum);

  SitesLink& link_;
  const std::string job_;
  bool is_first_ = true;
};

}  // namespace frag::trainer
