// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/state/people.h"

#include <algorithm>
#include <iostream>
#include <map>
#include <set>

#include "libfrag/base/day.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/tables/named_rows.h"
#include "server/access/token_file.h"
#include "server/laboratory/state/options.h"
#include "server/laboratory/state/project_process.h"
#include "server/laboratory/state/project_record.h"
#include "server/workbench/files/traces.h"
#include "server/workbench/files/uploads.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// The log knows a link by these digits of its digest, with which nobody can enter.
constexpr std::size_t kDigitsOfLink = 16;

// By their names.
std::map<std::string, std::string> links_of(const fs::path& state) {
  std::map<std::string, std::string> links;
  for (const Token& token : read_tokens(state / kPeopleFile).value_or(std::vector<Token>())) {
    if ((token.roles & kMember) != 0) links[token.name] = token.sha256.substr(0, kDigitsOfLink);
  }
  return links;
}

// Those of a project in which that name has given labels, as they would be with the name `to`.
std::map<fs::path, NamedRows> tables_of_author(const fs::path& folder, const std::string& name,
                                               const std::string& to) {
  std::map<fs::path, NamedRows> tables;
  const fs::path work = folder / kProjectFiles / "work";
  for (const std::string& file : names_below(work)) {
    if (!std::ranges::contains(kTablesWithAuthors, fs::path(file).filename()) ||
        file.starts_with(kUploads) || fs::is_symlink(work / file))
      continue;
    NamedRows table(work / file, {}, {kAuthor});
    const std::vector<NamedRows::Row> before = table.rows;
    for (NamedRows::Row& row : table.rows) {
      std::vector<std::string> authors = split_text(table.cell(row, kAuthor), ' ');
      std::ranges::replace(authors, name, to);
      table.cell(row, kAuthor) = join(authors, " ");
    }
    if (table.rows != before) tables.emplace(work / file, std::move(table));
  }
  return tables;
}

// A broken record could name anybody, so it is an error.
void settle_projects_of_name(const fs::path& state, ActionLog& log, const Invited& invited) {
  // No person can have such a name.
  const std::string earlier = invited.name + "(before-" + day_of(std::time(nullptr)) + ")";
  std::vector<fs::path> folders;
  std::vector<std::string> names;
  for (const fs::path& folder : project_folders(state)) {
    const ProjectRecord record = read_project_record(folder);
    if (!record.members.contains(invited.name) &&
        (invited.is_returning || tables_of_author(folder, invited.name, earlier).empty()))
      continue;
    folders.push_back(folder);
    names.push_back(in_quotes(printable(record.name)));
  }
  if (folders.empty()) return;
  const std::string which = count_of(names.size(), "project") + " (" + join(names, ", ") + ")";
  if (invited.is_returning) return tell_status("the new link opens " + which);
  if (!invited.is_newcomer) {
    throw Error(Errc::refused, "an earlier " + invited.name + " is a member or an author in " +
                                   which +
                                   "; add --returning if this is the same person, or --newcomer "
                                   "to take the earlier one out of them");
  }
  for (const fs::path& folder : folders) {
    fs::create_directory(folder / kProjectFiles);
    const FileLock lock = FileLock::wait(folder / kProjectFiles / kWritingLock);
    for (const auto& [file, table] : tables_of_author(folder, invited.name, earlier))
      table.write(file);
    log.add(kByOperator, "change members",
            {{"project", folder.filename()}, {"remove", invited.name}});
    change_project_record(folder,
                          [&](ProjectRecord& record) { record.members.erase(invited.name); });
  }
  tell_status("the earlier " + invited.name + " has left " + which +
              ", whose labels now name them " + earlier +
              "; frag laboratory hand-over gives a project to somebody else");
}

}  // namespace

std::vector<std::string> people_of(const fs::path& state) {
  std::vector<std::string> names;
  for (const auto& [name, link] : links_of(state)) names.push_back(name);
  return names;
}

void invite_person(const fs::path& state, ActionLog& log, const Invited& invited) {
  const std::string& name = invited.name;
  mend_links(state, log);
  const auto links = links_of(state);
  if (!invited.renews && links.contains(name))
    throw Error(Errc::refused, name + " has a link; --renew makes a new one, and ends the old one");
  if (!links.contains(name)) settle_projects_of_name(state, log, invited);
  const auto address =
      json_get<std::string>(read_json(state / kLaboratoryFile), "address", kLaboratoryFile);
  const std::string token = renew_token(state / kPeopleFile, name, kMember);
  Json told{{"person", name}, {"link", sha256_hex(token).substr(0, kDigitsOfLink)}};
  if (invited.is_newcomer) told["newcomer"] = true;
  if (links.contains(name)) told["ended"] = links.at(name);
  log.add(kByOperator, "invite", told);
  tell_status("send this link to " + name + " as you would a password; it cannot be printed again");
  std::cout << address << "#" << token << "\n";
}

void revoke_person(const fs::path& state, ActionLog& log, const std::string& name) {
  const auto links = links_of(state);
  if (!links.contains(name))
    throw Error(Errc::not_found, name + " has no link; frag laboratory list shows all links");
  revoke_token(state / kPeopleFile, name);
  log.add(kByOperator, "revoke", {{"person", name}, {"ended", links.at(name)}});
  std::cout << "The link of " << name
            << " no longer works, and their tasks stop. Their projects stay; frag laboratory "
               "hand-over gives one to somebody else.\n";
}

std::string StaleLinks::advice_for(const std::string& name) const {
  return "the link of " + name + " was made after this state was saved; invite them again" +
         (of_several.contains(name) ? " with --newcomer, since another person has had this name, "
                                      "and hand their own projects over to them"
                                    : " with --returning");
}

StaleLinks stale_links(const fs::path& state, const ActionLog& log) {
  StaleLinks stale;
  std::set<std::string> ended;
  for (const Json& entry : log.entries()) {
    if (entry.contains("link")) stale.lost[entry.value("link", "")] = entry.value("person", "");
    if (entry.contains("newcomer")) stale.of_several.insert(entry.value("person", ""));
    if (entry.contains("ended")) ended.insert(entry.value("ended", ""));
  }
  std::erase_if(stale.lost, [&](const auto& one) { return ended.contains(one.first); });
  for (const auto& [name, link] : links_of(state)) {
    if (ended.contains(link)) stale.ended.push_back(name);
    stale.lost.erase(link);
  }
  return stale;
}

void mend_links(const fs::path& state, ActionLog& log) {
  const StaleLinks stale = stale_links(state, log);
  for (const std::string& name : stale.ended) {
    revoke_token(state / kPeopleFile, name);
    tell_status("the link of " + name + " had ended after this state was saved, and ends again");
  }
  for (const auto& [link, name] : stale.lost) {
    log.add(kByServer, "lose link", {{"person", name}, {"ended", link}});
    tell_warning(stale.advice_for(name));
  }
}

std::string StaleAccess::text() const {
  return (member.empty() ? "the grid was turned off for" : member + " was removed from") +
         " the project " + project.filename().string() + " after this state was saved";
}

std::vector<StaleAccess> stale_access(const fs::path& state, const ActionLog& log) {
  std::map<std::string, std::set<std::string>> ended;  // by project, as StaleAccess::member
  std::set<std::string> without_link;
  for (const Json& entry : log.entries()) {
    const std::string action = entry["action"], person = entry.value("person", "");
    std::set<std::string>& out = ended[entry.value("project", "")];
    if (action == "revoke" || action == "lose link") without_link.insert(person);
    if (action == "invite") without_link.erase(person);
    if (action == "hand over") {
      out.insert(without_link.begin(), without_link.end());
      out.erase(person);
    }
    if (action == "change members" && entry.contains("add")) out.erase(entry.value("add", ""));
    if (action == "change members" && entry.contains("remove"))
      out.insert(entry.value("remove", ""));
    if (action == "change grid" && entry["grid"] == true) out.erase("");
    if (action == "change grid" && entry["grid"] != true) out.insert("");
  }
  std::vector<StaleAccess> stale;
  for (const fs::path& folder : project_folders(state)) {
    if (!problem_of_record(folder).empty()) continue;
    const ProjectRecord record = read_project_record(folder);
    for (const std::string& member : ended[folder.filename()]) {
      if (member.empty() ? !record.grid.empty() : record.members.contains(member))
        stale.push_back({folder, member});
    }
  }
  return stale;
}

void mend_access(const fs::path& state, const ActionLog& log) {
  for (const StaleAccess& stale : stale_access(state, log)) {
    change_project_record(stale.project, [&](ProjectRecord& record) {
      record.members.erase(stale.member);
      if (stale.member.empty()) record.grid = record.grid_agreed_by = "";
      tell_status(
          stale.text() + ", and that is repeated" +
          (record.members.empty() ? "; give it a member with frag laboratory hand-over" : ""));
    });
  }
}

}  // namespace frag::workbench
