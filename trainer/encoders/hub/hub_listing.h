// SPDX-License-Identifier: Apache-2.0
//
// What the hub says about a model and its files. Pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libfrag/base/json.h"

namespace frag::trainer {

struct HubFile {
  std::string name;
  std::uint64_t bytes = 0;
  std::string digest;  // SHA-256, or git's id of a small file; empty if the hub withholds it
};

struct HubRevision {
  std::string commit;
  std::string licence;  // empty if it is not stated
  bool gated = false;
};

// Parse the hub's JSON about a revision, and its list of files by name. Both throw Errc::bad_input.
// Commits and digests are validated, because they become paths.
HubRevision parse_hub_revision(const Json& json);
std::map<std::string, HubFile> parse_hub_files(const Json& json);

bool is_git_id(const std::string& text);  // 40 hexadecimal digits
bool is_hub_digest(const std::string& text);

}  // namespace frag::trainer
