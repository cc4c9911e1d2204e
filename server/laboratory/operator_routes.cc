// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/operator_routes.h"

#include <ctime>

#include "libfrag/base/digest.h"
#include "server/workbench/files/traces.h"
#include "server/workbench/project/query.h"

namespace frag::workbench {
namespace {

Projects::Shared project_named_in(const Json& asked, const Projects& projects) {
  const auto id = json_get<std::string>(asked, "project", "the request");
  if (Projects::Shared project = projects.with_id(id)) return project;
  throw http::HttpError(404, "the server has no project " + id + "; restart it if that is new");
}

// One project that fails does not keep the others from it.
void ask_each(const std::vector<Projects::Shared>& all, Json& answers,
              const std::function<Json(HostedProject&)>& ask) {
  for (const Projects::Shared& project : all) {
    Json& answer = answers[project->id()];
    try {
      answer.update(ask(*project));
    } catch (const Error& error) {
      answer["problem"] = error.what();
    }
  }
}

// Names find the files. Their contents then also find copies, in every project. The log gets it
// even if none is found, because a backup may have a project that was deleted.
Json withdraw_everywhere(const Json& asked, const SharedServices& services,
                         const Projects& projects) {
  const std::vector<Projects::Shared> all = projects.all();
  Json answer{{"withdrawal", nullptr},
              {"projects", Json::object()},
              {"backups", services.log.entries("back up")}};
  Traces traces;
  traces.at = std::time(nullptr);
  const auto gather = [&](HostedProject& project, const char* path, const Json& body) {
    Json found = project.ask(path, body);
    traces.add(traces_from_json(found.at("traces")));
    found.erase("traces");
    return found;
  };
  ask_each(all, answer["projects"], [&](HostedProject& project) {
    project.refresh();
    Json found = gather(project, "/inner/patient", {{"name", asked.at("name")}});
    found["name"] = project.record().name;
    return found;
  });
  ask_each(all, answer["projects"], [&, named = to_json(traces)](HostedProject& project) {
    return gather(project, "/inner/copies", named);
  });
  if (asked.at("dry_run") == true) return answer;
  answer["withdrawal"] =
      services.log.add(kByOperator, "withdraw", {{"traces", to_json(traces)}})["id"];
  const std::string id = answer["withdrawal"];
  ask_each(all, answer["projects"], [&](HostedProject& project) {
    return Json{{"deleted", project.outcome_of(id)}};
  });
  return answer;
}

}  // namespace

void add_operator_routes(http::Router& router, const std::string& token,
                         const SharedServices& services, Projects& projects, Queue& queue) {
  const auto add = [&](const std::string& name, const std::function<Json(const Json&)>& answer) {
    router.add("POST", "/operator/" + name,
               [answer, digest = sha256_hex(token)](http::Request& request) {
                 if (sha256_hex(request.bearer_token()) != digest)
                   throw http::HttpError(
                       401, "only the server's administrator may do this, with frag laboratory");
                 return http::Response::json(answer(json_in(request)));
               });
  };
  add("tasks", [&](const Json&) { return queue.describe(kByOperator); });
  add("stop", [&](const Json& asked) {
    queue.stop(*project_named_in(asked, projects), kByOperator, "the operator has stopped it");
    return Json::object();
  });
  add("delete", [&](const Json& asked) {
    return Json{{"left_on", projects.remove(project_named_in(asked, projects), kByOperator)}};
  });
  add("withdraw",
      [&](const Json& asked) { return withdraw_everywhere(asked, services, projects); });
}

}  // namespace frag::workbench
