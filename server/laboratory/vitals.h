// SPDX-License-Identifier: Apache-2.0
//
// How a laboratory as a whole is doing. /healthz and /metrics need no token, so they name nobody.
// Thread-safe.
#pragma once

#include <mutex>
#include <optional>
#include <string>

#include "libfrag/http/message.h"
#include "server/access/certificate.h"
#include "server/laboratory/hosting/queue.h"

namespace frag::workbench {

class Vitals {
 public:
  // The arguments must outlive it.
  Vitals(const Premises& premises, const Projects& projects, const Queue& queue,
         const Encoders& encoders)
      : premises_(premises), projects_(projects), queue_(queue), encoders_(encoders) {}

  // The one that nginx shows.
  void set_certificate(const CertificateFacts& facts);

  // Why it needs its operator now; empty if it does not.
  std::string trouble() const;
  // What needs the operator soon, by a key for each kind.
  Json warnings() const;

  http::Response health() const;
  http::Response metrics() const;

 private:
  const Premises& premises_;
  const Projects& projects_;
  const Queue& queue_;
  const Encoders& encoders_;
  mutable std::mutex mutex_;  // guards certificate_
  std::optional<CertificateFacts> certificate_;
};

}  // namespace frag::workbench
