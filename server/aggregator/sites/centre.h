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

#include "server/access/public_address.h"

namespace frag::aggregator {

// Makes what is missing, and returns a line for people about each site. A site whose token was
// revoked is invited again only if its file is gone. Errc::usage for an invalid name, and if the
// invitations have another address.
std::vector<std::string> prepare_centre(const std::filesystem::path& state,
                                        const PublicAddress& address,
                                        const std::vector<std::string>& sites);

// Lets lead.json follow a change of the port of nginx.
void update_lead_address(const std::filesystem::path& state, const PublicAddress& address);

}  // namespace frag::aggregator
