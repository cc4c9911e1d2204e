// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/withdrawals.h"

#include <algorithm>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_cache.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/json.h"
#include "libfrag/base/output_file.h"
#include "libfrag/base/presence.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/features/encoder_folder.h"
#include "libfrag/dataset/features/withdrawn_features.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/user_record.h"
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

struct RowsOfResult {
  std::size_t withdrawn = 0;
  bool has_unmarked = false;
};

// The rows of those images give way to their number, which a study tells.
RowsOfResult remove_rows_of_result(const fs::path& record, const Marks& marks, bool dry_run) {
  const std::string what = record;
  Json json = fs::exists(record) ? parse_json(read_file(record), what) : Json();
  if (!json.contains("images")) return {};  // it is unfinished
  RowsOfResult found;
  Json rows = Json::array();
  auto warnings = json_get<std::vector<std::string>>(json, "warnings", what);
  for (const Json& row : json["images"]) {
    found.has_unmarked = found.has_unmarked || (row.contains("key") && !row.contains("marks"));
    if (!has_any_of(json_get_or<std::string>(row, "marks", "", what), marks)) {
      rows.push_back(row);
      continue;
    }
    ++found.withdrawn;
    const auto name = json_get<std::string>(row, "image", what);
    std::erase_if(warnings, [&](const std::string& one) { return one.starts_with(name + ": "); });
    for (std::string& one : warnings) {
      if (one.starts_with(name + " and ")) one.replace(0, name.size(), "a withdrawn image");
    }
  }
  if (found.withdrawn == 0 || dry_run) return found;
  const auto before = json_get_or<std::size_t>(json, "withdrawn", 0, what);
  json.update({{"images", rows}, {"warnings", warnings}, {"withdrawn", before + found.withdrawn}});
  write_file_atomic(record, json_text(json) + "\n");
  return found;
}

void tell_loss_in_study(const fs::path& record) {
  Json json = parse_json(read_file(record), record.string());
  Json& warnings = json["warnings"];
  if (!std::ranges::contains(warnings, Json(kLossOfStudy))) warnings.push_back(kLossOfStudy);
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
    places.push_back({PlaceKind::features, default_features_folder()});
    for (const KindOfPlace& kind : kKindsOfPlaces) {
      if (is_reader_ && kind.reach != Reach::cache) continue;
      if (kind.kind == PlaceKind::dataset && !clearing_.dataset.empty())
        places.push_back({kind.kind, clearing_.dataset});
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
    if (!gone_.empty()) {
      done_.notes.push_back(
          "these places are no longer there: " + one_line(join(gone_, ", "), 400) +
          "; if you have moved one, clear it yourself, or give it with --place");
    }
    return std::move(done_);
  }

 private:
  // What has failed is not told as deleted.
  template <class Work>
  void attempt(const std::string& what, const Work& work) {
    const std::size_t notes = done_.notes.size();
    try {
      return work();
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      fail(what, error.what());
    } catch (const fs::filesystem_error& error) {
      fail(what, error.path1().string() + ": " + error.code().message());
    }
    done_.notes.resize(notes);
  }

  void fail(const std::string& what, const std::string& why) {
    done_.problems.push_back("withdrawn images may remain in " + what + ": " + why);
  }

  void visit(const ImagePlace& place) {
    const fs::path& path = place.path;
    const Reach reach = about(place.kind).reach;
    if (place.is_away() && reach != Reach::named) {
      if (is_reader_) return;
      return fail(path, "it is away with " + place.mount_point.string() +
                            "; if that is for good, delete " +
                            record_of_place(place.kind, path).string());
    }
    if (!place.is_away() && !fs::exists(path) && !fs::exists(path.string() + kUnfinished)) {
      if (reach == Reach::cleared) gone_.push_back(path);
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
        return look_at_dataset(place);
      case PlaceKind::model:
      case PlaceKind::exports:
      case PlaceKind::pictures:
        if (!clean_versions_.contains(place.version)) done_.named.push_back(place);
    }
  }

  bool is_own(const fs::path& dataset) const {
    std::error_code absent;
    return fs::equivalent(dataset, clearing_.dataset, absent);
  }

  // A dataset without a table may hold any image, and a stripped one other pixels of the same
  // files.
  bool holds_them(const fs::path& dataset) const {
    return may_hold_withdrawn(dataset, marks_) ||
           (!is_own(dataset) && !clearing_.dataset.empty() &&
            have_same_origin(dataset, clearing_.dataset) &&
            json_get_or(parse_json(read_file(dataset / kDatasetFile), kDatasetFile), "stripped",
                        false, kDatasetFile));
  }

  void look_at_dataset(const ImagePlace& place) {
    const fs::path& path = place.path;
    const bool holds = holds_them(path);
    const bool held = std::ranges::any_of(kept_version_folders(path), [&](const fs::path& one) {
      return may_hold_withdrawn(one, marks_);
    });
    if ((holds || held) && !is_own(path) && !of_sites_.contains(path)) done_.named.push_back(place);
    if (holds) return;
    const std::string dataset_json = read_file(path / kDatasetFile);
    const History history = history_of(dataset_json);
    clean_versions_.insert(sha256_hex(dataset_json));
    if (!held && history.withdrawn.empty())
      clean_versions_.insert(history.ancestors.begin(), history.ancestors.end());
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
    const bool is_study = place.kind == PlaceKind::study,
               is_result = place.kind == PlaceKind::result;
    ShownImages shown(place.kind, path);
    const ShownImages::Found found = shown.find(marks_);
    const RowsOfResult rows =
        is_result ? remove_rows_of_result(path / kRecordOfResult, marks_, clearing_.dry_run)
                  : RowsOfResult();
    const bool has_no_list = (is_study || is_result) && !fs::exists(path / kShownImages) &&
                             fs::exists(path / (is_study ? kPageOfStudy : kMapsOfResult));
    if (has_no_list || rows.has_unmarked || !found.unknown.empty())
      fail(path,
           "it does not say whose images it has, like every folder of 0.6.0; delete it, or make it "
           "again without them");
    for (const std::string& file : found.changed)
      fail(path / file,
           "it has changed since it was written for one of them; look at it yourself, and delete "
           "it, or rename it if it does not show them");
    std::size_t files = 0, earlier = 0;
    for (const std::string& file : found.withdrawn) {
      if (fs::exists(path / file)) ++(file.starts_with(kEarlierOutputs) ? earlier : files);
    }
    const auto is_current = [](const auto& file) {
      return !file.starts_with(kEarlierOutputs) && !file.ends_with(kUnfinished);
    };
    const bool loses = rows.withdrawn > 0 || std::ranges::any_of(found.withdrawn, is_current);
    if (loses) {
      announce(is_study ? "the report, the figure and the page of points of the study " +
                              path.string() + "; run it again"
               : is_result ? "their measurements and pictures in " + path.string()
                           : "their maps and outlines in " + path.string() + " (" +
                                 count_of(files, "file") + ")");
    }
    if (earlier > 0) announce(count_of(earlier, "earlier output") + " of them in " + path.string());
    if (clearing_.dry_run) return;
    if (is_study && loses) tell_loss_in_study(path / kRecordOfStudy);
    shown.erase(marks_);
    if (is_study && loses && !fs::exists(path / kPageOfStudy)) {
      write_file_atomic(
          path / kPageOfStudy,
          std::string("<!doctype html>\n<title>Outdated study</title>\n<p>Warning: ") +
              kLossOfStudy + ".</p>\n");
    }
  }

  // The site cuts its images again for the next job. Without its recipe, it has cut none.
  void clear_site(const fs::path& folder) {
    if (!fs::exists(folder / kRecipeOfSite)) return;
    const fs::path dataset = *of_sites_.insert(folder / kDatasetInFolder).first;
    if (!fs::exists(dataset) || is_own(dataset) || !holds_them(dataset) ||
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
  std::set<fs::path> of_sites_;           // datasets, which a dry run must not name as remaining
  std::set<std::string> clean_versions_;  // ids; the kinds that need them come after the datasets
  std::vector<std::string> gone_;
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

std::vector<ImagePlace> places_at(const fs::path& folder) {
  std::vector<ImagePlace> places;
  if (fs::exists(folder / kRecordOfResult)) places.push_back({PlaceKind::result, folder});
  if (fs::exists(folder / kRecordOfStudy)) places.push_back({PlaceKind::study, folder});
  if (fs::exists(folder / kRecipeOfSite)) places.push_back({PlaceKind::site, folder});
  if (!EncoderFolder::all_in(folder).empty()) places.push_back({PlaceKind::features, folder});
  if (!KeptResults(folder).files().empty())
    places.push_back({PlaceKind::parts, (folder / "").parent_path()});
  if (places.empty()) {
    throw Error(Errc::usage,
                "nothing was withdrawn, because " + folder.string() +
                    (fs::exists(folder)
                         ? " is no result, study, stopped prediction, site or folder of features; "
                           "leave it out, and delete the images there yourself"
                         : " does not exist; check its name"));
  }
  for (const fs::path& earlier : earlier_outputs_of(fs::canonical(folder))) {
    if (fs::exists(earlier / kRecordOfResult)) places.push_back({PlaceKind::result, earlier});
  }
  for (const fs::path& inner : entries_of(folder)) {
    if (inner.extension() == ".partial") places.push_back({PlaceKind::parts, inner});
  }
  return places;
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
            "frag job remove --job " +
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
