// SPDX-License-Identifier: Apache-2.0
//
// The client for trainer/federated/protocol.md: one request per call, no retries. One thread.
//
// Every call throws Errc::unavailable if no answer came, Errc::refused if the invitation is not
// accepted, and Errc::interrupted soon after SIGINT or SIGTERM.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "libfrag/base/stop.h"
#include "libfrag/http/client/client.h"
#include "libfrag/http/invitation.h"
#include "libfrag/secure_aggregation/messages.h"

namespace frag::trainer {

class SitesLink {
 public:
  explicit SitesLink(const http::Invitation& invitation,
                     std::function<bool()> cancelled = stop_requested);

  const std::string& address() const { return address_; }

  Json status();
  // Downloads and verifies the file with `digest`. After Errc::unavailable, the next call resumes.
  std::string file(const std::string& digest);

  // --- For a site.

  // The job and what it wants of this site. Stores a tag in `seen`; given that tag, it long-polls.
  sums::Turn turn(std::string& seen);
  // Posts this site's answer; `what` is a stage, "late" or "decline". False if `sum` has moved on.
  bool answer(const std::string& sum, const std::string& what, const Json& body);
  // Uploads this site's numbers for `sum`. False if the sum has moved on without them.
  bool send_part(const std::string& sum, std::string_view part);
  void pulse();  // sends a heartbeat

  // --- For the lead; as in libfrag/secure_aggregation/board.h.

  void submit(const sums::Job& job, bool replaces);
  // Uploads a file unless the aggregator has it already, and returns its digest.
  std::string send_file(std::string_view bytes);
  std::string ask(const std::string& job, const sums::Question& question);  // returns the sum's id
  // The status of a sum. Stores a tag in `seen`; given that tag, waits some seconds for a change.
  Json sum(const std::string& sum, std::string& seen);
  std::string total(const std::string& sum, const std::string& digest);
  void end(const std::string& job, const sums::Outcome& outcome);

 private:
  std::string at(const std::string& path) const { return address_ + "/v1/sites" + path; }
  const http::Answer& checked(const http::Answer& answer) const;
  bool is_taken(const http::Answer& answer) const;
  Json poll(const std::string& path, std::string& seen);
  std::string download(const std::string& path, const std::string& digest);

  const std::string address_, name_;
  http::Client client_;
  std::string arriving_digest_;
  http::PartialBody arriving_;
};

}  // namespace frag::trainer
