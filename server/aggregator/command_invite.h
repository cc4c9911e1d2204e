// SPDX-License-Identifier: Apache-2.0
//
// `fragagg invite`: writes the file with which a worker or the owner of jobs joins over TLS.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/cli/command.h"

namespace frag::aggregator {

void add_invite_command(cli::Command& program);

// Makes later invitations name the operator's proxy at `address` (HOST:PORT), with the CA
// `authority` (PEM; empty: a public CA). After forget_proxy(), they name our own nginx again.
void record_proxy(const std::filesystem::path& state, const std::string& address,
                  const std::string& authority);
void forget_proxy(const std::filesystem::path& state);

}  // namespace frag::aggregator
