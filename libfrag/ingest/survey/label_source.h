// SPDX-License-Identifier: Apache-2.0
//
// A place besides the names of folders from which images may get their classes, and the searches
// for them. All take the sorted names of a folder's images. Thread-safe.
#pragma once

#include <cmath>
#include <filesystem>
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
  std::string learned_splits{};   // if a table states a test split: the others
  bool states_splits = false;
  std::string problem{};            // why its files cannot be used
  std::set<std::string> classes{};  // of some outlines
  bool has_lone_class = false;      // a table gives it to only one image
  bool is_constant = false;         // all its masks are alike

  double weight() const { return static_cast<double>(pairs.size()) / std::pow(4.0, doubts); }
};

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

// Offers a table that names the specimens of most images; empty if there is none.
std::string note_on_table_of_groups(const std::filesystem::path& folder,
                                    const std::vector<std::string>& images,
                                    const std::vector<std::string>& files);

// The same for files such as train.txt and test.txt that list some of the images.
std::string note_on_lists_of_splits(const std::filesystem::path& folder,
                                    const std::vector<std::string>& images,
                                    const std::vector<std::string>& files);

}  // namespace frag
