// SPDX-License-Identifier: Apache-2.0
//
// The labels that a person has given on the page: corrections.csv or, for images that had none,
// sorted.csv. People may also edit both files. A correction applies only while the classes come
// from the same origin as when it was made, such as one column of a table.
#pragma once

#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/labels/label_history.h"
#include "libfrag/labels/tables/named_rows.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kLeftOutByUser = "(left out)";

// The class of each image, by its name below the root. An empty class leaves the image out.
using Corrections = std::map<std::string, std::string>;

// Holds the project's lock while it exists, and stores each change before it returns.
class CorrectionTable {
 public:
  // Opens sorted.csv if `settings.own` is kOwnImages, else corrections.csv. Errors as NamedRows.
  CorrectionTable(Project& project, const Settings& settings);

  Corrections classes() const;
  // Returns each label with its first class and origin, by the name below the settings' folder.
  LabelHistory history() const;
  // Returns who gave each label, by the name below the root; empty unless the project is shared.
  std::map<std::string, std::string> authors() const;
  // Returns messages about the rows that do not apply: other origin of classes, or changed file.
  std::vector<std::string> notes() const;

  // Updates the rows whose image, table or folder was renamed.
  void follow();
  // Makes the rows apply under the settings `wider`, which read the same labels in more folders.
  void pass_to(const Settings& wider);

  struct Change {
    std::string image;
    std::optional<std::string> class_name;  // absent: undo the label; empty: leave the image out
    std::string how = {};                   // how the label came about; empty: unchanged
  };
  // Stores all `changes` with `person` as author, or none. Errors as below() and checked_class().
  void change(const std::vector<Change>& changes, const std::string& person);
  void rename(const std::string& from, const std::string& to);

  // Before a training: fills the column `first`, the class with which a model first saw each image.
  // `seen` has the uncorrected classes if earlier models have learned those; else it is empty.
  void note_first(const Corrections& seen);

 private:
  bool holds(const NamedRows::Row& row) const;
  bool is_renamed_origin(const std::string& other) const;
  std::vector<NamedRows::Row*> own_rows();
  void pin_copies(std::span<NamedRows::Row> rows);
  void store();

  Project& project_;
  const std::unique_lock<WritingMutex> lock_;
  const std::string folder_;
  const LabelRule rule_;
  const bool is_sorted_;
  const std::string origin_;
  const std::filesystem::path file_;
  NamedRows table_;
};

// Returns the labels that the view Labels shows, by the name below the settings' folder. If the
// classes come from folders or a table, this includes the images that a correction leaves out.
LabelHistory labels_to_sort(Project& project);

// Returns `name` trimmed and in Unicode normal form. Errc::bad_input if it is no valid class name.
std::string checked_class(const std::string& name);

}  // namespace frag::workbench
