// SPDX-License-Identifier: Apache-2.0
//
// Asks the sites of one job for totals, and tells what it waits for. It outlasts
// outages, and a question that was asked before gets the same total. One thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "trainer/distributed/client/sites/sites_link.h"

namespace frag::trainer {

struct Total {
  std::vector<std::int64_t> numbers;
  Json notes;  // by the sites that count
};

class Asker {
 public:
  // Submits the job. Errc::refused if another one has not ended, unless this one `replaces` it.
  Asker(SitesLink& link, const sums::Job& job, bool replaces);

  // Sends `files`, whose digests go into the question. Errc::refused, with the names of the sites,
  // if the sum gets no total.
  Total ask(sums::Question question, const std::vector<std::string_view>& files);

  Json status();
  void end(std::string_view model, const std::string& text);

 private:
  // The status of the sum once it is over.
  Json await(const std::string& sum);

  SitesLink& link_;
  const std::string job_;
  bool is_first_ = true;
};

}  // namespace frag::trainer
