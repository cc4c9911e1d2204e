// SPDX-License-Identifier: Apache-2.0
//
// Prepares a state directory for sites:
//
//   tls/                    the certificate, its key, and the address that it is for
//   invitations/SITE.json   to be sent to that site
//   lead.json               for `fragtrain lead` on this machine
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace frag::aggregator {

// Where sites reach the aggregator.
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

// Makes what is missing, and returns a line for people about each site. A site whose token was
// revoked is invited again only if its file is gone. Errc::usage for an invalid name, and if the
// invitations have another address.
std::vector<std::string> prepare_centre(const std::filesystem::path& state,
                                        const PublicAddress& address,
                                        const std::vector<std::string>& sites);

// Lets lead.json follow a change of the port of nginx.
void update_lead_address(const std::filesystem::path& state, const PublicAddress& address);

}  // namespace frag::aggregator
