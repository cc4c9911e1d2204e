// SPDX-License-Identifier: Apache-2.0
//
// Searches a folder for masks, annotations and tables that may give its images their classes. All
// searches take the sorted names of the folder's images. Thread-safe.
#pragma once

#include <cmath>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libfrag/ingest/survey/pairings.h"
#include "libfrag/ingest/survey/proposal.h"

namespace frag {

struct LabelSource {
  enum Kind { masks, outlines, table };

  Kind kind = masks;
  std::string labels;  // as --labels takes it
  // Each image with its file of labels, or with its class if the source is a table. Sorted.
  std::vector<LabelledPair> pairs;
  std::vector<Proposal> needs{};  // further recipe keys that are needed to read it correctly
  int doubts = 0;                 // the number of signs that it is not what the user means
  bool is_sure = true;            // it can be used without asking the user
  bool names_classes = true;      // the title of the table's column means a class, not a property
  bool states_splits = false;
  bool joins_images = false;        // the table puts several images into one group
  std::string problem{};            // why its files cannot be used; empty if they can
  std::set<std::string> classes{};  // for annotations: the classes in the files that were read
  bool has_lone_class = false;      // the table gives some class to only one image
  bool is_constant = false;         // all its masks are alike

  double weight() const { return static_cast<double>(pairs.size()) / std::pow(4.0, doubts); }
};

std::string evidence_of_source(const LabelSource& source);
// Proposes an `expression` for the splits if all images of `source` lie in folders of splits, and
// there are at least two splits.
std::optional<Proposal> splits_of_source(const LabelSource& source);

// Finds the sets of masks among `images` and the further files `more`. With `trusts_names`, a file
// that is named like a mask counts as one, whatever it shows.
std::vector<LabelSource> find_masks(const std::filesystem::path& folder,
                                    const std::vector<std::string>& images,
                                    const std::vector<std::string>& more = {},
                                    bool trusts_names = false);
// Replaces sets of masks that each show one class by their union. If the sets may be alternatives,
// it adds the union as one more source, and also one in which a set is the valid region of another.
void join_class_masks(const std::filesystem::path& folder, std::vector<LabelSource>& sources);
// The class names in a pattern "a|b" of one mask per class: the words in which its parts differ.
std::vector<std::string> classes_in_patterns(const std::string& joined);

// Returns those `images` that are masks of a source with `is_sure`, sorted.
std::vector<std::string> masks_among(const std::vector<std::string>& images,
                                     const std::vector<LabelSource>& sources);

// Finds the sets of annotations of `images` among `files`, all files of the folder. Unusable ones
// give a source with a problem. With `of_objects`, annotations need no class.
std::vector<LabelSource> find_outlines(const std::filesystem::path& folder,
                                       const std::vector<std::string>& images,
                                       const std::vector<std::string>& files,
                                       bool of_objects = false);

// Finds the tables in `files` that give `images` classes. `columns` is the user's --columns, or "".
std::vector<LabelSource> find_tables(const std::filesystem::path& folder,
                                     const std::vector<std::string>& images,
                                     const std::vector<std::string>& files,
                                     const std::string& columns, bool all_links);

// Proposes `columns` if several columns of `table` together spell the names of the images.
std::optional<Proposal> spelled_paths(const std::filesystem::path& folder,
                                      const std::vector<std::string>& images,
                                      const std::string& table);

// What tables say about the images besides their classes. Texts are empty if none says it.
struct TableFindings {
  std::string specimens{}, splits{};  // for messages, as "a.csv gives the images a split"
  bool is_sure = false;               // the title of the column of specimens clearly says so
  std::string of_groups{};            // the name of a table that --groups can read
  std::vector<std::string> groups{};  // each image's group in `of_groups`; empty without a row
  std::string unread{};               // the error of a table that cannot be read
  bool unread_has_groups = false;     // that unreadable table has a column of specimens
  std::vector<LabelSource> sources{};
};

// Searches the tables in `files`, except those that libfrag writes, for the specimens and splits of
// `images`. `classes` are the classes that the images already have.
TableFindings examine_tables(const std::filesystem::path& folder,
                             const std::vector<std::string>& images,
                             const std::vector<std::string>& files,
                             const std::set<std::string>& classes, bool all_links);

}  // namespace frag
