// SPDX-License-Identifier: Apache-2.0
//
// Pairs the sources that an update finds with those of the dataset, and decides which ones its next
// version has, in which groups and splits.
//
// Belongs to one thread. Call the functions in the order in which they are declared.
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
  // The first two must outlive this object. Errors as sources_of_version().
  Revision(const DatasetFolder& old, const UpdateOptions& options, const SourceScan& scan);

  // Whether the dataset has sources of this image file.
  bool has(const std::string& file) const { return old_of_file_.contains(file); }
  // True if the image file of `entries` need not be read, because it is as at the last update.
  bool keeps(std::span<const LabelledFile> entries);
  // True if the dataset already stores the file; its sources then refer to that copy.
  bool finds_stored(Examination& examined) const;
  // The same for the file of a mask.
  bool finds_stored_mask(SourceFile& file) const;
  void add(Examination examined);

  // The sources of the next version, each with its group, and with its split unless it is new.
  // Errc::usage as update() says.
  std::vector<ExaminedSource> settle();
  // `next` is what settle() gave.
  std::vector<NextSource> as_next(const std::vector<ExaminedSource>& next) const;
  // `tables` were built from those sources; `originals` is the key of an anonymous dataset.
  SourceChanges changes(const Tables& tables, const std::map<std::string, std::string>& originals);
  const std::vector<std::string>& notes() const { return notes_; }
  // Call once the dataset has these sources. Errc::io.
  void save_checked() const { checked_.save(); }

 private:
  enum class Fate {
    open,     // not found so far
    kept,     // its file was not read
    paired,   // it is one of found_
    held,     // its file cannot be read
    gone,     // not found, and stays
    removed,  // not found, and leaves
  };
  struct Old {
    ExaminedSource source;
    Fate fate = Fate::open;
    std::size_t found = 0;  // index into found_, if it is paired
    std::optional<std::string> stated_group{}, stated_split{};  // by the labels, if it is kept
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
  using Place = std::pair<std::size_t, std::size_t>;  // of a file in the scan, and within it
  std::map<std::string, Place> places_;               // by file and source; only for `as_cut`
  std::vector<Old> old_;
  std::map<std::string, std::vector<std::size_t>> old_of_file_;
  std::map<std::string, std::size_t> old_of_digest_;  // by SHA-256 of its stored file
  std::map<std::string, SourceFile> stored_masks_;    // the same
  std::vector<ExaminedSource> found_;
  std::vector<bool> is_paired_;       // by found_
  std::set<std::string> unreadable_;  // files and folders
  std::set<std::string> unsettled_;   // files that the next update must read again
  std::vector<const Old*> origins_;   // by source of the next version; null if it is new
  std::vector<std::string> names_;    // the same
  std::vector<std::string> notes_;
};

}  // namespace frag
