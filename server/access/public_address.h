// SPDX-License-Identifier: Apache-2.0
//
// The name under which other machines reach a server over TLS, and the certificate for it.
#pragma once

#include <filesystem>
#include <string>

namespace frag {

struct PublicAddress {
  std::string host;  // an IPv6 address has no brackets
  int port = 0;
  int tls_port = port;  // of nginx; it differs if a router forwards `port`

  std::string text() const;
};

// "HOST:PORT", or "HOST" for port 8443. Errc::usage.
PublicAddress parse_public_address(const std::string& text);

inline std::filesystem::path tls_folder_in(const std::filesystem::path& state) {
  return state / "tls";
}

// Makes the certificate unless there is one, and returns it. Errc::usage if it is for another
// address.
std::string prepare_tls(const std::filesystem::path& folder, const PublicAddress& address);

}  // namespace frag
