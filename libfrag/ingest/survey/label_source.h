// SPDX-License-Identifier: Apache-2.0
//
// A place besides the names of folders from which images may get their classes, and the searches
// for them. All take the sorted names of a folder's images. Thread-safe.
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
  // Sorted. For a table, the label of an image is its class.
  std::vector<LabelledPair> pairs;
  std::vector<Proposal> needs{};  // further keys without which it is misread
  int doubts = 0;                 // signs that it is not what the user means
  bool is_sure = true;            // it is what it seems, and can be taken without asking
  bool names_classes = true;      // the title of a table's column means a class, not a property
  bool states_splits = false;
  bool joins_images = false;        // a table puts some of them into one group
  std::string problem{};            // why its files cannot be used
  std::set<std::string> classes{};  // of some outlines
  bool has_lone_class = false;      // a table gives it to only one image
  bool is_constant = false;         // all its masks are alike

  double weight() const { return static_cast<double>(pairs.size()) / std::pow(4.0, doubts); }
};

std::string evidence_of_source(const LabelSource& source);
// For the key `expression`, if all its images lie in folders of at least two splits.
std::optional<Proposal> splits_of_source(const LabelSource& source);

// `more` are further files that may be masks. With `trusts_names`, a file that is called a mask is
// one, whatever it shows.
std::vector<LabelSource> find_masks(const std::filesystem::path& folder,
                                    const std::vector<std::string>& images,
                                    const std::vector<std::string>& more = {},
                                    bool trusts_names = false);
// Replaces sets of masks that each show one class by their union. If they may also be alternatives,
// it adds the union as a rival, and likewise the reading that one is the region of another.
void join_class_masks(const std::filesystem::path& folder, std::vector<LabelSource>& sources);
// The words by which the patterns of such a union differ.
std::vector<std::string> classes_in_patterns(const std::string& joined);

// Those of `images` that the sure ones among `sources` take for masks, sorted.
std::vector<std::string> masks_among(const std::vector<std::string>& images,
                                     const std::vector<LabelSource>& sources);

// `files` are all files of the folder. Annotations that cannot be used give a source with a
// problem. Those `of_objects` need no class.
std::vector<LabelSource> find_outlines(const std::filesystem::path& folder,
                                       const std::vector<std::string>& images,
                                       const std::vector<std::string>& files,
                                       bool of_objects = false);

// `columns` as --columns, if the user has given it.
std::vector<LabelSource> find_tables(const std::filesystem::path& folder,
                                     const std::vector<std::string>& images,
                                     const std::vector<std::string>& files,
                                     const std::string& columns, bool all_links);

// For the key `columns`, if several columns of this table spell the names of the images together.
std::optional<Proposal> spelled_paths(const std::filesystem::path& folder,
                                      const std::vector<std::string>& images,
                                      const std::string& table);

// What tables say about the images besides their classes. Texts are empty if none says it.
struct TableFindings {
  std::string specimens{}, splits{};  // as "a.csv gives the images a split"
  bool is_sure = false;               // the title of that column means specimens
  std::string of_groups{};            // a table that --groups can read
  std::vector<std::string> groups{};  // in that table, by image; empty if it has no row
  std::string unread{};               // the error of a table that cannot be read
  bool unread_has_groups = false;     // its header has a column of specimens
  std::vector<LabelSource> sources{};
};

// The images have these `classes`. It passes over the tables that libfrag writes.
TableFindings examine_tables(const std::filesystem::path& folder,
                             const std::vector<std::string>& images,
                             const std::vector<std::string>& files,
                             const std::set<std::string>& classes, bool all_links);

}  // namespace frag
