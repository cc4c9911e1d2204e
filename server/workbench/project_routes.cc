// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project_routes.h"

#include <algorithm>
#include <set>
#include <vector>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/user_record.h"
#include "server/workbench/actions/exports.h"
#include "server/workbench/actions/model_files.h"
#include "server/workbench/actions/results.h"
#include "server/workbench/actions/studies.h"
#include "server/workbench/actions/training.h"
#include "server/workbench/actions/withdrawal.h"
#include "server/workbench/files/offered_folders.h"
#include "server/workbench/files/uploads.h"
#include "server/workbench/files/withdrawn_files.h"
#include "server/workbench/labels/all_folders.h"
#include "server/workbench/labels/corrections.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/project/class_table.h"
#include "server/workbench/project/listing.h"
#include "server/workbench/project/models.h"
#include "server/workbench/project/query.h"
#include "server/workbench/project/surveyed.h"
#include "server/workbench/results/found_objects.h"
#include "server/workbench/results/point_counts.h"
#include "server/workbench/tasks/commands.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

Json project_json(Project& project, const std::string& files) {
  return {{"root", project.root().string()},
          {"work", project.work().string()},
          {"files", files},
          {"controls", spelling_of_page().names},
          {"folders", folders_below(project.root())},
          {"settings", to_json(project.settings())},
          {"models", list_models(project)},
          {"results", list_results(project, "classify")},
          {"tests", list_results(project, "test")},
          {"studies", list_studies(project)},
          {"grid", project.consents().grid_address()},
          {"shared", project.is_shared()},
          {"departures", last_departures(project)},
          {"away", notes_on_away_folders(project)},
          {"reviews", digest_of_reviews(project)},
          {"reviewed", list_all_reviews(project)},
          {"reading", options_of_reading()},
          {"upload_chunk", kUploadChunk},
          {"most_upload", most_upload_bytes(project)}};
}

Json task_json(const Project& project, const Tasks& tasks) {
  Json task = tasks.describe();
  if (task.is_object() && task["kind"] == "train" && task["state"] == "running")
    task["curves"] = training_curves(project);
  return {{"task", task}, {"departures", last_departures(project)}};
}

void start_task(Project& project, Tasks& tasks, const Json& asked, const std::string& person) {
  const std::vector<std::string> kinds{"train", "open", "test", "classify", "study", "export"};
  const auto kind = json_get<std::string>(asked, "do", "task");
  if (!std::ranges::contains(kinds, kind)) throw http::HttpError(400, is_none_of(kind, kinds));
  tasks.start(
      [&] {
        const int used = highest_in_results(project, "model");
        if (kind == "train") return prepare_training(project, asked, used);
        if (kind == "study") return prepare_study(project, asked);
        if (kind == "export") return prepare_export(project, asked);
        return kind == "open" ? prepare_opening(project, asked, used)
                              : prepare_applying(project, asked);
      },
      person);
}

Json take_correction(Project& project, const Json& asked, const std::string& person) {
  CorrectionTable::Change change{json_get<std::string>(asked, "image", "correction"), {}};
  if (!asked.contains("class") || !asked["class"].is_null())
    change.class_name = json_get<std::string>(asked, "class", "correction");
  CorrectionTable table(project, project.settings());
  table.follow();
  table.change({change}, person);
  return table.classes();
}

Json images_json(Project& project) {
  const Settings settings = project.settings();
  const std::filesystem::path images = below(project.root(), settings.folder);
  const Surveyed surveyed(images, settings);
  Json list = list_images(images, surveyed.settings);
  surveyed.explain(images, list);
  CorrectionTable table(project, settings);
  table.follow();
  const Corrections corrections = table.classes();
  list["corrections"] = corrections;
  for (std::string& note : table.notes()) list["notes"].push_back(std::move(note));
  for (std::string& note : notes_on_reviews(project)) list["notes"].push_back(std::move(note));
  for (std::string& note : notes_on_away_folders(project)) list["notes"].push_back(std::move(note));
  list["authors"] = table.authors();
  constexpr std::size_t kMostColours = 1000;
  std::set<std::string> classes;
  for (const Json& image : list["images"]) classes.insert(image["class"].get<std::string>());
  for (const auto& [image, name] : corrections) classes.insert(name);
  classes.erase("");
  std::vector names(classes.begin(), classes.end());
  names.resize(std::min(names.size(), kMostColours));
  list["colours"] = ClassTable(project).colours(names);
  return list;
}

Traces traces_in(const http::Request& request) {
  constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 30;
  return traces_from_json(parse_json(http::read_body(request, kMostBytes), "the request"));
}

// From its first step on, the project refuses these files. If it has none, its task goes on. If the
// traces lack marks of them, it only returns fuller `traces`.
Json withdraw_traced(Project& project, Tasks& tasks, Labelling& labelling, const Traces& traces) {
  {
    const auto lock = project.lock();  // an upload is either among the files, or sees this
    record_withdrawal(dataset_of_training(project.work()), traces.marks, {});
  }
  const TracedFiles found = files_with_traces(project, traces);
  Traces fuller = traces;
  const std::uint64_t unread = found.unread + complete_traces(project, found, fuller);
  if (fuller.marks != traces.marks) return {{"traces", to_json(fuller)}};
  Json done{{"files", 0}, {"models", 0}, {"results", 0}, {"originals", 0}};
  for (const char* key : {"files", "removed", "tables"}) done["names"][key] = Json::array();
  if (found.any()) {
    tasks.instead_of_task("images were withdrawn", [&] {
      tasks.forget_last();
      labelling.forget_images();
      done = withdraw_files(project, found, traces.marks);
    });
  }
  done["imported"] = count_imported_models(project);
  done["unread"] = unread;
  return done;
}

Json patient_json(const FoundPatient& found) {
  return {{"files", found.named.files},
          {"uploads", found.named.uploads},
          {"removed", found.removed},
          {"similar", found.similar},
          {"problem", found.problem}};
}

// With those of the files that are there.
Json traces_of_patient(const Project& project, FoundPatient found) {
  if (!found.named.empty()) found.traces.add(traces_of(project, found.named));
  return to_json(found.traces);
}

// Adds a route whose answer is JSON.
template <class Answer>
void add_json(http::Router& router, const char* method, const char* path, const Answer& answer) {
  router.add(method, path,
             [answer](http::Request& request) { return http::Response::json(answer(request)); });
}

}  // namespace

TaskPlan plan_task(Project& project, const Task& task) {
  if (task.kind == "train") return plan_training(project, task.number);
  if (task.kind == "study") return plan_study(project, task);
  if (task.kind == "export") return plan_export(project, task.number);
  return task.kind == "open" ? plan_opening(project, task.number) : plan_applying(project, task);
}

void add_labelling_routes(http::Router& router, Project& project, Tasks& tasks,
                          Labelling& labelling) {
  const auto add = [&router](auto... parts) { add_json(router, parts...); };
  using Asked = const http::Request&;
  add("GET", "/v1/labels", [&](Asked) { return labelling.describe(); });
  add("POST", "/v1/labels",
      [&](Asked request) { return labelling.label(json_in(request), person_in(request)); });
  add("POST", "/v1/classes", [&](Asked request) {
    const Json asked = json_in(request);
    Json state;
    const auto change = [&] { state = labelling.change_class(asked); };
    const auto has = [&](const char* key) {
      return !json_get_or(asked, key, std::string(), "class").empty();
    };
    has("from") && has("to") ? tasks.between_tasks(change) : change();  // a task has the old name
    return state;
  });
  add("DELETE", "/v1/reviews", [&](Asked request) {
    remove_review(project, text_in(request, "path"));
    return Json::object();
  });
  add("POST", "/v1/strokes",
      [&](Asked request) { return labelling.paint(json_in(request), person_in(request)); });
  add("POST", "/v1/measured", [&](Asked request) {
    add_measured_image(project, json_get<std::string>(json_in(request), "image", "the request"));
    return labelling.describe();
  });
  add("POST", "/v1/sorting", [&](Asked) { return labelling.sorting(); });
  add("POST", "/v1/preview", [&](Asked request) { return labelling.preview(json_in(request)); });
  add("POST", "/v1/outlines",
      [&](Asked request) { return outlines_by_model(project, json_in(request)); });
  add("GET", "/v1/results/{number}/points", [&](Asked request) {
    return list_points(project, file_of_points(project, whole_number_in(request, "number")));
  });
  add("POST", "/v1/results/{number}/points", [&](Asked request) {
    const Json asked = json_in(request);
    name_point(project, file_of_points(project, whole_number_in(request, "number")),
               json_get<int>(asked, "point", "point"),
               json_get<std::string>(asked, "class", "point"), person_in(request));
    return Json::object();
  });
  add("GET", "/v1/studies/{number}/points", [&](Asked request) {
    return list_points_of_study(project, whole_number_in(request, "number"));
  });
  add("POST", "/v1/studies/{number}/points", [&](Asked request) {
    name_point_of_study(project, whole_number_in(request, "number"), json_in(request),
                        person_in(request));
    return Json::object();
  });
  add("GET", "/v1/results/{number}/count",
      [&](Asked request) { return count_points(project, whole_number_in(request, "number")); });
  add("GET", "/v1/results/{number}", [&](Asked request) {
    return Json{{"can_review", can_review(project, whole_number_in(request, "number"))}};
  });
  add("GET", "/v1/results/{number}/reviews",
      [&](Asked request) { return list_reviews(project, whole_number_in(request, "number")); });
  add("POST", "/v1/results/{number}/reviews", [&](Asked request) {
    const int result = whole_number_in(request, "number");
    review_predictions(project, result,
                       json_get<std::vector<Json>>(json_in(request), "reviews", "the request"),
                       person_in(request));
    return list_reviews(project, result);
  });
}

void add_project_routes(http::Router& router, Project& project, Tasks& tasks, Labelling& labelling,
                        const std::string& files) {
  const auto add = [&router](const auto&... parts) { add_json(router, parts...); };
  using Asked = const http::Request&;
  add("GET", "/v1/project", [&project, files](Asked) { return project_json(project, files); });
  add("POST", "/v1/settings", [&](Asked request) {
    const Settings settings = settings_of(json_in(request), "settings");
    below(project.root(), settings.folder);  // checks it
    project.save(settings);
    labelling.stop_if_starting();
    return to_json(settings);
  });
  add("POST", "/v1/all-folders", [&](Asked) {
    learn_from_all_folders(project);
    labelling.stop_if_starting();
    return to_json(project.settings());
  });
  add("GET", "/v1/masks", [&](Asked request) {
    const std::string pattern = text_in(request, "pattern");
    if (project.is_shared()) require_own_place(pattern);
    if (!is_per_source(pattern))
      throw http::HttpError(400, "give a pattern such as masks/{stem}.png");
    const Settings settings = project.settings();
    return describe_masks(below(project.root(), settings.folder), settings, pattern);
  });
  add("GET", "/v1/images", [&](Asked) { return images_json(project); });
  add("GET", "/v1/new-images", [&](Asked request) {
    const Json place = request.param("upload")
                           ? Json{{"upload", whole_number_in(request, "upload")}}
                           : Json{{"folder", text_in(request, "folder")}};
    return Json{{"images", images_to_apply_to(project, place)}};
  });
  add("GET", "/v1/survey", [&](Asked) {
    const Settings settings = project.settings();
    const std::filesystem::path images = below(project.root(), settings.folder);
    return Json{{"pixels", Surveyed(images, settings).about_pixels(images)}};
  });
  add("POST", "/v1/corrections", [&](Asked request) {
    return take_correction(project, json_in(request), person_in(request));
  });
  add("GET", "/v1/task", [&](Asked) { return task_json(project, tasks); });
  add("POST", "/v1/task", [&](Asked request) {
    start_task(project, tasks, json_in(request), person_in(request));
    labelling.make_room();
    return task_json(project, tasks);
  });
  add("POST", "/v1/task/stop", [&](Asked) {
    tasks.stop();
    return task_json(project, tasks);
  });
  add("POST", "/v1/invitation", [&](Asked request) {
    project.consents().take_invitation(
        json_get<Json>(json_in(request), "invitation", "the request"));
    return Json{{"grid", project.consents().grid_address()}};
  });
  add("GET", "/v1/models/{number}",
      [&](Asked request) { return describe_model(project, whole_number_in(request, "number")); });
  add("POST", "/v1/models/{number}", [&](Asked request) {
    store_name(project, model_folder(project, whole_number_in(request, "number")) / kMade,
               json_get<std::string>(json_in(request), "name", "model"));
    return list_models(project);
  });
  add("DELETE", "/v1/models/{number}", [&](Asked request) {
    tasks.between_tasks([&] { remove_model(project, whole_number_in(request, "number")); });
    return Json::object();
  });
  add("POST", "/v1/results/{number}", [&](Asked request) {
    store_name(project, result_folder(project, whole_number_in(request, "number")) / kDone,
               json_get<std::string>(json_in(request), "name", "result"));
    return list_results(project, "classify");
  });
  add("DELETE", "/v1/results/{number}", [&](Asked request) {
    tasks.between_tasks([&] { remove_result(project, whole_number_in(request, "number")); });
    return Json::object();
  });
  add("DELETE", "/v1/studies/{number}", [&](Asked request) {
    tasks.between_tasks([&] { remove_study(project, whole_number_in(request, "number")); });
    return Json::object();
  });
  add("GET", "/v1/uploads/{number}/columns", [&](Asked request) {
    return titles_of_design(project, {{"upload", whole_number_in(request, "number")},
                                      {"name", text_in(request, "name")}});
  });
  add("GET", "/v1/plate-map", [&](Asked request) {
    Json table{{"name", text_in(request, "name")}};
    if (request.param("upload")) table["upload"] = whole_number_in(request, "upload");
    return plate_map_in_table(project, table);
  });
  add("GET", "/v1/results/{number}/objects", [&](Asked request) {
    return column_of_objects(project, whole_number_in(request, "number"),
                             request.param("column").value_or(""));
  });
  add("PUT", "/v1/images", [&](Asked request) {
    return Json{{"stored", receive_file(project, project.root(), request)}};
  });
  add("POST", "/v1/uploads", [&](Asked) {
    return Json{{"upload", begin_upload(project, highest_in_results(project, "upload"))}};
  });
  add("PUT", "/v1/uploads/{number}", [&](Asked request) {
    const fs::path folder = upload_folder(project, whole_number_in(request, "number"));
    return Json{{"stored", receive_file(project, project.work() / folder, request)}};
  });
}

void add_shared_routes(http::Router& router, Project& project, Tasks& tasks, Labelling& labelling) {
  const auto add = [&router](auto... parts) { add_json(router, parts...); };
  using Asked = const http::Request&;
  const auto files_in = [](const Json& asked) {
    NamedFiles named;
    named.files = json_get_or(asked, "files", named.files, "the request");
    named.uploads = json_get_or(asked, "uploads", named.uploads, "the request");
    if (named.empty()) throw http::HttpError(400, "choose the files to remove from the project");
    return named;
  };
  add("GET", "/v1/files", [&](Asked) {
    Json all{{"files", names_below(project.root())},
             {"uploads", names_below(project.work() / kUploads)}};
    for (Json& names : all)
      std::erase_if(names.get_ref<Json::array_t&>(),
                    [](const Json& name) { return !is_utf8(name.get<std::string>()); });
    return all;
  });
  add("POST", "/v1/removal", [&, files_in](Asked request) {
    const NamedFiles named = files_in(json_in(request));
    tasks.between_tasks([&] { remove_files(project, named); });
    return Json{{"files", named.files.size() + named.uploads.size()}};
  });
  add("POST", "/v1/patient",
      [&](Asked request) { return patient_json(find_patient(project, json_in(request))); });
  // The laboratory passes on no request of a member for these.
  add("POST", "/inner/traces", [&, files_in](Asked request) {
    const Json asked = json_in(request);
    tasks.between_tasks([] {});
    if (asked.contains("specimen") || asked.contains("name"))
      return traces_of_patient(project, find_patient(project, asked));
    return to_json(traces_of(project, files_in(asked)));
  });
  add("POST", "/inner/copies", [&](Asked request) {
    const NamedFiles named = files_with_traces(project, traces_in(request)).named;
    Json found{{"traces", to_json(Traces())}, {"files", named.files}, {"uploads", named.uploads}};
    if (!named.files.empty()) found["traces"] = to_json(traces_of(project, named));
    return found;
  });
  add("POST", "/inner/patient", [&](Asked request) {
    const FoundPatient found = find_patient(project, json_in(request));
    Json answer = patient_json(found);
    answer["traces"] = traces_of_patient(project, found);
    return answer;
  });
  add("POST", "/inner/withdrawal", [&](Asked request) {
    return withdraw_traced(project, tasks, labelling, traces_in(request));
  });
  add("GET", "/inner/away", [&](Asked) {
    std::vector<fs::path> away = project.terms().folders;
    std::erase_if(away, [](const fs::path& folder) { return !is_away(folder); });
    return Json(away);
  });
  add("POST", "/inner/stop", [&](Asked request) {
    tasks.stop(json_get<std::string>(json_in(request), "reason", "the request"));
    return Json::object();
  });
  add("GET", "/inner/task", [&](Asked) { return tasks.describe(); });
  add("POST", "/inner/turn", [&](Asked request) {
    tasks.give_turn(json_get<std::int64_t>(json_in(request), "asked", "the request"));
    return Json::object();
  });
  add("POST", "/inner/links", [&](Asked request) {
    return link_folder(project, json_get<std::string>(json_in(request), "folder", "the request"));
  });
}

}  // namespace frag::workbench
