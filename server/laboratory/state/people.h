// SPDX-License-Identifier: Apache-2.0
//
// The people of a laboratory and their links. The server need not run. Any thread.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "server/laboratory/state/action_log.h"

namespace frag::workbench {

// The names of those with a link, sorted.
std::vector<std::string> people_of(const std::filesystem::path& state);

struct Invited {
  std::string name;
  bool renews = false;
  // If projects have a member or author of that name without a link, one of these must say who this
  // is.
  bool is_returning = false, is_newcomer = false;
};

// Both print their result. Errc::refused, and Errc::not_found for revoking.
void invite_person(const std::filesystem::path& state, ActionLog& log, const Invited& invited);
void revoke_person(const std::filesystem::path& state, ActionLog& log, const std::string& name);

// How the links of a restored state folder differ from the log.
struct StaleLinks {
  std::vector<std::string> ended;  // the names of those that were revoked or replaced since
  std::map<std::string, std::string> lost;  // those that were made since, with their names
  std::set<std::string> of_several;         // names that a newcomer has got

  // For the name of a lost one.
  std::string advice_for(const std::string& name) const;
};

StaleLinks stale_links(const std::filesystem::path& state, const ActionLog& log);
// Ends the former again, and tells the operator of both.
void mend_links(const std::filesystem::path& state, ActionLog& log);

// What the projects of a restored state folder allow, although the log has ended it since.
struct StaleAccess {
  std::filesystem::path project;
  std::string member;  // empty: it is the consent to a grid

  std::string text() const;
};

std::vector<StaleAccess> stale_access(const std::filesystem::path& state, const ActionLog& log);
// Ends it again, and tells the operator. Call it before the server answers.
void mend_access(const std::filesystem::path& state, const ActionLog& log);

}  // namespace frag::workbench
