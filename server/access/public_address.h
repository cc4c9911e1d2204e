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
  int tls_port = port;  // where nginx listens; it differs if a router forwards `port`

  std::string text() const;
};

// Parses "HOST:PORT", or "HOST" for port 8443. Errc::usage if it is invalid or a wildcard address.
PublicAddress parse_public_address(const std::string& text);

inline std::filesystem::path tls_folder_in(const std::filesystem::path& state) {
  return state / "tls";
}

// Returns the certificate in `folder` as PEM, after making it and its key if there is none.
// Errc::usage if the existing certificate is for another address.
std::string prepare_tls(const std::filesystem::path& folder, const PublicAddress& address);

}  // namespace frag
