// SPDX-License-Identifier: Apache-2.0
//
// The people of a laboratory and their personal login links. The server need not run. Any thread.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "server/laboratory/state/action_log.h"

namespace frag::workbench {

// Returns the sorted names of all people who have a valid link.
std::vector<std::string> people_of(const std::filesystem::path& state);

struct Invited {
  std::string name;
  bool renews = false;  // replace the person's link, which ends the old one
  // Whether this is the same person as an earlier one of that name, or another. One must be set if
  // projects have a member or an author of that name who has no link.
  bool is_returning = false, is_newcomer = false;
};

// Makes and prints a person's link. Errc::refused if the name is taken and no flag allows that.
void invite_person(const std::filesystem::path& state, ActionLog& log, const Invited& invited);
// Ends a person's link, and prints a confirmation. Errc::not_found if `name` has no link.
void revoke_person(const std::filesystem::path& state, ActionLog& log, const std::string& name);

// How the links of a restored state folder differ from the log.
struct StaleLinks {
  std::vector<std::string> ended;  // people whose link the log has since revoked or replaced
  std::map<std::string, std::string> lost;  // links that only the log knows: digest to name
  std::set<std::string> of_several;         // names that more than one person has had

  // Returns a message that tells the operator how to invite `name`, whose link is lost, again.
  std::string advice_for(const std::string& name) const;
};

StaleLinks stale_links(const std::filesystem::path& state, const ActionLog& log);
// After a restore: revokes the links that the log has ended, and warns of links that were lost.
void mend_links(const std::filesystem::path& state, ActionLog& log);

// A membership or grid consent that a restored project still has, although the log has ended it.
struct StaleAccess {
  std::filesystem::path project;
  std::string member;  // the removed member; empty if the grid consent is meant

  std::string text() const;
};

std::vector<StaleAccess> stale_access(const std::filesystem::path& state, const ActionLog& log);
// Removes all that stale_access() finds, and tells the operator. Call it before the server answers.
void mend_access(const std::filesystem::path& state, const ActionLog& log);

}  // namespace frag::workbench
