// SPDX-License-Identifier: Apache-2.0
//
// Brings a dataset in line with its folder of images and its labels, as its next version.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "libfrag/dataset/versions.h"
#include "libfrag/ingest/cut/cut_options.h"

namespace frag {

struct SourceChange {
  std::string name;  // of the source; the original one if the dataset is anonymous
  std::string split;
  std::string before{}, after{};  // its name, classes or group; empty for other changes
};

// A source may be in several of the lists.
struct SourceChanges {
  std::vector<SourceChange> added, removed, moved, replaced, labelled, regrouped;
  // No longer in the folder or table, but still in the dataset, because removing was not asked for.
  std::vector<SourceChange> gone;
  std::uint64_t unchanged = 0;  // sources in none of the lists

  bool any_but_groups() const {
    return !added.empty() || !removed.empty() || !moved.empty() || !replaced.empty() ||
           !labelled.empty();
  }
  bool any() const { return any_but_groups() || !regrouped.empty(); }
};

struct UpdateOptions {
  std::filesystem::path images;
  std::filesystem::path dataset;
  bool remove = false;         // sources that are gone leave the dataset
  bool divide_groups = false;  // a table may divide groups; see revised_groups.h
  bool dry_run = false;        // writes nothing
  OnBadImage on_bad_image = OnBadImage::skip;
  std::filesystem::path groups{};     // as in CutOptions, but for all sources
  std::vector<std::string> admit{};   // withdrawn files, or their folders, that may come back
  double keep_days = kUsualKeepDays;  // of the replaced version
  // The dataset becomes what a cut would make, in order, classes, groups and stated splits; only
  // splits that nothing states stay. Implies `remove`, also for files that cannot be read.
  bool as_cut = false;
  std::optional<SpecimenSearch> search{};  // only then
  // For a cut into an existing dataset, whose folder of images may be another one. Files count by
  // their names alone, and Errc::usage names one that has moved or is another image now.
  bool only_adds = false;
  bool is_literal = false;        // as in ArrivalRequest
  bool takes_companions = false;  // new files that look like thumbnails or masks
  // Called once the changes are known, before the dataset changes.
  std::function<void(const SourceChanges&)> show{};
};

struct UpdateResult {
  std::string before;  // the id of the dataset before the update
  // After a dry run, it has the old id and the counts of the new version. `added` and `known` count
  // the sources that were read and the files that were not.
  CutResult cut;
  SourceChanges changes;
};

// A source is recognised by its pixels first, then by its name, and always keeps its split. Atomic
// and resumable as cut(), with its errors. Errc::not_found if there is no dataset; Errc::bad_input
// if a group would lie in two splits; Errc::usage if no source of the dataset would remain, or if
// one must leave without `remove`.
UpdateResult update(const UpdateOptions& options);

}  // namespace frag
