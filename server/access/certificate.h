// SPDX-License-Identifier: Apache-2.0
//
// A certificate for TLS that signs itself. Sites trust it because their invitations hold it.
#pragma once

#include <string>

namespace frag {

// Both in PEM.
struct Certificate {
  std::string certificate, key;
};

// For `host`, a name or an address, and for 127.0.0.1; valid for ten years. Errc::internal if
// OpenSSL fails.
Certificate make_certificate(const std::string& host);

}  // namespace frag
