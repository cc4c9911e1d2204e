// SPDX-License-Identifier: Apache-2.0
//
// How a command reaches its aggregator: by an address and a token, or by an invitation.
#pragma once

#include <string>

#include "libfrag/cli/command.h"

namespace frag::trainer {

struct AggregatorAccess {
  std::string url;
  std::string token;
  std::string invitation;  // a file's path; if it is set, open() takes `url` and `token` from it

  // Registers the token for all requests of this process, and an invitation's certificate and
  // mirror tokens. Call it again to reread the files. Throws as http::read_invitation() and
  // http::know_servers(), or cli::MissingError without an address or an invitation.
  void open();
};

// Adds the options --aggregator, --invitation, --token and those of connections. `role` tells the
// help which role the token needs, as in "the role submit".
void add_aggregator(cli::Command& command, AggregatorAccess& access, const std::string& role);

}  // namespace frag::trainer
