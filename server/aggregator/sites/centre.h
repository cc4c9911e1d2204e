// SPDX-License-Identifier: Apache-2.0
//
// Prepares an aggregator's state directory for federated learning:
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

// Creates the missing certificate and invitations, and returns a status line for each site and the
// lead. A site whose token was revoked is invited again only if its file is gone. Errc::usage for
// an invalid name, or if the existing invitations have another address.
std::vector<std::string> prepare_centre(const std::filesystem::path& state,
                                        const PublicAddress& address,
                                        const std::vector<std::string>& sites);

// Rewrites the local address in lead.json if the port of nginx, address.tls_port, has changed.
void update_lead_address(const std::filesystem::path& state, const PublicAddress& address);

}  // namespace frag::aggregator
