// SPDX-License-Identifier: Apache-2.0
//
// Pairs the sources that an update finds with those of the dataset, and decides the sources, groups
// and splits of the next version. Not thread-safe. Call the functions in the order of declaration.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "libfrag/ingest/cut/update.h"
#include "libfrag/ingest/groups/next_source.h"
#include "libfrag/ingest/read/examine.h"
#include "libfrag/ingest/store/checked_files.h"

namespace frag {

class Revision {
 public:
  // `old` and `options` must outlive this object. Errors as sources_of_version().
  Revision(const DatasetFolder& old, const UpdateOptions& options, const SourceScan& scan);

  // Whether the dataset has sources of this image file.
  bool has(const std::string& file) const { return old_of_file_.contains(file); }
  // If the file of `entries` is unchanged, keeps its sources and returns true: it need not be read.
  bool keeps(std::span<const LabelledFile> entries);
  // If the dataset already stores the examined file, points its sources there and returns true.
  bool finds_stored(Examination& examined) const;
  // If the dataset stores a mask with the SHA-256 of `file`, sets `file` to it and returns true.
  bool finds_stored_mask(SourceFile& file) const;
  void add(Examination examined);

  // Returns the sources of the next version, each with its group, and with its old split unless it
  // is new. Errc::usage as for update().
  std::vector<ExaminedSource> settle();
  // Converts `next`, the result of settle(), for place_arrivals(): marks new and moved sources.
  std::vector<NextSource> as_next(const std::vector<ExaminedSource>& next) const;
  // Lists how `tables`, built from the result of settle(), differ from the old version. `originals`
  // maps the hashes of an anonymous dataset to the original names.
  SourceChanges changes(const Tables& tables, const std::map<std::string, std::string>& originals);
  const std::vector<std::string>& notes() const { return notes_; }
  // Writes NAME.checked, the record of unchanged files. Call after publishing. Errc::io.
  void save_checked() const { checked_.save(); }

 private:
  enum class Fate {
    open,     // not matched with a file so far
    kept,     // its file is unchanged and was not read
    paired,   // matched with a source in found_
    held,     // its file cannot be read, so the old source stays
    gone,     // not found, but stays in the dataset
    removed,  // not found, and leaves the dataset
  };
  struct Old {
    ExaminedSource source;
    Fate fate = Fate::open;
    std::size_t found = 0;  // index into found_, if it is paired
    std::optional<std::string> stated_group{}, stated_split{};  // from the labels, if Fate::kept
  };

  template <class Key>
  void pair_by(const Key& key);
  void pair_all();
  bool is_unreadable(const std::string& file) const;
  void decide_the_rest();
  void order_as_scanned(std::vector<ExaminedSource>& next);
  void keep_splits(std::vector<ExaminedSource>& next);
  void set_groups(std::vector<ExaminedSource>& next);
  void explain_to_cut(const SourceChanges& changes);
  void confirm_files(const std::vector<ExaminedSource>& next);

  const DatasetFolder& dataset_;
  const UpdateOptions& options_;
  CheckedFiles checked_;
  using Place = std::pair<std::size_t, std::size_t>;  // a file's index in the scan; order within it
  std::map<std::string, Place> places_;  // by name of file or source; only for `as_cut`
  std::vector<Old> old_;
  std::map<std::string, std::vector<std::size_t>> old_of_file_;
  std::map<std::string, std::size_t> old_of_digest_;  // index into old_, by SHA-256 of the file
  std::map<std::string, SourceFile> stored_masks_;    // by SHA-256 of the mask's file
  std::vector<ExaminedSource> found_;
  std::vector<bool> is_paired_;       // for each of found_: it matches an old source
  std::set<std::string> unreadable_;  // files and folders that cannot be read
  std::set<std::string> unsettled_;   // files that the next update must read again
  std::vector<const Old*> origins_;   // the old form of each source of the next version, or null
  std::vector<std::string> names_;    // the name of each source of the next version
  std::vector<std::string> notes_;
};

}  // namespace frag
