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
  std::string certificate;  // in PEM; the only one to trust there
  std::string token;
  bool of_grid = false;  // it is for jobs in rounds, not for a job of sites
  std::vector<ServerAccess> mirrors = {};

  bool operator==(const Invitation&) const = default;
};

// Whether it has 1 to 64 letters, digits, - and _, as the name and the token of an invitation must.
bool is_plain_name(const std::string& name);

Json to_json(const Invitation& invitation);
// Errc::bad_input begins with `what`.
Invitation invitation_from_json(const Json& json, const std::string& what);
// Errors as read_file(), and Errc::bad_input.
Invitation read_invitation(const std::filesystem::path& file);

}  // namespace frag::http
