// SPDX-License-Identifier: Apache-2.0
//
// Makes certificates for TLS that sign themselves, and reads any. Sites trust ours because their
// invitations hold it.
#pragma once

#include <cstdint>
#include <string>

namespace frag {

// Both in PEM.
struct Certificate {
  std::string certificate, key;
};

enum class CertificateUse {
  invitations,  // valid for ten years
  browsers,     // for 823 days and only for servers, as Apple's systems demand
};

// For `host`, a name or an address, and for 127.0.0.1. Errc::internal if OpenSSL fails.
Certificate make_certificate(const std::string& host,
                             CertificateUse use = CertificateUse::invitations);

struct CertificateFacts {
  std::int64_t begins = 0, ends = 0;  // in seconds since 1970
  bool fits_host = false, suits_apple = false;

  // Why browsers refuse it at that time, or will within both a month and a quarter of its life;
  // else empty.
  std::string problem(std::int64_t now) const;
};

// Of the first certificate of a chain. Errc::bad_input if there is none, or the key is another's.
CertificateFacts facts_of(const Certificate& certificate, const std::string& host);

}  // namespace frag
