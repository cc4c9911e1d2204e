// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/laboratory/laboratory.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/invitation.h"
#include "server/workbench/page_files.h"
#include "server/workbench/project.h"
#include "server/workbench/query.h"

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

// Labels need next to no room, so they are stored beyond the quota too.
void charge_quota(HostedProject& project, const Request& request) {
  constexpr std::array kGrowing{"/v1/task", "/v1/sorting", "/v1/preview"};
  if (request.method == "PUT") {
    const auto length = parse_integer(request.header("content-length").value_or("0"));
    project.admit(static_cast<std::uint64_t>(std::max<std::int64_t>(0, length.value_or(0))));
  } else if (request.method == "POST" && std::ranges::count(kGrowing, request.path) > 0) {
    project.admit(0);
  }
}

}  // namespace

Laboratory::Laboratory(const LaboratoryOptions& options)
    : options_(options),
      grid_(options.grid.empty() ? "" : http::read_invitation(options.invitation()).address),
      own_page_(page_with_leaflet("laboratory.html")),
      page_of_projects_(page_with_leaflet("index.html")),
      authorizer_("", options.state / kPeopleFile, read_file(options.state / "key")),
      projects_(options, grid_) {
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
    projects_.remove(projects_.find(request.captures["id"], person_of(request)));
    return Response::json(Json::object());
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

std::string Laboratory::person_of(const Request& request) {
  return name_of_member(authorizer_.shown(request));
}

std::string Laboratory::reader_of(const Request& request) {
  if (!request.bearer_token().empty()) return person_of(request);
  Request with_session;
  with_session.headers["authorization"] = "Bearer " + cookie_in(request);
  return name_of_member(authorizer_.behind(with_session));
}

std::vector<std::string> Laboratory::people() const {
  std::vector<std::string> names;
  for (const Token& token :
       read_tokens(options_.state / kPeopleFile).value_or(std::vector<Token>())) {
    if ((token.roles & kMember) != 0) names.push_back(token.name);
  }
  std::ranges::sort(names);
  return names;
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
  return {{"person", person}, {"projects", std::move(list)}, {"queue", projects_.queue(person)}};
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
    return step.starts_with('.') || step.find('\\') != std::string::npos;
  };
  if ((!is_file && !path.starts_with("/v1/")) ||
      std::ranges::any_of(split_text(path, '/'), leads_away))
    throw HttpError(404, "nothing is served at " + printable(path));

  if (path == "/v1/sharing" && request.method == "POST") change_sharing(visit);
  if (path == "/v1/sharing") return Response::json(sharing(visit));
  if (path == "/v1/queue") return Response::json(projects_.queue(person));
  if (path == "/v1/offers") return Response::json(reads ? offered_folders() : add_offered(visit));
  charge_quota(*visit.project, request);
  return visit.project->relay(request, person);
}

Json Laboratory::sharing(const Visit& visit) {
  HostedProject& project = *visit.project;
  const ProjectRecord record = project.record();
  return {{"project", project.id()},
          {"name", record.name},
          {"person", visit.person},
          {"members", record.members},
          {"people", people()},
          {"used", project.used()},
          {"quota", project.quota()},
          {"offers", !options_.offers.empty()},
          {"grid", grid_},
          {"grid_agreed_by", project.uses_grid() ? record.grid_agreed_by : ""}};
}

void Laboratory::change_sharing(const Visit& visit) {
  const Json asked = json_in(visit.request);
  const std::vector<std::string> known = people();
  const bool has_grid = asked.contains("grid"),
             agrees = json_get_or(asked, "grid", false, "sharing");
  if (agrees && grid_.empty()) throw HttpError(409, "the operator offers no grid");
  if (has_grid && !agrees) visit.project->leave_grid();
  visit.project->change([&](ProjectRecord& record) {
    if (asked.contains("name")) record.name = name_of_project(asked);
    if (asked.contains("add")) {
      const auto name = json_get<std::string>(asked, "add", "sharing");
      if (std::ranges::count(known, name) == 0)
        throw HttpError(404,
                        in_quotes(printable(name)) + " has no link; the operator can make one");
      record.members.insert(name);
    }
    if (asked.contains("remove"))
      record.members.erase(json_get<std::string>(asked, "remove", "sharing"));
    if (std::ranges::none_of(known,
                             [&](const auto& name) { return record.members.contains(name); }))
      throw HttpError(409, "a project needs a member; add another first, or delete the project");
    if (!agrees) return;
    record.grid = grid_;
    record.grid_agreed_by = visit.person;
  });
}

Json Laboratory::offered_folders() const {
  Json names = Json::array();
  for (const fs::path& offer : options_.offers) {
    for (const std::string& name : folders_below(offer)) {
      std::error_code gone;
      if (is_within(fs::canonical(offer / name, gone), offer))
        names.push_back(offer.filename().string() + (name == "." ? "" : "/" + name));
    }
  }
  return names;
}

Json Laboratory::add_offered(const Visit& visit) const {
  const auto name = json_get<std::string>(json_in(visit.request), "folder", "the request");
  if (const Json offered = offered_folders(); std::ranges::count(offered, Json(name)) == 0)
    throw HttpError(404, "the operator offers no folder " + in_quotes(printable(name)));
  const fs::path first = *fs::path(name).begin();
  const auto offer = std::ranges::find(options_.offers, first, &fs::path::filename);
  const fs::path folder = fs::canonical(offer->parent_path() / name);
  visit.project->change([&](ProjectRecord& record) { record.folders.insert(folder); });
  return visit.project->ask("/inner/links", {{"folder", folder}});
}

}  // namespace frag::workbench
