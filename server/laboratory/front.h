// SPDX-License-Identifier: Apache-2.0
//
// Runs a laboratory's nginx for TLS, with the operator's or a self-signed certificate. One thread.
#pragma once

#include <optional>
#include <string>

#include "server/access/certificate.h"
#include "server/access/tls_front.h"
#include "server/laboratory/state/options.h"

namespace frag::workbench {

class Front {
 public:
  // Starts nginx at `address` as a proxy for the local `port`. `options` must outlive this object.
  // Errc::bad_input if the operator's files are no certificate and key; other errors as TlsFront.
  Front(const LaboratoryOptions& options, PublicAddress address, int port);

  // Restarts nginx if the operator has renewed the certificate, or if the self-signed one has
  // expired. Errors as TlsFront::require_running().
  void retry_withdrawals();
  const CertificateFacts& facts() const { return facts_; }

 private:
  Certificate wanted() const;
  void show(const Certificate& certificate);

  const LaboratoryOptions& options_;
  const PublicAddress address_;
  const int port_;
  const std::filesystem::path folder_;
  std::string shown_;
  CertificateFacts facts_;
  std::optional<TlsFront> nginx_;
};

}  // namespace frag::workbench
