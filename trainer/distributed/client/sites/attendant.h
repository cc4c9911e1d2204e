// SPDX-License-Identifier: Apache-2.0
//
// Takes part in the sums of one job for a site, and tells so as events. A site computes
// before it answers anything, so a slow one misses the first stage and sends nothing. One thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/secure_aggregation/participant.h"
#include "trainer/distributed/client/retry_policy.h"
#include "trainer/distributed/client/sites/sites_link.h"

namespace frag::trainer {

// A site's answer to a question.
struct Contribution {
  std::vector<std::int64_t> numbers;
  Json note = Json::object();  // travels without a mask
  sums::Input input;
};

// May throw sums::Refusal.
using Contribute = std::function<Contribution(const sums::Question&)>;

// For outages of the aggregator: sites and leads run unattended.
RetryPolicy patient_with(const SitesLink& link);

// Waits until there is a job for this site that has a sum or an outcome, and is not `earlier`.
sums::Turn await_job(SitesLink& link, const std::string& earlier);

// Tells the aggregator that this site gives up because of `error`, if it can. Only the told() of a
// sums::Refusal leaves, since other messages may name images.
void decline(SitesLink& link, const Error& error);

class Attendant {
 public:
  // `link` and `participant` must outlive it.
  Attendant(SitesLink& link, sums::Participant& participant, sums::Job job, Contribute contribute);

  // Until the job ends. Errc::refused if another job replaces it.
  sums::Outcome run();

  // Does the one thing that the call asks for. False if there is nothing to do until it changes.
  bool act(const sums::Call& call);

 private:
  void note_if_late(const sums::Call& call);
  bool is_computed(const sums::Call& call);
  bool send_part(const sums::Call& call);
  void say_new_fingerprints();

  SitesLink& link_;
  sums::Participant& participant_;
  const sums::Job job_;
  const Contribute contribute_;
  sums::Question computed_;  // what `contribution_` is for
  Contribution contribution_;
  std::optional<sums::Call> unanswered_;  // it has begun to compute for this, but sent no part
  std::string refused_;                   // the last refused sum that it has mentioned
  std::size_t fingerprints_ = 0;          // that it has printed
};

}  // namespace frag::trainer
