// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/labels/reviews.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/text.h"
#include "libfrag/http/message.h"
#include "libfrag/ingest/read/group_rule.h"
#include "server/workbench/files/uploads.h"
#include "server/workbench/labels/corrections.h"
#include "server/workbench/project/class_table.h"
#include "server/workbench/project/fields.h"
#include "server/workbench/project/listing.h"
#include "server/workbench/project/models.h"
#include "server/workbench/project/surveyed.h"
#include "server/workbench/tasks/result_folders.h"
#include "server/workbench/viewing/shown_image.h"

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

// Those under which whole images have their labels, also while a person paints.
Settings settings_of_labels(Project& project) {
  Settings settings = project.settings();
  if (settings.own != kOwnPixels) return settings;
  settings.own = kOwnImages;
  return CorrectionTable(project, settings).classes().empty() ? settings.without_own() : settings;
}

// The classes that a training takes from the project's images, by their names below the root.
Corrections labels_of_project(Project& project) {
  const Settings settings = settings_of_labels(project);
  if (settings.recipe().labels.within_sources()) return {};
  const fs::path images = below(project.root(), settings.folder);
  Corrections labels;
  bool is_listed = true;
  try {
    for (const LabelledFile& entry : Surveyed(images, settings).settings.scan(images).files)
      labels[below_root(settings.folder, entry_name(entry))] = entry.class_name;
  } catch (const Error&) {
    is_listed = false;  // the page asks where the classes are; a person's own still hold
  }
  CorrectionTable table(project, settings);
  table.follow();
  for (const auto& [image, name] : table.classes()) {
    if (!is_listed || labels.contains(image)) labels[image] = name;
  }
  std::erase_if(labels, [&](const auto& one) {
    return one.second.empty() || std::ranges::contains(settings.ignored, one.second);
  });
  return labels;
}

// Finds the one label or review that holds for a file. Files are named as by path_of_review().
class GivenClasses {
 public:
  explicit GivenClasses(Project& project)
      : reviews(read_reviews(project)),
        labels(labels_of_project(project)),
        finds_copies(project.settings().recipe().channel_files.empty()),
        project_(project) {
    for (const NamedRows::Row& row : reviews.rows) {
      by_path_[path_of_review(reviews, row)] = &row;
      by_content_[reviews.cell(row, "content")] = &row;
      names_.insert(fs::path(reviews.cell(row, "image")).filename());
    }
  }

  // Its key in `labels`; empty if it has none.
  std::string label_of(const std::string& path) {
    if (path.starts_with(kOfRoot)) {
      std::string name = path.substr(std::string_view(kOfRoot).size());
      return labels.contains(name) ? name : "";
    }
    if (!finds_copies) return "";
    std::error_code absent;
    if (unread_labels_.empty()) {
      for (const std::string& name : labels | std::views::keys)
        unread_labels_[fs::file_size(project_.root() / name, absent)].push_back(name);
    }
    const fs::path file = file_of_review(project_, path);
    for (const std::string& name : std::exchange(unread_labels_[fs::file_size(file, absent)], {}))
      label_by_content_.emplace(project_.contents().of(project_.root() / name), name);
    label_by_content_.erase("");
    return label_by_content_.empty() ? "" : label_by_content_[project_.contents().of(file)];
  }

  // Null if it has none.
  const NamedRows::Row* review_of(const std::string& path) {
    const NamedRows::Row* own = by_path_[path];
    const bool is_replaced = own != nullptr && fs::exists(file_of_review(project_, path)) &&
                             !has_its_file(project_, reviews, *own);
    if (own != nullptr && !is_replaced)
      return finds_copies ? by_content_[reviews.cell(*own, "content")] : own;
    // The project may have very many images, so only those with a dropped namesake are read.
    const bool may_be_copy =
        !path.starts_with(kOfRoot) || names_.contains(fs::path(path).filename());
    if (!finds_copies || reviews.rows.empty() || !may_be_copy) return nullptr;
    return by_content_[project_.contents().of(file_of_review(project_, path))];
  }

  const NamedRows reviews;
  const Corrections labels;
  // Not among channel files: the first ones of two fields are equal if that channel is black.
  const bool finds_copies;

 private:
  Project& project_;
  std::map<std::string, const NamedRows::Row*> by_path_, by_content_;  // the last of several
  std::map<std::uintmax_t, std::vector<std::string>> unread_labels_;   // by the size of the file
  std::map<std::string, std::string> label_by_content_;
  std::set<fs::path> names_;  // of the reviewed files
};

// That which a training must give to a reviewed file of the result; 0: the project's.
double pixel_size_of_review(const Json& result, const fs::path& file) {
  const double typed = json_get_or(result, "pixel_size", 0.0, "result");
  if (typed == 0 && json_get_or(result, "default_pixel_size", 0.0, "result") > 0)
    return ShownImage(field_of(file.parent_path(), file.filename(), {}), 0, {})
        .info()
        .micrometres_per_pixel;
  return json_get_or(result, "has_project_scale", false, "result") ? 0 : typed;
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

bool can_review(const Project& project, int result) {
  const Json done = describe_result(project, result);
  if (!done.value("regions", Json()).empty() || !done.value("reading", Json()).empty() ||
      json_get_or(done, "tile", 0, "result") > 0)
    return false;
  // A result of 0.5.0 or before has no such record, so its model must tell.
  for (const fs::path& record : {result_folder(project, result) / kKeptForStudies / "result.json",
                                 fs::path(kModels) / done.at("model").dump() / kMade}) {
    if (fs::exists(project.work() / record))
      return read_json(project.work() / record).value("unit", Json("image")) == "image";
  }
  return read_json(project.work() / result_folder(project, result) / "classes.json")
      .contains(Json::json_pointer("/images/0/class"));
}

Json list_reviews(Project& project, int result) {
  const auto lock = project.lock();
  Json all = Json::object();
  if (!can_review(project, result)) return all;
  const std::string place = place_of_result(project, result);
  const Json found = read_json(project.work() / result_folder(project, result) / "classes.json");
  GivenClasses given(project);
  auto authors = CorrectionTable(project, settings_of_labels(project)).authors();
  for (const Json& row : found.at("images")) {
    const std::string image = row.value("image", "");
    if (const std::string label = given.label_of(place + image); !label.empty()) {
      all[image] = {{"class", given.labels.at(label)}, {"by", authors[label]}, {"is_label", true}};
    } else if (const NamedRows::Row* review = given.review_of(place + image)) {
      all[image] = {{"class", given.reviews.cell(*review, "class")},
                    {"by", project.is_shared() ? given.reviews.cell(*review, kAuthor) : ""}};
    }
  }
  return all;
}

void review_predictions(Project& project, int result, const Json& reviews,
                        const std::string& person) {
  const auto lock = project.lock();
  if (!can_review(project, result))
    throw http::HttpError(
        409,
        "these images were classified with settings that a training does not use; to review them, "
        "classify them again without regions, tiles or changed channels and contrast");
  const std::string place = place_of_result(project, result);
  const Json done = describe_result(project, result);
  const Json found = read_json(project.work() / result_folder(project, result) / "classes.json");
  std::map<std::string, std::string> predicted;
  for (const Json& row : found.at("images"))
    predicted[row.value("image", "")] = row.value("class", "");
  GivenClasses given(project);
  NamedRows table = given.reviews;
  const Settings settings = settings_of_labels(project);
  std::vector<std::string> named = ClassTable(project).named(kOwnImages), added;
  named.append_range(given.labels | std::views::values);
  auto classes = json_get<std::set<std::string>>(found, "classes", "result");
  classes.insert_range(named);
  for (const NamedRows::Row& row : table.rows) classes.insert(table.cell(row, "class"));
  std::vector<CorrectionTable::Change> corrections;
  for (const Json& review : reviews) {
    const auto image = json_get<std::string>(review, "image", "review");
    const fs::path file = file_of_review(project, place + image);
    if (predicted[image].empty() || !fs::is_regular_file(file))
      throw http::HttpError(400, "this result has no class for a whole file " + in_quotes(image));
    const std::string content = project.contents().of(file);
    std::erase_if(table.rows, [&](const auto& row) {
      return path_of_review(table, row) == place + image ||
             (given.finds_copies && table.cell(row, "content") == content);
    });
    if (json_get<Json>(review, "class", "review").is_null()) continue;
    auto name = json_get<std::string>(review, "class", "review");
    if (json_get_or(review, "new", false, "review")) {
      name = checked_class(name);
      classes.insert(name);
      for (auto* names : {&named, &added}) names->push_back(name);
    }
    if (!classes.contains(name))
      throw http::HttpError(400, is_none_of(name, {classes.begin(), classes.end()}));
    if (settings.own == kOwnImages && !std::ranges::contains(named, name)) {
      throw http::HttpError(409, "your labels have no class " + in_quotes(name) +
                                     " now; train again and repeat this result, or add that class "
                                     "under Labels");
    }
    if (const std::string label = given.label_of(place + image); !label.empty()) {
      if (name != given.labels.at(label)) corrections.push_back({label, name});
      continue;
    }
    NamedRows::Row& row = table.add_row();
    if (const double size = pixel_size_of_review(done, file); size > 0)
      table.cell(row, "pixel_size") = Json(size).dump();
    table.cell(row, "place") = place;
    table.cell(row, "image") = image;
    table.cell(row, "class") = name;
    table.cell(row, "predicted") = predicted[image];
    table.cell(row, "content") = content;
    if (project.is_shared()) table.cell(row, kAuthor) = person;
  }
  project.claim();
  for (const std::string& name : added) ClassTable(project).add(kOwnImages, name);
  if (!corrections.empty()) CorrectionTable(project, settings).change(corrections, person);
  if (table.rows != given.reviews.rows) table.write(project.work() / kReviewTable);
}

Json list_all_reviews(Project& project) {
  const auto lock = project.lock();
  const NamedRows table = read_reviews(project);
  Json all = Json::array();
  for (const NamedRows::Row& row : table.rows) {
    const std::string path = path_of_review(table, row);
    Json& one = all.emplace_back(Json{{"path", path}, {"class", table.cell(row, "class")}});
    if (path.starts_with(kOfRoot)) {
      one.update({{"folder", "."}, {"file", path.substr(path.find('/') + 1)}});
    } else {
      const fs::path upload = fs::path(table.cell(row, "place")).parent_path().filename();
      one.update({{"upload", upload.string()}, {"file", table.cell(row, "image")}});
    }
  }
  return all;
}

void remove_review(Project& project, const std::string& path) {
  const auto lock = project.lock();
  NamedRows table = read_reviews(project);
  project.claim();
  if (std::erase_if(table.rows,
                    [&](const auto& row) { return path_of_review(table, row) == path; }) > 0)
    table.write(project.work() / kReviewTable);
}

void remove_reviews_of(Project& project, const std::vector<std::string>& images) {
  const auto lock = project.lock();
  const Settings settings = project.settings();
  NamedRows table = read_reviews(project);
  if (table.rows.empty()) return;
  std::set<std::string> paths, contents;
  for (const std::string& image : images) {
    paths.insert(kOfRoot + image);
    if (settings.recipe().channel_files.empty())
      contents.insert(project.contents().of(project.root() / image));
  }
  const auto is_meant = [&](const auto& row) {
    const std::string path = path_of_review(table, row);
    return paths.contains(path) ||
           (!path.starts_with(kOfRoot) && contents.contains(table.cell(row, "content")));
  };
  if (std::erase_if(table.rows, is_meant) > 0) table.write(project.work() / kReviewTable);
}

bool has_reviews_in_upload(Project& project, int upload) {
  return std::ranges::any_of(list_all_reviews(project), [&](const Json& one) {
    return one.value("upload", "") == std::to_string(upload);
  });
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
  GivenClasses given(project);
  const NamedRows& table = given.reviews;
  const GroupRule groups(settings.recipe().group);
  const bool has_splits = !scan.files.empty() && scan.files.front().split;
  std::map<fs::path, std::size_t> places;
  for (std::size_t i = 0; i < scan.files.size(); ++i) places[images / scan.files[i].name] = i;
  for (const NamedRows::Row& row : table.rows) {
    if (!has_its_file(project, table, row)) continue;
    const std::string path = path_of_review(table, row);
    const fs::path file = file_of_review(project, path);
    const bool is_new = !places.contains(file);
    if (given.review_of(path) != &row || (is_new && !given.label_of(path).empty())) continue;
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
    } else if (!entry.class_name.empty() && entry.class_name != kLeftOutByUser &&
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
