// SPDX-License-Identifier: Apache-2.0
//
// The labels that a person has given on the page: corrections.csv or, for images that had none,
// sorted.csv. People may also edit both. A correction holds only for the origin of classes under
// which it was made, such as one column of a table.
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

// By the name of an image below the root: its class; an empty one leaves it out.
using Corrections = std::map<std::string, std::string>;

// Holds the project's lock while it exists, and stores each change before it returns.
class CorrectionTable {
 public:
  // The table for these settings. Errors as NamedRows.
  CorrectionTable(Project& project, const Settings& settings);

  Corrections classes() const;
  // By the names below the folder of the settings.
  LabelHistory history() const;
  // The author of each, by the name below the root; empty unless the project is shared.
  std::map<std::string, std::string> authors() const;
  // About rows that do not apply.
  std::vector<std::string> notes() const;

  // Lets the rows follow renamed images, tables and folders.
  void follow();
  // From now on, its rows hold for these settings, which read the same labels in more folders.
  void pass_to(const Settings& wider);

  struct Change {
    std::string image;
    std::optional<std::string> class_name;  // absent: it is taken back
    std::string how = {};                   // empty: as before
  };
  // All or none. Errors as below() and checked_class().
  void change(const std::vector<Change>& changes, const std::string& person);
  void rename(const std::string& from, const std::string& to);

  // Notes the classes with which a model first sees the images. If earlier models have learned the
  // images as they are given, `seen` has those classes.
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

// The labels that the view Labels shows, by the names below the folder of the settings. While the
// images have classes of their own, that includes those that a correction leaves out.
LabelHistory labels_to_sort(Project& project);

// In its normal form. Errc::bad_input if that is no name for a class.
std::string checked_class(const std::string& name);

}  // namespace frag::workbench
