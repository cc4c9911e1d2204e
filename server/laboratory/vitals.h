// SPDX-License-Identifier: Apache-2.0
//
// A laboratory's /healthz and /metrics. They need no token, so they name nobody. Thread-safe.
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
  // The arguments must outlive this object.
  Vitals(const SharedServices& services, const Projects& projects, const Queue& queue,
         const Encoders& encoders)
      : services_(services), projects_(projects), queue_(queue), encoders_(encoders) {}

  // Records the certificate that nginx serves, for warnings and metrics about its expiry.
  void set_certificate(const CertificateFacts& facts);

  // Returns why the health check fails (a broken project record, a full disk); empty if it passes.
  std::string trouble() const;
  // Returns the problems that do not fail the health check, as {kind: message}.
  Json warnings() const;

  http::Response health() const;
  http::Response metrics() const;

 private:
  const SharedServices& services_;
  const Projects& projects_;
  const Queue& queue_;
  const Encoders& encoders_;
  mutable std::mutex mutex_;  // guards certificate_
  std::optional<CertificateFacts> certificate_;
};

}  // namespace frag::workbench
