// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/workbench.h"

#include <charconv>
#include <map>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/http/server/browser_guard.h"
#include "server/workbench/page_files.h"
#include "server/workbench/project/earlier_projects.h"
#include "server/workbench/project/query.h"
#include "server/workbench/project_routes.h"
#include "server/workbench/tasks/steps.h"
#include "server/workbench/view_routes.h"
#include "server/workbench/viewing/tile_view.h"

namespace frag::workbench {
namespace {

using http::HttpError;
using http::Request;
using http::Response;

constexpr std::int64_t kPictureEdge = 1600;

std::size_t number_in(const std::string& text) {
  std::size_t number = 0;
  const auto [end, fault] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (fault != std::errc() || end != text.data() + text.size())
    throw HttpError(400, "\"" + text + "\" is not a number");
  return number;
}

}  // namespace

Workbench::Workbench(const std::filesystem::path& folder, std::string_view token,
                     const std::filesystem::path& work, const Terms& terms)
    : folder_(folder),
      token_digest_(sha256_hex(token)),
      results_key_(terms.is_shared ? "own" : random_hex(16)),
      page_(page_with_leaflet("index.html")),
      runs_(folder_.path()),
      project_(folder_.path(), work, terms),
      tasks_(project_, [this](const Task& task) { return plan_task(project_, task); }) {
  convert_earlier_tables(project_);
  // In a laboratory, the page of a project lies below an address that only the laboratory knows.
  add_project_routes(router_, project_, tasks_, labelling_,
                     (terms.is_shared ? "files/" : "/files/") + results_key_ + "/");
  add_labelling_routes(router_, project_, tasks_, labelling_);
  add_view_routes(router_, project_);
  terms.is_shared ? add_shared_routes(router_, project_, tasks_, labelling_)
                  : add_routes_for_programs();
}

// The page does not use these.
void Workbench::add_routes_for_programs() {
  router_.add("GET", "/v1/folder", [this](Request& request) {
    Json list = folder_.list(request.param("path").value_or("."));
    list["root"] = folder_.path().string();
    list["results"] = "/results/" + results_key_ + "/";
    return Response::json(list);
  });
  router_.add("GET", "/v1/tiles", [this](Request& request) {
    return Response::json(tiles_of(folder_.find(text_in(request, "image")),
                                   text_in(request, "recipe"),
                                   number_in(request.param("angle").value_or("0"))));
  });
  router_.add("GET", "/v1/picture.jpg", [this](Request& request) {
    const std::string edge = request.param("edge").value_or("1000");
    return Response::text(
        picture_of(folder_.find(text_in(request, "image")), request.param("recipe").value_or(""),
                   std::min<std::int64_t>(kPictureEdge, number_in(edge))),
        "image/jpeg");
  });
  router_.add("POST", "/v1/runs", [this](Request& request) { return start_step(request); });
  router_.add("GET", "/v1/runs/{number}", [this](Request& request) {
    return Response::json(runs_.describe(number_in(request.captures["number"])));
  });
  router_.add("POST", "/v1/runs/{number}/stop", [this](Request& request) {
    runs_.stop(number_in(request.captures["number"]));
    return Response::json(Json::object());
  });
  router_.add("GET", "/results/{key}/{path...}",
              [this](Request& request) { return result(request); });
}

Response Workbench::handle(Request& request) {
  try {
    if (!http::is_local_name(request.header("host").value_or("localhost")))
      throw HttpError(421, "open the address that frag workbench printed");
    http::refuse_other_sites(request, {});
    if (http::Page::is_at(request.path)) return page_.answer(request);
    const bool has_key = !project_.is_shared() && (request.path.starts_with("/results/") ||
                                                   request.path.starts_with("/files/"));
    if (has_key && sha256_hex(split_text(request.path, '/')[2]) != sha256_hex(results_key_))
      throw HttpError(404, "this link has expired; open the workbench, and choose the file there");
    if (!has_key && sha256_hex(request.bearer_token()) != token_digest_)
      throw HttpError(401, "open the address that frag workbench printed");
    if (request.method == "POST") http::require_json_type(request);
  } catch (const Error& error) {
    return http::problem_of(error);
  }
  return router_.handle(request);
}

// The recipe is saved with the dataset that it makes.
Response Workbench::start_step(const Request& request) {
  const Json step = json_in(request);
  const std::vector<std::string> command = project_.on_device(command_of(step, folder_));
  if (step["do"] == "cut")
    write_file_atomic(folder_.path() / recipe_file(step["name"]),
                      step["recipe"].get<std::string>());
  return Response::json(runs_.describe(runs_.start(command)), 201);
}

// A link cannot send a token, so its address has a key that only the page knows.
Response Workbench::result(const Request& request) const {
  static const std::map<std::string, const char*> kTypes = {{".html", "text/html; charset=utf-8"},
                                                            {".png", "image/png"}};
  const std::filesystem::path path = folder_.find(request.captures.at("path"));
  const auto type = kTypes.find(path.extension());
  if (type == kTypes.end()) throw HttpError(404, "this is not a report or a map");
  Response response = Response::text(read_file(path), type->second);
  // A stranger's page among the images must not run on this address.
  response.headers.emplace_back(
      "Content-Security-Policy",
      "default-src 'none'; img-src data:; style-src 'unsafe-inline'; sandbox");
  return response;
}

}  // namespace frag::workbench
