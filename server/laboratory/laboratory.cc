// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/laboratory.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/server/relay.h"
#include "server/laboratory/operator_routes.h"
#include "server/laboratory/state/people.h"
#include "server/workbench/files/traces.h"
#include "server/workbench/page_files.h"
#include "server/workbench/project/project.h"
#include "server/workbench/project/query.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;
using http::HttpError;
using http::Request;
using http::Response;

// With that prefix, browsers accept it only over TLS and from this very host.
constexpr std::string_view kCookie = "__Host-frag=";

std::string cookie_in(const Request& request) {
  for (const std::string& pair : split_text(request.header("cookie").value_or(""), ';')) {
    if (const std::string_view text = trimmed(pair); text.starts_with(kCookie))
      return std::string(text.substr(kCookie.size()));
  }
  return "";
}

Response with_cookie(const std::string& value) {
  Response response = Response::json(Json::object());
  response.headers.emplace_back(
      "Set-Cookie", std::string(kCookie) + value + "; Path=/; Secure; HttpOnly; SameSite=Strict");
  return response;
}

std::string name_of_member(const std::optional<Token>& token) {
  if (token && (token->roles & kMember) != 0) return token->name;
  throw HttpError(401,
                  "open your own link to this workbench; if that no longer works, ask the operator "
                  "for a new one");
}

std::string name_of_project(const Json& asked) {
  constexpr std::size_t kLongest = 100;
  std::string name(trimmed(json_get<std::string>(asked, "name", "project")));
  if (!name.empty() && one_line(name, kLongest) == name) return name;
  throw HttpError(400, "give the project a name of 1 to 100 letters, on one line");
}

Json offered_folders(const std::vector<fs::path>& offers) {
  Json names = Json::array();
  for (const fs::path& offer : offers) {
    for (const std::string& name : folders_below(offer)) {
      std::error_code gone;
      if (is_within(fs::canonical(offer / name, gone), offer))
        names.push_back(offer.filename().string() + (name == "." ? "" : "/" + name));
    }
  }
  return names;
}

}  // namespace

Laboratory::Laboratory(const LaboratoryOptions& options, ActionLog& log)
    : options_(options),
      services_{options, log, GridJobs(options)},
      operator_token_(random_hex(24)),
      own_page_(page_with_leaflet("laboratory.html")),
      page_of_projects_(page_with_leaflet("index.html")),
      authorizer_("", options.state / kPeopleFile, read_file(options.state / "key")) {
  router_.add("GET", "/healthz", [this](Request&) { return vitals_.health(); });
  router_.add("GET", "/metrics", [this](Request&) { return vitals_.metrics(); });
  add_operator_routes(router_, operator_token_, services_, projects_, queue_);
  router_.add("POST", "/v1/session", [this](Request& request) { return open_session(request); });
  router_.add("DELETE", "/v1/session", [](Request&) { return with_cookie("; Max-Age=0"); });
  router_.add("GET", "/v1/laboratory",
              [this](Request& request) { return Response::json(overview(person_of(request))); });
  router_.add("POST", "/v1/projects", [this](Request& request) {
    const std::string person = person_of(request);
    const auto project = projects_.add(name_of_project(json_in(request)), person);
    return Response::json({{"project", project->id()}}, 201);
  });
  router_.add("GET", "/projects/{id}/", [this](Request& request) {
    request.path = "/";
    return page_of_projects_.answer(request);
  });
  router_.add("DELETE", "/projects/{id}/", [this](Request& request) {
    const std::string person = person_of(request);
    const Projects::Shared project = projects_.find(request.captures["id"], person);
    return Response::json({{"left_on", projects_.remove(project, person)}});
  });
  for (const char* method : {"GET", "POST", "PUT", "DELETE"}) {
    router_.add(method, "/projects/{id}/{rest...}",
                [this](Request& request) { return answer_in_project(request); });
  }
}

Response Laboratory::handle(Request& request) {
  Response response;
  try {
    response =
        http::Page::is_at(request.path) ? own_page_.answer(request) : router_.handle(request);
  } catch (const Error& error) {
    response = http::problem_of(error);
  }
  response.headers.emplace_back("Cross-Origin-Resource-Policy", "same-origin");
  return response;
}

void Laboratory::end_projects() {
  std::vector<std::jthread> ending;
  for (const Projects::Shared& project : projects_.all())
    ending.emplace_back(&HostedProject::end_process, project);
}

std::string Laboratory::person_of(const Request& request) {
  return name_of_member(authorizer_.shown(request));
}

std::string Laboratory::reader_of(const Request& request) {
  if (!request.bearer_token().empty()) return person_of(request);
  Request with_session;
  with_session.headers["authorization"] = "Bearer " + cookie_in(request);
  return name_of_member(authorizer_.behind(with_session));
}

// A page cannot send a token with an image. The cookie only reads files, and ends with the link.
Response Laboratory::open_session(const Request& request) {
  person_of(request);
  return with_cookie(authorizer_.session(request, "files"));
}

Json Laboratory::overview(const std::string& person) {
  Json list = Json::array();
  for (const Projects::Shared& project : projects_.of_member(person)) {
    const ProjectRecord record = project->record();
    list.push_back(
        {{"project", project->id()}, {"name", record.name}, {"members", record.members}});
  }
  return {{"person", person}, {"projects", std::move(list)}, {"queue", queue_.describe(person)}};
}

// Every request for a project passes here.
Response Laboratory::answer_in_project(Request& request) {
  request.path = "/" + request.captures["rest"];
  const std::string& path = request.path;
  const bool reads = request.method == "GET" || request.method == "HEAD";
  const bool is_file = reads && path.starts_with("/files/");
  const std::string person = is_file ? reader_of(request) : person_of(request);
  const Visit visit{request, person, projects_.find(request.captures["id"], person)};
  const auto leads_away = [](const std::string& step) {
    return step.starts_with('.') || step.contains('\\');
  };
  if ((!is_file && !path.starts_with("/v1/")) ||
      std::ranges::any_of(split_text(path, '/'), leads_away))
    throw HttpError(404, "nothing is served at " + printable(path));

  const auto place = visit.project->take_thread(free_threads_);
  if (path == "/v1/sharing" && request.method == "POST") change_sharing(visit);
  if (path == "/v1/sharing") return Response::json(sharing(visit));
  if (path == "/v1/queue") return Response::json(queue_.describe(person));
  if (path == "/v1/offers" && reads)
    return Response::json(offered_folders(answering(options_.offers, kGlance)));
  if (path == "/v1/offers") return Response::json(add_offered(visit));
  if (path == "/v1/withdrawal" && request.method == "POST") return Response::json(withdraw(visit));
  charge_room(visit);
  return pass_to_project(visit);
}

// Labels need next to no room, so they are stored beyond the quota too.
void Laboratory::charge_room(const Visit& visit) {
  constexpr std::array kGrowing{"/v1/task", "/v1/sorting", "/v1/preview"};
  const Request& request = visit.request;
  const bool uploads = request.method == "PUT";
  if (!uploads && (request.method != "POST" || !std::ranges::contains(kGrowing, request.path)))
    return;
  const auto length = parse_integer(request.header("content-length").value_or("0")).value_or(0);
  const auto bytes = static_cast<std::uint64_t>(uploads ? std::max<std::int64_t>(0, length) : 0);
  if (const std::string lack = projects_.lack_of_room(bytes); !lack.empty())
    throw HttpError(507, lack + "; delete models, results or images, or tell the operator");
  visit.project->admit(bytes);
}

Response Laboratory::pass_to_project(const Visit& visit) {
  const Request& request = visit.request;
  const auto posts = [&](const char* path) {
    return request.method == "POST" && request.path == path;
  };
  const bool needs_encoder =
      posts("/v1/sorting") || (posts("/v1/preview") && !request.param("filters"));
  if (needs_encoder && !encoders_.is_settled(kForImages, false)) {
    return Response::json({{"state", "starting"},
                           {"output", "the server downloads the foundation model\n"},
                           {"progress", nullptr},
                           {"command", Json::array()}});
  }
  Response response = visit.project->relay(request, visit.person);
  const bool is_logged = request.method == "DELETE" || posts("/v1/task") ||
                         posts("/v1/task/stop") || posts("/v1/removal");
  if (!is_logged || response.status != 200) return response;

  const Json answer = parse_json(http::body_of(response), "the project's answer");
  const auto note = [&](const char* action, const char* key, const Json& value) {
    services_.log.note(visit.person, action, {{"project", visit.project->id()}, {key, value}});
  };
  const Json kind = answer.value("task", Json()).is_object() ? answer["task"]["kind"] : Json();
  if (posts("/v1/task")) note("start task", "kind", kind);
  if (posts("/v1/task/stop")) note("stop task", "kind", kind);
  if (posts("/v1/removal")) note("remove", "files", answer.at("files"));
  if (request.method == "DELETE") note("delete", "part", request.path.substr(std::strlen("/v1/")));
  return Response::json(answer);
}

// Once the log has it, it is carried out, also after a kill or a restore.
Json Laboratory::withdraw(const Visit& visit) {
  HostedProject& project = *visit.project;
  project.refresh();
  Traces traces = traces_from_json(project.ask("/inner/traces", json_in(visit.request)));
  traces.add(traces_from_json(project.ask("/inner/copies", to_json(traces)).at("traces")));
  const Json entry = services_.log.add(visit.person, "withdraw",
                                       {{"project", project.id()}, {"traces", to_json(traces)}});
  Json outcome = project.outcome_of(entry["id"]);
  outcome["backups"] = Json::array();
  for (const Json& backup : services_.log.entries("back up"))
    outcome["backups"].push_back(backup["time"]);
  return outcome;
}

Json Laboratory::sharing(const Visit& visit) {
  HostedProject& project = *visit.project;
  const ProjectRecord record = project.record();
  return {{"project", project.id()},
          {"name", record.name},
          {"person", visit.person},
          {"members", record.members},
          {"people", people_of(options_.state)},
          {"used", project.used()},
          {"quota", project.quota()},
          {"offers", !options_.offers.empty()},
          {"grid", services_.grid.address()},
          {"grid_agreed_by", project.uses_grid() ? record.grid_agreed_by : ""}};
}

void Laboratory::change_sharing(const Visit& visit) {
  const Json asked = json_in(visit.request);
  const std::vector<std::string> known = people_of(options_.state);
  const bool has_grid = asked.contains("grid"),
             agrees = json_get_or(asked, "grid", false, "sharing");
  if (agrees && services_.grid.address().empty())
    throw HttpError(409, "this server is not connected to other computers for training");
  if (has_grid && !agrees) visit.project->leave_grid();
  visit.project->change([&](ProjectRecord& record) {
    if (asked.contains("name")) record.name = name_of_project(asked);
    if (asked.contains("add")) {
      const auto name = json_get<std::string>(asked, "add", "sharing");
      if (!std::ranges::contains(known, name))
        throw HttpError(404,
                        in_quotes(printable(name)) + " has no link; the operator can make one");
      record.members.insert(name);
    }
    if (asked.contains("remove"))
      record.members.erase(json_get<std::string>(asked, "remove", "sharing"));
    if (std::ranges::none_of(known,
                             [&](const auto& name) { return record.members.contains(name); }))
      throw HttpError(409, "a project needs a member; add another first, or delete the project");
    // Before the record is stored, so that a restore knows of every change that was made.
    for (const auto& [key, action] : {std::pair{"add", "change members"},
                                      {"remove", "change members"},
                                      {"grid", "change grid"}}) {
      if (!asked.contains(key)) continue;
      services_.log.add(visit.person, action,
                        {{"project", visit.project->id()}, {key, asked[key]}});
    }
    if (!agrees) return;
    record.grid = services_.grid.address();
    record.grid_agreed_by = visit.person;
  });
}

Json Laboratory::add_offered(const Visit& visit) const {
  const auto name = json_get<std::string>(json_in(visit.request), "folder", "the request");
  const fs::path first = name.substr(0, name.find('/'));
  const auto offer = std::ranges::find(options_.offers, first, &fs::path::filename);
  if (offer != options_.offers.end() && answering({*offer}).empty()) throw silence_of(*offer);
  if (offer == options_.offers.end() ||
      std::ranges::count(offered_folders({*offer}), Json(name)) == 0)
    throw HttpError(404, "the operator offers no folder " + in_quotes(printable(name)));
  const fs::path folder = fs::canonical(offer->parent_path() / name);
  visit.project->change([&](ProjectRecord& record) { record.folders.insert(folder); });
  services_.log.note(visit.person, "add folder", {{"project", visit.project->id()}});
  visit.project->refresh();
  return visit.project->ask("/inner/links", {{"folder", folder}});
}

}  // namespace frag::workbench
