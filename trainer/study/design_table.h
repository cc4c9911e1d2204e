// SPDX-License-Identifier: Apache-2.0
//
// A user's table of specimens and conditions. It has a row per image, as the table of images has,
// or without a column of images a row per specimen. An object belongs to one thread.
#pragma once

#include <array>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "libfrag/labels/tables/csv.h"
#include "libfrag/labels/tables/label_row.h"
#include "trainer/study/study.h"

namespace frag::trainer::studies {

class DesignTable {
 public:
  // Reads `options.table`. `factors` are the titles of the columns that --factor names, and `files`
  // the sorted names of the images. Errors as read_table(); Errc::usage for wrong `columns`;
  // Errc::bad_input if a column is missing, or if two rows contradict each other.
  DesignTable(const StudyOptions& options, const std::vector<std::string>& factors,
              const std::vector<std::string>& files);

  bool has_specimens() const { return has_images() && !columns_[kSpecimen].empty(); }
  bool has_conditions() const { return !columns_[kCondition].empty(); }
  std::vector<std::string> titles_of_conditions() const;

  // Sets the image's specimen, condition and empty levels from its row, or excludes it if the row
  // says so. Errc::bad_input without a complete row.
  void assign(StudyImage& image, const std::string& file);
  // After all assign(): warns of rows without an image, and unused columns that divide a specimen.
  void warn_of_unused() const;

 private:
  enum Role { kImage, kSpecimen, kCondition, kRoles };
  using Columns = std::array<std::vector<std::size_t>, kRoles>;  // several are joined

  bool has_images() const { return !columns_[kImage].empty(); }
  void name_columns(const std::string& text);
  Columns columns_in(std::span<const std::string> header) const;
  void take_header(const CsvRow& row);
  void take(const CsvRow& row);
  void match(const std::vector<std::string>& files);
  std::vector<std::string> cells_of(const LabelRow& row, Role role) const;
  std::string joined(const LabelRow& row, Role role) const;

  const std::string name_;
  std::map<Role, std::string> named_;  // the column titles that the user has given
  std::vector<std::string> factors_;   // titles of the columns that replace the condition's
  std::vector<std::string> header_;
  Columns columns_{};
  std::vector<LabelRow> rows_;  // all their cells are `others`, and `labels` is a page or box
  std::map<std::string, const LabelRow*> by_key_;
  std::set<std::int64_t> unused_;  // line numbers of rows that no image has matched
  std::map<std::pair<std::string, std::string>, std::vector<const LabelRow*>> of_specimens_;
};

}  // namespace frag::trainer::studies
