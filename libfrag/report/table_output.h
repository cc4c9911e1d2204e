// SPDX-License-Identifier: Apache-2.0
//
// Writes a table that the user has named, in the format that the name says: a workbook for .xlsx,
// tabs for .tsv, and otherwise CSV.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/base/output_file.h"

namespace frag {

// An OutputFile for a table. Construct it before the work, so that a bad path fails early.
class TableOutput {
 public:
  // Errc::usage if the extension is that of a format which cannot be written, such as .xls.
  explicit TableOutput(const std::filesystem::path& path);

  // Appends whole lines of CSV, converted to the file's format. The first line is the header.
  void write(std::string_view lines);
  void commit();

 private:
  const std::string extension_;
  OutputFile file_;
  std::string lines_;  // the CSV of a workbook, kept until commit()
};

// Writes the CSV `lines` to `path` in one step, as xlsx, TSV or CSV by its extension.
void write_table_output(const std::filesystem::path& path, std::string_view lines);

}  // namespace frag
