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
  std::string before{}, after{};  // old and new name, classes or group; empty for other changes
};

// What an update changes, by kind of change. A source may be in several of the lists.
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
  bool remove = false;         // remove the sources that are no longer in the folder or table
  bool divide_groups = false;  // let the table of labels divide an existing group
  bool dry_run = false;        // writes nothing
  OnBadImage on_bad_image = OnBadImage::skip;
  std::filesystem::path groups{};     // a table of images that belong together, for all sources
  std::vector<std::string> admit{};   // withdrawn files, or their folders, that may come back
  double keep_days = kUsualKeepDays;  // how long the replaced version is kept
  // Makes the dataset what a new cut would make, in order, classes, groups and stated splits; only
  // splits that no label states are kept. Implies `remove`, also for files that cannot be read.
  bool as_cut = false;
  std::optional<SpecimenSearch> search{};  // how to search for specimens; only with `as_cut`
  // Adds images as a cut into an existing dataset does, perhaps from another folder. Files are
  // matched by name alone; Errc::usage if one has moved or holds another image.
  bool only_adds = false;
  bool is_literal = false;        // skip the check for new images in a folder named like "test"
  bool takes_companions = false;  // also add new files that look like thumbnails or masks
  // Called once the changes are known, before the dataset changes.
  std::function<void(const SourceChanges&)> show{};
};

struct UpdateResult {
  std::string before;  // the id of the dataset before the update
  // The new version; after a dry run, its counts with the old id. `cut.added` counts the sources
  // that were read, and `cut.known` the files that did not have to be read.
  CutResult cut;
  SourceChanges changes;
};

// Updates a dataset from its folder and labels. A source is recognised by its pixels first, then by
// its name, and always keeps its split. Atomic and resumable as cut(), with its errors.
// Errc::not_found if there is no dataset; Errc::bad_input if a group would lie in two splits;
// Errc::usage if no old source would remain, or if one must leave without `remove`.
UpdateResult update(const UpdateOptions& options);

}  // namespace frag
