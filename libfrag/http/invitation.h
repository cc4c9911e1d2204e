// SPDX-License-Identifier: Apache-2.0
//
// The file with which a site, the lead, a worker or the owner of jobs reaches its aggregator. It is
// as secret as a password.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/http/server_access.h"

namespace frag::http {

struct Invitation {
  std::string name;
  std::string address;      // https://HOST:PORT
  std::string certificate;  // in PEM; the only one to trust at `address`
  std::string token;
  bool of_grid = false;  // true: for distributed jobs in rounds; false: for federated sites
  std::vector<ServerAccess> mirrors = {};

  bool operator==(const Invitation&) const = default;
};

// Whether `name` has 1 to 64 letters, digits, - and _, as an invitation's name and token must.
bool is_plain_name(const std::string& name);

Json to_json(const Invitation& invitation);
// Parses and validates an invitation. Throws Errc::bad_input, whose message begins with `what`.
Invitation invitation_from_json(const Json& json, const std::string& what);
// Reads an invitation file. Errors as read_file(); Errc::bad_input if it is no valid invitation.
Invitation read_invitation(const std::filesystem::path& file);

}  // namespace frag::http
