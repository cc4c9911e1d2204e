// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/sites/site_client.h"

#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/secure_aggregation/refusal.h"

namespace frag::trainer {
namespace {

void say_of(const sums::Call& call, const std::string& text) {
  tell_status(call.question.title + ": " + text);
}

}  // namespace

RetryPolicy unattended_retry_policy(const SitesLink& link) {
  return RetryPolicy(link.address(), std::chrono::hours(7 * 24));
}

sums::Turn await_job(SitesLink& link, const std::string& earlier) {
  std::string seen;
  for (bool said = false;; said = true) {
    sums::Turn turn = unattended_retry_policy(link).persist([&] { return link.turn(seen); });
    if (turn.job && turn.job->id != earlier && (turn.call || turn.outcome)) return turn;
    if (said) continue;
    tell_status(std::string("waiting for a ") + (earlier.empty() ? "" : "new ") +
                "job that names this site at " + link.address());
  }
}

void decline(SitesLink& link, const Error& error) {
  if (error.code() == Errc::interrupted || error.code() == Errc::unavailable) return;
  const auto* refusal = dynamic_cast<const sums::Refusal*>(&error);
  const std::string reason =
      refusal ? refusal->told() : "it has an error, which only the site sees";
  try {
    std::string seen;
    const sums::Turn turn = link.turn(seen);
    if (turn.call && !turn.outcome) link.answer(turn.call->sum, "decline", {{"reason", reason}});
  } catch (const Error&) {  // the site then counts as absent, and shows its own error
  }
}

SiteClient::SiteClient(SitesLink& link, sums::Participant& participant, sums::Job job,
                       Contribute contribute)
    : link_(link),
      participant_(participant),
      job_(std::move(job)),
      contribute_(std::move(contribute)) {}

sums::Outcome SiteClient::run() {
  std::string seen;
  for (;;) {
    // After an outage it looks again, because the sum may have continued.
    const sums::Turn turn = unattended_retry_policy(link_).persist([&] {
      std::string tag = std::exchange(seen, "");
      sums::Turn now = link_.turn(tag);
      if (!now.job || now.job->id != job_.id) return sums::Turn();
      if (!now.call || !act(*now.call)) seen = tag;
      return now;
    });
    if (turn.outcome) return *turn.outcome;
    if (turn.job) continue;
    throw Error(Errc::partial, "another job has replaced " + in_quotes(job_.name) +
                                   "; to take part in that one, run this command again");
  }
}

void SiteClient::note_if_late(const sums::Call& call) {
  if (!unanswered_ || (call.sum == unanswered_->sum && call.stage <= sums::Stage::parts &&
                       (call.wanted || call.stage < sums::Stage::parts)))
    return;
  link_.answer(unanswered_->sum, "late", Json::object());
  say_of(*unanswered_, "it has continued without this site");
  unanswered_.reset();
}

bool SiteClient::is_computed(const sums::Call& call) {
  unanswered_ = call;
  if (computed_ == call.question) return true;
  contribution_ = {};
  try {
    contribution_ = contribute_(call.question);
  } catch (const http::AnswerError& error) {
    if (error.status() != 410) throw;
    return false;  // its files are gone, so the sum is long over
  }
  if (contribution_.numbers.size() != call.question.length) {
    throw sums::Refusal("it computes " + count_of(contribution_.numbers.size(), "number") +
                            " instead of " + format_count(call.question.length),
                        "use the release of libfrag that the lead has");
  }
  computed_ = call.question;
  return false;
}

bool SiteClient::send_part(const sums::Call& call) {
  sums::Part part(contribution_.numbers, contribution_.note);
  if (job_.terms.secure) {
    participant_.mask(call, contribution_.input, part);
  } else {
    participant_.ledger().enter(contribution_.input, job_.terms);
  }
  const std::optional<sums::Call> pending = std::exchange(unanswered_, {});
  if (!link_.send_part(call.sum, part.bytes())) {
    unanswered_ = pending;
    return true;
  }
  say_of(call, "sent " + format_bytes(part.bytes().size()) + (job_.terms.secure ? ", masked" : ""));
  return true;
}

void SiteClient::say_new_fingerprints() {
  const auto fingerprints = participant_.fingerprints();
  if (std::exchange(fingerprints_, fingerprints.size()) == fingerprints.size()) return;
  std::string keys = "keys to compare with the other sites, by telephone for example:";
  for (const auto& [site, fingerprint] : fingerprints) keys += "\n  " + fingerprint + "  " + site;
  tell_status(keys);
}

bool SiteClient::act(const sums::Call& call) {
  if (call.stage == sums::Stage::refused) {
    if (std::exchange(refused_, call.sum) != call.sum)
      say_of(call, "refused, because " + call.reason + "; waiting for the lead to ask again");
    if (unanswered_ && unanswered_->sum == call.sum) unanswered_.reset();
  }
  note_if_late(call);
  if (!call.wanted) return false;
  const char* const stage = name_of(call.stage);
  if (call.stage == sums::Stage::parts) return !is_computed(call) || send_part(call);
  if (!job_.terms.secure)
    throw Error(Errc::bad_input, "a plain sum has no stage " + std::string(stage));
  if (call.stage == sums::Stage::keys) {
    if (!is_computed(call)) return true;
    link_.answer(call.sum, stage, participant_.keys(call, job_.terms, contribution_.input));
  } else if (call.stage == sums::Stage::shares) {
    link_.answer(call.sum, stage, participant_.shares(call));
    say_new_fingerprints();
  } else {
    link_.answer(call.sum, stage, participant_.reveal(call));
  }
  return true;
}

}  // namespace frag::trainer
