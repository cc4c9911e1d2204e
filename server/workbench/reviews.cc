// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/reviews.h"

#include <algorithm>
#include <map>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/text.h"
#include "libfrag/http/message.h"
#include "libfrag/ingest/read/group_rule.h"
#include "server/workbench/class_table.h"
#include "server/workbench/corrections.h"
#include "server/workbench/fields.h"
#include "server/workbench/result_folders.h"
#include "server/workbench/shown_image.h"
#include "server/workbench/uploads.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kOfRoot = "images/";

// `place` is "uploads/N/", or "images/" and a folder below the root; `image` is a name below that.
NamedRows read_reviews(const Project& project) {
  return {project.work() / kReviewTable,
          {"place", "image", "class"},
          project.with_author({"predicted", "content", "pixel_size"})};
}

std::string place_of_result(const Project& project, int result) {
  const Json done = describe_result(project, result);
  if (done.contains("upload")) return std::string(kUploads) + "/" + done["upload"].dump() + "/";
  return kOfRoot + below_root(json_get<std::string>(done, "folder", "result"), "");
}

std::string path_of_review(const NamedRows& table, const NamedRows::Row& row) {
  return table.cell(row, "place") + table.cell(row, "image");
}

fs::path file_of_review(const Project& project, const std::string& path) {
  return path.starts_with(kOfRoot) ? below(project.root(), path.substr(path.find('/') + 1))
                                   : below(project.work(), path);
}

bool has_its_file(Project& project, const NamedRows& table, const NamedRows::Row& row) {
  const std::string content =
      project.contents().of(file_of_review(project, path_of_review(table, row)));
  return !content.empty() && content == table.cell(row, "content");
}

// An image whose name tells no specimen is one by itself.
std::optional<std::string> group_of_review(const GroupRule& rule, const std::string& image,
                                           const std::string& name) {
  try {
    return rule.is_given() ? std::optional(rule.group_of(image)) : std::nullopt;
  } catch (const Error&) {
    return name;
  }
}

}  // namespace

void link_images(const fs::path& images, const fs::path& joined, const char* reserved) {
  remove_tree(joined);
  make_folders(joined);
  for (const fs::directory_entry& entry : fs::directory_iterator(images)) {
    const std::string name = entry.path().filename();
    if (name == reserved)
      throw Error(Errc::bad_input,
                  "the name " + in_quotes(name) + " is reserved; rename that folder");
    if (!name.starts_with('.')) fs::create_symlink(entry.path(), joined / name);
  }
}

Json list_reviews(Project& project, int result) {
  const auto lock = project.lock();
  const std::string place = place_of_result(project, result);
  const NamedRows table = read_reviews(project);
  Json reviews = Json::object();
  for (const NamedRows::Row& row : table.rows) {
    const std::string path = path_of_review(table, row);
    if (!path.starts_with(place)) continue;
    reviews[path.substr(place.size())] = {
        {"class", table.cell(row, "class")},
        {"by", project.is_shared() ? table.cell(row, kAuthor) : ""}};
  }
  return reviews;
}

std::string table_with_reviews(Project& project, int result) {
  const auto lock = project.lock();
  const fs::path folder = project.work() / result_folder(project, result);
  const Json reviews = list_reviews(project, result);
  if (reviews.empty() ||
      !read_json(folder / "classes.json").contains(Json::json_pointer("/images/0/class")))
    return read_file(folder / "classes.csv");
  NamedRows table(folder / "classes.csv", {"image", "class"}, {"reviewed", "final_class"});
  for (NamedRows::Row& row : table.rows) {
    const std::string given =
        reviews.value(table.cell(row, "image"), Json::object()).value("class", "");
    table.cell(row, "reviewed") = given;
    table.cell(row, "final_class") = given.empty() ? table.cell(row, "class") : given;
  }
  table.write(folder / kReviewTable);
  return read_file(folder / kReviewTable);
}

void review_predictions(Project& project, int result, const Json& reviews,
                        const std::string& person) {
  const auto lock = project.lock();
  const std::string place = place_of_result(project, result);
  const Json found = read_json(project.work() / result_folder(project, result) / "classes.json");
  auto classes = json_get<std::vector<std::string>>(found, "classes", "result");
  std::map<std::string, std::string> predicted;
  for (const Json& row : found.at("images"))
    predicted[row.value("image", "")] = row.value("class", "");
  const Json done = describe_result(project, result);
  if (!done.value("regions", Json()).empty() || !done.value("reading", Json()).empty() ||
      json_get_or(done, "tile", 0, "result") > 0)
    throw http::HttpError(409,
                          "a training would read these files otherwise; to review them, classify "
                          "them without regions, tiles and options of reading");
  const double pixel_size = json_get_or(done, "has_project_scale", false, "result")
                                ? 0
                                : json_get_or(done, "pixel_size", 0.0, "result");
  const bool has_own_sizes = json_get_or(done, "pixel_size", 0.0, "result") == 0 &&
                             json_get_or(done, "default_pixel_size", 0.0, "result") > 0;
  std::vector<std::string> named = ClassTable(project).named(kOwnImages);
  for (const auto& [image, name] :
       CorrectionTable(project, project.settings().with_own(kOwnImages)).classes())
    named.push_back(name);
  NamedRows table = read_reviews(project);
  for (const NamedRows::Row& row : table.rows) {
    if (!std::ranges::contains(classes, table.cell(row, "class")))
      classes.push_back(table.cell(row, "class"));
  }
  std::vector<std::string> added;
  for (const Json& review : reviews) {
    const auto image = json_get<std::string>(review, "image", "review");
    const fs::path file = file_of_review(project, place + image);
    if (predicted[image].empty() || !fs::is_regular_file(file))
      throw http::HttpError(400, "this result has no class for a whole file " + in_quotes(image));
    std::erase_if(table.rows,
                  [&](const auto& row) { return path_of_review(table, row) == place + image; });
    if (json_get<Json>(review, "class", "review").is_null()) continue;
    auto name = json_get<std::string>(review, "class", "review");
    if (json_get_or(review, "new", false, "review")) {
      name = checked_class(name);
      for (auto* names : {&classes, &named, &added}) names->push_back(name);
    }
    if (!std::ranges::contains(classes, name))
      throw http::HttpError(400, is_none_of(name, classes));
    if (project.settings().own == kOwnImages && !std::ranges::contains(named, name)) {
      throw http::HttpError(409, "your labels have no class " + in_quotes(name) +
                                     " now; train again and repeat this result, or add that class "
                                     "under Labels");
    }
    NamedRows::Row& row = table.add_row();
    // Without its own size in the table, a training would give the file the project's.
    const double size = has_own_sizes
                            ? ShownImage(field_of(file.parent_path(), file.filename(), {}), 0, {})
                                  .info()
                                  .micrometres_per_pixel
                            : pixel_size;
    if (size > 0) table.cell(row, "pixel_size") = Json(size).dump();
    table.cell(row, "place") = place;
    table.cell(row, "image") = image;
    table.cell(row, "class") = name;
    table.cell(row, "predicted") = predicted[image];
    table.cell(row, "content") = project.contents().of(file);
    if (project.is_shared()) table.cell(row, kAuthor) = person;
  }
  project.claim();
  for (const std::string& name : added) ClassTable(project).add(kOwnImages, name);
  table.write(project.work() / kReviewTable);
}

void rename_in_reviews(Project& project, const std::string& from, const std::string& to) {
  const auto lock = project.lock();
  NamedRows table = read_reviews(project);
  for (NamedRows::Row& row : table.rows) {
    if (table.cell(row, "class") == from) table.cell(row, "class") = to;
  }
  if (!table.rows.empty()) table.write(project.work() / kReviewTable);
}

bool has_reviews_of(Project& project, const std::string& class_name) {
  const auto lock = project.lock();
  const NamedRows table = read_reviews(project);
  return std::ranges::any_of(table.rows, [&](const auto& row) {
    return table.cell(row, "class") == class_name && has_its_file(project, table, row);
  });
}

std::string digest_of_reviews(Project& project) {
  const auto lock = project.lock();
  if (read_reviews(project).rows.empty()) return "";
  return xxh3_128_hex(read_file(project.work() / kReviewTable));
}

std::vector<std::string> notes_on_reviews(Project& project) {
  const auto lock = project.lock();
  NamedRows table = read_reviews(project);
  std::erase_if(table.rows, [&](const auto& row) { return has_its_file(project, table, row); });
  if (table.rows.empty()) return {};
  return {"not applied: " + count_of(table.rows.size(), "reviewed prediction") +
          " whose file is gone or has changed, such as " + table.cell(table.rows.front(), "image")};
}

void remove_reviews_without_file(Project& project) {
  const auto lock = project.lock();
  NamedRows table = read_reviews(project);
  const auto is_gone = [&](const auto& row) {
    return !fs::exists(fs::symlink_status(file_of_review(project, path_of_review(table, row))));
  };
  if (std::erase_if(table.rows, is_gone) > 0) table.write(project.work() / kReviewTable);
}

fs::path apply_reviews(Project& project, const Settings& settings, SourceScan& scan,
                       LabelHistory& history) {
  fs::path images = below(project.root(), settings.folder);
  const fs::path joined = project.work() / kJoinedImages;
  const NamedRows table = read_reviews(project);
  const GroupRule groups(settings.recipe().group);
  const bool has_splits = !scan.files.empty() && scan.files.front().split;
  std::map<fs::path, std::size_t> places;
  for (std::size_t i = 0; i < scan.files.size(); ++i) places[images / scan.files[i].name] = i;
  for (const NamedRows::Row& row : table.rows) {
    if (!has_its_file(project, table, row)) continue;
    const std::string path = path_of_review(table, row);
    const fs::path file = file_of_review(project, path);
    const bool is_new = !places.contains(file);
    LabelledFile& entry = is_new ? scan.files.emplace_back() : scan.files[places[file]];
    if (is_new) {
      if (images != joined) link_images(std::exchange(images, joined), joined, kReviewedImages);
      const std::string& image = table.cell(row, "image");
      entry = link_field(file.string().substr(0, file.string().size() - image.size() - 1), image,
                         settings, joined / kReviewedImages / table.cell(row, "place"));
      entry.name = std::string(kReviewedImages) + "/" + path;
      entry.group = group_of_review(groups, image, entry.name);
      if (const Json size = parse_if_json(table.cell(row, "pixel_size")); size.is_number())
        entry.micrometres_per_pixel = size;
      entry.others.resize(scan.other_columns.size());
      if (has_splits) entry.split = "train";
    } else if (!entry.class_name.empty() &&
               !std::ranges::contains(settings.ignored, entry.class_name)) {
      // Its label stays. If that was given on this page, the prediction was seen before.
      if (!settings.own.empty()) history[entry.name] = {entry.class_name, "", kReviewedPrediction};
      continue;
    }
    entry.class_name = table.cell(row, "class");
    history[entry.name] = {entry.class_name, "", kReviewedPrediction};
  }
  if (images == joined) std::ranges::stable_sort(scan.files, {}, &LabelledFile::name);
  return images;
}

}  // namespace frag::workbench
