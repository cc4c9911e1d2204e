// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/commands.h"

#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "libfrag/base/day.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/client/client.h"
#include "server/access/token_file.h"
#include "server/laboratory/serving.h"
#include "server/laboratory/state/backup.h"
#include "server/laboratory/state/people.h"
#include "server/laboratory/state/project_record.h"
#include "server/workbench/files/traces.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// Tables show ids that the operator types, so they must not be shortened.
constexpr std::size_t kAnyWidth = 1000;

// The server could not open what root writes into its folders. `made` becomes that user's too.
void become_owner_of(const fs::path& state, const fs::path& made) {
  struct stat folder {};
  if (::geteuid() != 0 || ::stat(state.c_str(), &folder) != 0 || folder.st_uid == 0) return;
  const bool gives = !made.empty() && fs::create_directories(made);
  if ((gives && ::chown(made.c_str(), folder.st_uid, folder.st_gid) != 0) ||
      ::setgroups(0, nullptr) != 0 || ::setgid(folder.st_gid) != 0 || ::setuid(folder.st_uid) != 0)
    throw_errno("become the owner of", state);
}

Json ask_server(const fs::path& state, const std::string& what, const Json& body) {
  const std::string absent =
      "no laboratory runs on " + state.string() + "; start it, and repeat this command";
  if (!fs::exists(state / kOperatorFile)) throw Error(Errc::unavailable, absent);
  const Json server = read_json(state / kOperatorFile);
  if (server.value("state", "") != state ||
      FileLock::try_lock(state, {.target = LockTarget::folder}))
    throw Error(Errc::unavailable, absent);
  http::Client client({.stall_timeout = std::chrono::hours(24),
                       .bearer_token = json_get<std::string>(server, "token", kOperatorFile),
                       .cancelled = stop_requested});
  const auto url = json_get<std::string>(server, "url", kOperatorFile);
  try {
    const http::Answer answer = client.post_json(url + "/operator/" + what, body);
    if (answer.status == 404) throw Error(Errc::not_found, answer.json(what).value("detail", ""));
    return answer.expect_ok(what).json(what);
  } catch (const Error& error) {
    if (error.code() != Errc::interrupted) throw;
    throw Error(Errc::interrupted,
                "stopped, but the server goes on with it; frag laboratory log shows what it does");
  }
}

// By its id, or by a name that only one has.
fs::path folder_of_project(const fs::path& state, const std::string& named) {
  std::vector<fs::path> found;
  for (const fs::path& folder : project_folders(state)) {
    if (folder.filename() == named) return folder;
    if (problem_of_record(folder).empty() && read_project_record(folder).name == named)
      found.push_back(folder);
  }
  if (found.size() == 1) return found.front();
  throw Error(found.empty() ? Errc::not_found : Errc::usage,
              (found.empty() ? "no project is named " : "several projects are named ") +
                  in_quotes(printable(named)) + "; give an id that frag laboratory list shows");
}

Json describe_project(const fs::path& folder) {
  const std::string problem = problem_of_record(folder);
  Json project = to_json(problem.empty() ? read_project_record(folder) : ProjectRecord());
  std::int64_t last_use = time_of_arrival(folder / kLastUse);
  if (last_use == 0) {  // of 0.5.0, or never opened
    last_use = std::max(time_of_arrival(folder / "workbench.log"),
                        time_of_arrival(folder / kProjectRecord));
  }
  project.update({{"project", folder.filename()},
                  {"used", bytes_of_project(folder)},
                  {"last_use", utc_text(last_use)},
                  {"problem", problem}});
  return project;
}

void list_laboratory(const fs::path& state, bool as_json) {
  Json all{{"people", Json::array()}, {"projects", Json::array()}};
  trainer::TextTable people({"person", "link made"});
  trainer::TextTable projects({"project", "name", "members", "size", "quota", "last use"});
  for (const Token& token : read_tokens(state / kPeopleFile).value_or(std::vector<Token>())) {
    all["people"].push_back({{"name", token.name}, {"added", token.added}});
    people.add({token.name, token.added});
  }
  const std::vector<std::string> invited = people_of(state);
  const auto usual = read_json(state / kLaboratoryFile).value("quota", std::uint64_t{0});
  for (const fs::path& folder : project_folders(state)) {
    const Json& project = all["projects"].emplace_back(describe_project(folder));
    auto members = project["members"].get<std::vector<std::string>>();
    for (std::string& name : members) {
      if (!std::ranges::contains(invited, name)) name += " (revoked)";
    }
    const std::uint64_t quota =
        project["quota"] == 0 ? usual : project["quota"].get<std::uint64_t>();
    projects.add({folder.filename(),
                  project["problem"] == "" ? printable(project["name"].get<std::string>())
                                           : "(broken record)",
                  join(members, ", "), format_bytes(project["used"]),
                  quota == 0 ? "" : format_bytes(quota),
                  project["last_use"].get<std::string>().substr(0, 10)});
  }
  std::cout << (as_json ? json_text(all, 2) + "\n"
                        : people.text() + "\n" + projects.text(kAnyWidth));
}

std::string text_of_tasks(const Json& tasks) {
  if (tasks.empty()) return "No task runs or waits.\n";
  trainer::TextTable table({"project", "name", "by", "task", "asked", "state"});
  for (const Json& task : tasks) {
    const Json& left = task["seconds_left"];
    const std::string runs = left.is_number() ? "runs, " + format_seconds(left) + " left" : "runs";
    table.add({task["project"], printable(task["name"].get<std::string>()), task["by"],
               task["kind"], task["asked"], task["waiting"] == true ? "waits" : runs});
  }
  return table.text(kAnyWidth);
}

std::string text_of_log(const std::vector<Json>& entries) {
  std::string text;
  for (const Json& entry : entries) {
    std::vector<std::string> words;
    for (const auto& [key, value] : entry.items()) {
      const std::string shown = value.is_string() ? value.get<std::string>() : value.dump();
      if (key == "time" || key == "by" || key == "action") {
        words.push_back(shown);
      } else if (key == "traces") {
        words.push_back("images=" + std::to_string(value.value("marks", Json()).size()));
      } else if (key != "link" && key != "ended" && (key != "id" || entry.contains("traces"))) {
        words.emplace_back(key).append("=").append(shown);
      }
    }
    text += one_line(join(words, "  "), kAnyWidth) + "\n";
  }
  return text;
}

// It takes the place of those who have no link.
void hand_over(const fs::path& state, const fs::path& folder, const std::string& name,
               ActionLog& log) {
  const std::vector<std::string> people = people_of(state);
  const auto is_gone = [&](const std::string& one) { return !std::ranges::contains(people, one); };
  if (is_gone(name))
    throw Error(Errc::not_found, printable(name) + " has no link; invite them first");
  change_project_record(folder, [&](ProjectRecord& record) {
    log.add(kByOperator, "hand over", {{"project", folder.filename()}, {"person", name}});
    std::erase_if(record.members, is_gone);
    record.members.insert(name);
  });
  const std::set<std::string> members = read_project_record(folder).members;
  std::cout << "Its members are now: " << join({members.begin(), members.end()}, ", ") << "\n";
}

void set_quota(const fs::path& folder, std::uint64_t bytes, ActionLog& log) {
  change_project_record(folder, [&](ProjectRecord& record) { record.quota = bytes; });
  log.note(kByOperator, "set quota", {{"project", folder.filename()}, {"quota", bytes}});
  std::cout << "It has used " << format_bytes(bytes_of_project(folder)) << ", and may now use "
            << (bytes == 0 ? "the laboratory's --quota" : format_bytes(bytes)) << ".\n";
}

void delete_project(const fs::path& state, const fs::path& folder, bool is_forced) {
  const Json project = describe_project(folder);
  const std::string which = in_quotes(printable(project["name"].get<std::string>())) + " with " +
                            format_bytes(project["used"]) + " of images, labels and models";
  if (!is_forced) throw Error(Errc::refused, "this deletes " + which + " for good; add --force");
  const Json answer = ask_server(state, "delete", {{"project", folder.filename()}});
  std::cout << "Deleted " << which << ". Backups keep it.\n";
  for (const Json& grid : answer.at("left_on"))
    tell_warning("the grid at " + grid.get<std::string>() + " may keep images and weights of it");
}

// Adds what it has not reached to `gaps`.
std::string text_of_withdrawal(const std::string& id, const Json& project,
                               std::vector<std::string>& gaps) {
  std::string text;
  const auto list = [&](const char* key, const char* title) {
    for (const Json& name : project.value(key, Json::array()))
      text += std::string("  ") + title + printable(name.get<std::string>()) + "\n";
  };
  list("files", "");
  list("uploads", "dropped: ");
  list("removed", "removed before: ");
  list("similar", "similar, but not withdrawn: ");
  if (const std::string problem = project.value("problem", ""); !problem.empty())
    gaps.push_back("the project " + id +
                   " could not be searched in full, so repeat this command later: " + problem);
  const Json deleted = project.value("deleted", Json::object());
  const auto count = [&](const char* key) { return deleted.value(key, std::uint64_t{0}); };
  if (count("files") + count("models") + count("results") > 0) {
    text += "  deleted, with copies and masks: " + count_of(count("files"), "file") + ", " +
            count_of(count("models"), "model") + ", " + count_of(count("results"), "result") + "\n";
  }
  for (const Json& table : deleted.value(Json::json_pointer("/names/tables"), Json::array()))
    text += "  rows deleted from: " + printable(table.get<std::string>()) + "\n";
  if (count("originals") > 0)
    text += "  kept: " + count_of(count("originals"), "original") + " in offered folders\n";
  if (count("imported") > 0)
    text +=
        "  kept: " + count_of(count("imported"), "imported model") + ", whose images are unknown\n";
  if (count("unread") > 0) {
    gaps.push_back(
        "the project " + id + " could not read " + count_of(count("unread"), "file") +
        " whose offered folder is away, so copies under other names may remain until it is back");
  }
  for (const Json& grid : deleted.value("left_on", Json::array()))
    gaps.push_back("the grid at " + grid.get<std::string>() + " may keep images and weights");
  if (text.empty()) return "";
  return id + " " + in_quotes(printable(project.value("name", ""))) + "\n" + text;
}

void withdraw_patient(const fs::path& state, const Json& asked) {
  if (trimmed(asked.at("name").get<std::string>()).empty())
    throw Error(Errc::usage, "name the patient as the files or the tables do");
  tell_status("the server searches all projects, which may take some seconds for each");
  const Json answer = ask_server(state, "withdraw", asked);
  std::string text;
  std::vector<std::string> gaps;
  for (const auto& [id, project] : answer.at("projects").items())
    text += text_of_withdrawal(id, project, gaps);
  const bool is_done = !answer.at("withdrawal").is_null();
  if (is_done) {
    text +=
        "Not reached: exported files, unfinished uploads, and names in files other than "
        "tables of images or specimens.\n";
    for (const Json& backup : answer.at("backups")) {
      text += "The backup " + printable(backup.value("folder", "")) + " of " +
              backup.value("time", "") + " may keep the files; a restore withdraws them again.\n";
    }
  } else {
    text += "Nothing was deleted. Files leave with all models that were made since they came.\n";
  }
  std::cout << (asked.at("json") == true ? json_text(answer, 2) + "\n" : text);
  if (!gaps.empty()) throw Error(Errc::partial, join(gaps, "; "));
  const auto has_any = [](const Json& project) {
    return !project.at("files").empty() || !project.at("uploads").empty() ||
           !project.at("removed").empty();
  };
  if (std::ranges::none_of(answer.at("projects"), has_any))
    throw Error(Errc::not_found, "no project has a file or a specimen of that name");
}

void print_check(const fs::path& state, bool as_json) {
  const Json found = check_state(state);
  const Json& problems = found["problems"];
  if (as_json) std::cout << json_text(found, 2) << "\n";
  for (const char* key : {"problems", "notes"}) {
    for (const Json& line : as_json ? Json::array() : found[key])
      std::cout << printable(line.get<std::string>()) << "\n";
  }
  if (!problems.empty()) {
    throw Error(Errc::bad_input, state.string() + " has " + count_of(problems.size(), "problem") +
                                     "; take those files from a backup");
  }
  if (as_json) return;
  std::cout << "The records, labels and models of " << count_of(found["projects"], "project")
            << " can be read"
            << (found["digests"] == true ? ", and every file equals that of the backup.\n"
                                         : ". Only an unused backup has digests of all files.\n");
}

void run_for_operator(const fs::path& state, const Json& asked) {
  const std::string what = asked.at("do"), name = asked.at("name");
  const bool as_json = asked.at("json");
  const auto print = [&](const Json& json, const std::string& text) {
    std::cout << (as_json ? json_text(json, 2) + "\n" : text);
  };
  const auto project = [&] { return folder_of_project(state, asked.at("project")); };
  if (what == "list") return list_laboratory(state, as_json);
  if (what == "check") return print_check(state, as_json);
  if (what == "withdraw") return withdraw_patient(state, asked);
  if (what == "delete") return delete_project(state, project(), asked.at("force"));
  if (what == "tasks") {
    const Json tasks = ask_server(state, what, Json::object());
    return print(tasks, text_of_tasks(tasks));
  }
  if (what == "stop") {
    ask_server(state, what, {{"project", project().filename()}});
    return print({}, "Its task stops, and its page says that you have stopped it.\n");
  }

  const fs::path records = records_of(state);
  if (const Json stored = read_json(state / kLaboratoryFile);
      what != "log" && stored.value("state", state.string()) != state) {
    throw Error(Errc::refused, state.string() +
                                   " is a backup, or has moved; start the laboratory "
                                   "on it before you change it");
  }
  ActionLog log(fs::exists(records / kLogFile) || what != "log" ? records : state);
  if (what == "log") return print(log.entries(), text_of_log(log.entries()));
  if (what == "revoke") return revoke_person(state, log, name);
  if (what == "hand-over") return hand_over(state, project(), name, log);
  if (what == "quota") return set_quota(project(), asked.at("quota"), log);
  if (what == "invite")
    return invite_person(state, log,
                         {name, asked.at("renew"), asked.at("returning"), asked.at("newcomer")});
  const fs::path target = full_folder(asked.at("target").get<fs::path>());
  const Json made = back_up(state, target, log);
  print(made, "Copied " + count_of(made["projects"], "project") + " with " +
                  format_bytes(made["bytes"]) + " to " + target.string() +
                  ". Keep it secret: it has images and keys.\n");
}

}  // namespace

void run_laboratory(const Json& asked) {
  ::umask(0077);  // images and tokens are not for other users
  if (asked.at("do") == "serve") return serve_laboratory(LaboratoryOptions(asked));
  const auto state = asked.at("state").get<fs::path>();
  if (!fs::exists(state / kLaboratoryFile)) {
    throw Error(Errc::not_found, state.string() +
                                     " is no laboratory yet, or an unfinished backup; first start "
                                     "frag laboratory --state " +
                                     state.string() + " --address HOST:PORT");
  }
  const fs::path full = full_folder(state);
  become_owner_of(full, asked.at("target").get<fs::path>());
  run_for_operator(full, asked);
}

}  // namespace frag::workbench
