// SPDX-License-Identifier: Apache-2.0
//
// Registers the certificates and tokens of a grid's invitation with this process's HTTP clients.
#pragma once

#include "libfrag/http/client/known_servers.h"
#include "libfrag/http/invitation.h"
#include "trainer/distributed/client/aggregator_link.h"

namespace frag::trainer {

// Lets all requests of this process use the invitation's certificate, and its tokens for mirrors
// and for the aggregator's copies of datasets. Errors as http::know_servers().
inline void know_grid(const http::Invitation& invited) {
  std::vector<http::ServerAccess> servers = invited.mirrors;
  servers.push_back({.address = invited.address, .certificate = invited.certificate});
  servers.push_back({hosted_at(invited.address), invited.token, invited.certificate});
  http::know_servers(servers);
}

}  // namespace frag::trainer
