// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/withdrawals.h"

#include <algorithm>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_cache.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/json.h"
#include "libfrag/base/presence.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/features/encoder_folder.h"
#include "libfrag/dataset/features/withdrawn_features.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/versions.h"
#include "libfrag/dataset/withdrawn.h"
#include "libfrag/fetch/kept_results.h"
#include "libfrag/fetch/private_folder.h"
#include "libfrag/fetch/shown_images.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

// The folders of fragtrain, as docs/reference/ describes them.
constexpr const char *kRecordOfResult = "result.json", *kMapsOfResult = "measured";
constexpr const char *kRecordOfStudy = "study.json", *kPageOfStudy = "report.html";
constexpr const char *kDatasetInFolder = "dataset.frag", *kRecipeOfSite = "job-recipe.toml";

constexpr const char* kLossOfStudy =
    "this study has lost images through a withdrawal, and with them its report, its figure and its "
    "page of points. Its tables still count them; run fragtrain study again";

// The rows of those images give way to their number, which a study tells. Returns whether there
// are any.
bool remove_rows_of_result(const fs::path& record, const Marks& marks, bool dry_run) {
  Json json = parse_json(read_file(record), record.string());
  if (!json.contains("images")) return false;  // it is unfinished
  Json rows = Json::array();
  auto warnings = json_get<std::vector<std::string>>(json, "warnings", record.string());
  for (const Json& row : json["images"]) {
    if (has_any_of(json_get_or<std::string>(row, "marks", "", record.string()), marks)) {
      const auto name = json_get<std::string>(row, "image", record.string());
      std::erase_if(warnings, [&](const auto& one) { return one.find(name) != std::string::npos; });
    } else {
      rows.push_back(row);
    }
  }
  const std::size_t lost = json["images"].size() - rows.size();
  if (lost == 0 || dry_run) return lost > 0;
  json.update(
      {{"images", rows},
       {"warnings", warnings},
       {"withdrawn", json_get_or<std::size_t>(json, "withdrawn", 0, record.string()) + lost}});
  write_file_atomic(record, json_text(json) + "\n");
  return true;
}

void tell_loss_in_study(const fs::path& record) {
  Json json = parse_json(read_file(record), record.string());
  Json& warnings = json["warnings"];
  if (std::ranges::count(warnings, Json(kLossOfStudy)) == 0) warnings.push_back(kLossOfStudy);
  write_file_atomic(record, json_text(json) + "\n");
}

class Sweeper {
 public:
  // A reader of mirrors clears only the caches, and does so often.
  Sweeper(const Clearing& clearing, bool is_reader)
      : clearing_(clearing), marks_(clearing.marks), is_reader_(is_reader) {}

  Cleared run() {
    if (!is_reader_ && !clearing_.dry_run)
      attempt("the private folders", [] { remove_abandoned_folders(Removal::certain); });
    std::vector<ImagePlace> places = clearing_.given;
    places.push_back({PlaceKind::sources, usual_cache_folder()});
    places.push_back({PlaceKind::features, usual_features_folder()});
    for (const KindOfPlace& kind : kKindsOfPlaces) {
      if (is_reader_ && kind.reach != Reach::cache) continue;
      attempt(std::string("your ") + kind.words,
              [&] { std::ranges::move(recorded_places(kind.kind), std::back_inserter(places)); });
    }
    std::set<std::pair<PlaceKind, fs::path>> seen;
    for (const ImagePlace& place : places) {
      std::error_code unknown;
      const fs::path real = fs::canonical(place.path, unknown);
      if (unknown || seen.emplace(place.kind, real).second)
        attempt(place.path.string(), [&] { visit(place); });
    }
    return std::move(done_);
  }

 private:
  template <class Work>
  void attempt(const std::string& what, const Work& work) {
    try {
      work();
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      done_.problems.push_back("withdrawn images may remain in " + what + ": " + error.what());
    } catch (const fs::filesystem_error& error) {
      done_.problems.push_back("withdrawn images may remain in " + what + ": " +
                               error.path1().string() + ": " + error.code().message());
    }
  }

  void visit(const ImagePlace& place) {
    const bool is_named = about(place.kind).reach == Reach::named;
    if (place.is_away()) {
      if (is_named && is_of_versions(place)) done_.named.push_back(place);
      if (is_named || is_reader_) return;
      throw Error(Errc::io, "it is away with " + place.mount_point.string() +
                                "; if that is for good, delete " +
                                record_of_place(place.kind, place.path).string());
    }
    const fs::path& path = place.path;
    if (!fs::exists(path) && !(is_named && fs::exists(path.string() + kUnfinished))) {
      if (!is_reader_ && !clearing_.dry_run) forget_place(place.kind, path);
      return;
    }
    switch (place.kind) {
      case PlaceKind::sources:
        if (!clearing_.dry_run) forget_withdrawn_sources(marks_, FileCache(path, kUsualCacheBytes));
        return;
      case PlaceKind::features:
        return clear_features(path);
      case PlaceKind::parts:
        return clear_parts(KeptResults(path));
      case PlaceKind::maps:
      case PlaceKind::result:
      case PlaceKind::study:
        return clear_listed(place);
      case PlaceKind::site:
        return clear_site(path);
      case PlaceKind::dataset:
        if (!of_sites_.contains(path) && holds_them(path)) done_.named.push_back(place);
        return;
      case PlaceKind::model:
      case PlaceKind::exports:
      case PlaceKind::pictures:
        if (is_of_versions(place) ||
            (fs::exists(path / kDatasetInFolder) && holds_them(path / kDatasetInFolder)))
          done_.named.push_back(place);
    }
  }

  bool is_of_versions(const ImagePlace& place) const {
    return place.version.empty() || std::ranges::count(clearing_.versions, place.version) > 0;
  }

  // An unfinished dataset has no table, so it may hold any image.
  bool holds_them(const fs::path& dataset) const {
    std::error_code absent;
    if (fs::equivalent(dataset, clearing_.dataset, absent)) return false;
    std::vector<fs::path> versions = kept_version_folders(dataset);
    versions.push_back(dataset);
    return std::ranges::any_of(
        versions, [&](const fs::path& one) { return may_hold_withdrawn(one, marks_); });
  }

  // Returns false in a dry run.
  bool announce(const std::string& what) {
    done_.notes.push_back((clearing_.dry_run ? "it would delete " : "deleted ") + what);
    return !clearing_.dry_run;
  }

  void clear_features(const fs::path& root) {
    if (is_reader_) return heed_in_feature_cache(marks_, root);
    if (clearing_.dry_run) return;
    const DeletedFeatures deleted = delete_withdrawn_features(root, marks_);
    done_.feature_files += deleted.withdrawn + (deleted.kept_unmarked ? 0 : deleted.unmarked);
    if (deleted.unmarked == 0) return;
    done_.notes.push_back("features of 0.3.0, and damaged ones, do not name their image: " +
                          root.string() + (deleted.kept_unmarked ? " still has " : " has lost ") +
                          count_of(deleted.unmarked, "such file") +
                          (deleted.kept_unmarked ? "; to be sure, delete that folder"
                                                 : ", which will be computed again"));
  }

  void clear_parts(const KeptResults& kept) {
    const bool has_ended = kept.files().empty();  // its copies may show any image
    if (!has_ended) {
      const std::vector<fs::path> files = kept.files_of(marks_);
      if (files.empty() || !announce("what " + kept.folder().string() + " had kept of them"))
        return;
      fs::remove(kept.table());
      for (const fs::path& file : files) fs::remove(file);
    }
    if (clearing_.dry_run) return;
    for (const auto& [copy, reason] : delete_known_copies(kept.original_of_copies(), done_.notes))
      done_.problems.push_back(describe(copy) +
                               ", of a prediction that was stopped, remains: " + reason);
  }

  // The list changes last, so that an interrupted command can be repeated.
  void clear_listed(const ImagePlace& place) {
    const fs::path& path = place.path;
    const bool is_study = place.kind == PlaceKind::study;
    ShownImages shown(place.kind, path);
    const ShownImages::Found found = shown.find(marks_);
    const bool has_rows = place.kind == PlaceKind::result && fs::exists(path / kRecordOfResult) &&
                          remove_rows_of_result(path / kRecordOfResult, marks_, clearing_.dry_run);
    if (has_rows || !found.withdrawn.empty()) {
      const std::string what = place.kind == PlaceKind::maps
                                   ? count_of(found.withdrawn.size(), "file") + " of them in "
                               : is_study ? "the report and the pictures of the study "
                                          : "their measurements and pictures in ";
      if (!announce(what + path.string() + (is_study ? "; run it again" : ""))) return;
      if (is_study) tell_loss_in_study(path / kRecordOfStudy);
    }
    if (!clearing_.dry_run) shown.erase(marks_);
    if (is_study && !found.withdrawn.empty() && !fs::exists(path / kPageOfStudy)) {
      write_file_atomic(
          path / kPageOfStudy,
          std::string("<!doctype html>\n<title>Outdated study</title>\n<p>Warning: ") +
              kLossOfStudy + ".</p>\n");
    }
    const bool has_no_list = place.kind != PlaceKind::maps && !fs::exists(path / kShownImages) &&
                             fs::exists(path / (is_study ? "figure.png" : kMapsOfResult));
    if (has_no_list || !found.unknown.empty())
      throw Error(Errc::bad_input,
                  "it does not say whose images it shows, as no folder of 0.6.0 does; delete it, "
                  "or write it again without the withdrawn images");
  }

  // The site cuts its images again for the next job. Without its recipe, it has cut none.
  void clear_site(const fs::path& folder) {
    if (!fs::exists(folder / kRecipeOfSite)) return;
    const fs::path dataset = *of_sites_.insert(folder / kDatasetInFolder).first;
    if (!fs::exists(dataset) || !holds_them(dataset) ||
        !announce("the dataset of the site " + folder.string() +
                  ", which declines the rest of its job"))
      return;
    for (const fs::path& entry : entries_of(folder)) {
      if (entry.filename().string().starts_with(dataset.filename().string() + "."))
        remove_tree(entry);
    }
    remove_tree(dataset);
  }

  const Clearing& clearing_;
  const Marks& marks_;
  const bool is_reader_;
  std::set<fs::path> of_sites_;  // datasets, which a dry run must not name as remaining
  Cleared done_;
};

}  // namespace

void forget_withdrawn_sources(const Marks& marks, const FileCache& cache) {
  if (marks.empty()) return;
  cache.drop_withdrawn([&](const auto& sha256) { return marks.contains(withdrawal_mark(sha256)); });
}

void forget_in_caches(const Marks& marks) {
  if (marks.empty()) return;
  const Clearing clearing{marks};
  const Cleared done = Sweeper(clearing, true).run();
  std::ranges::for_each(done.notes, tell_status);
  for (const std::string& problem : done.problems) tell_warning(problem);
}

ImagePlace place_at(const fs::path& folder) {
  if (fs::exists(folder / kRecordOfResult)) return {PlaceKind::result, folder};
  if (fs::exists(folder / kRecordOfStudy)) return {PlaceKind::study, folder};
  if (fs::exists(folder / kRecipeOfSite)) return {PlaceKind::site, folder};
  if (!KeptResults(folder).files().empty()) return {PlaceKind::parts, (folder / "").parent_path()};
  if (!EncoderFolder::all_in(folder).empty()) return {PlaceKind::features, folder};
  throw Error(Errc::usage, folder.string() +
                               " is no result, study, stopped prediction, site or folder of "
                               "features; delete the images there yourself");
}

Cleared clear_places(const Clearing& clearing) {
  return Sweeper(clearing, false).run();
}

std::vector<RemainingCopy> delete_known_copies(const std::filesystem::path& dataset,
                                               std::vector<std::string>& notes) {
  std::vector<RemainingCopy> remaining;
  for (const KnownCopy& copy : known_copies(dataset)) {
    try {
      const bool is_there = copy.folder.empty() || fs::exists(copy.folder);
      const std::vector<std::int64_t> jobs = delete_copy(copy);
      forget_copy(dataset, copy);
      notes.push_back(is_there ? "deleted " + describe(copy)
                               : describe(copy) +
                                     " is no longer there; if you have moved it, delete it");
      for (const std::int64_t job : jobs) {
        notes.push_back(
            "the grid keeps weights that have learned from that copy; to delete them: "
            "fragtrain job remove --job " +
            std::to_string(job) + " --invitation " + shell_word(copy.invitation.string()));
      }
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      remaining.push_back({copy, error.what()});
    }
  }
  return remaining;
}

}  // namespace frag
