// SPDX-License-Identifier: Apache-2.0
//
// Makes self-signed TLS certificates, and inspects any certificate. Sites trust ours because their
// invitations hold it.
#pragma once

#include <cstdint>
#include <string>

namespace frag {

// A TLS certificate and its private key, both in PEM.
struct Certificate {
  std::string certificate, key;
};

enum class CertificateUse {
  invitations,  // valid for ten years
  browsers,     // for 823 days and only for servers, as Apple's systems demand
};

// Makes a self-signed certificate for `host` (name or IP) and 127.0.0.1. Errc::internal on failure.
Certificate make_certificate(const std::string& host,
                             CertificateUse use = CertificateUse::invitations);

struct CertificateFacts {
  std::int64_t begins = 0, ends = 0;  // in seconds since 1970
  bool fits_host = false, suits_apple = false;

  // Returns why browsers refuse the certificate at `now` (Unix time), or that it expires within the
  // shorter of a month and a quarter of its life; empty if it is fine.
  std::string problem(std::int64_t now) const;
};

// Inspects the chain's first certificate. Errc::bad_input if it is missing or its key does not fit.
CertificateFacts facts_of(const Certificate& certificate, const std::string& host);

}  // namespace frag
