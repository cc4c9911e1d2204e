// SPDX-License-Identifier: Apache-2.0
//
// The nginx of a laboratory, with the operator's certificate or one of its own. One thread.
#pragma once

#include <optional>
#include <string>

#include "server/access/certificate.h"
#include "server/access/tls_front.h"
#include "server/laboratory/state/options.h"

namespace frag::workbench {

class Front {
 public:
  // For the server on that port. `options` must outlive it. Errc::bad_input if the operator's files
  // are no certificate with its key; else as TlsFront.
  Front(const LaboratoryOptions& options, PublicAddress address, int port);

  // Starts nginx again if the operator has renewed the certificate, or if its own has ended.
  // Errors as TlsFront::require_running().
  void look_after();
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
