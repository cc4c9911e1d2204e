// SPDX-License-Identifier: Apache-2.0
//
// A site's client in a federated job: answers each sum, and logs its progress. A site computes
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

// Computes a site's answer to a question. May throw sums::Refusal.
using Contribute = std::function<Contribution(const sums::Question&)>;

// A policy that retries for up to 7 days of outage, because sites and leads run unattended.
RetryPolicy unattended_retry_policy(const SitesLink& link);

// Waits for a job that names this site, has a sum or an outcome, and has not the id `earlier`.
sums::Turn await_job(SitesLink& link, const std::string& earlier);

// Tries to tell the aggregator that this site gives up because of `error`. Only the told() of a
// sums::Refusal is sent as the reason, since other messages may name images.
void decline(SitesLink& link, const Error& error);

class SiteClient {
 public:
  // `link` and `participant` must outlive it.
  SiteClient(SitesLink& link, sums::Participant& participant, sums::Job job, Contribute contribute);

  // Answers sums until the job ends, and returns its outcome. Errc::partial if another replaces it.
  sums::Outcome run();

  // Does the next step that `call` asks for. False if there is nothing to do until `call` changes.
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
  sums::Question computed_;  // the question that `contribution_` answers
  Contribution contribution_;
  std::optional<sums::Call> unanswered_;  // the call being computed, until its part is sent
  std::string refused_;                   // the last refused sum that was logged
  std::size_t fingerprints_ = 0;          // how many key fingerprints were logged
};

}  // namespace frag::trainer
