// SPDX-License-Identifier: Apache-2.0
//
// Finds a patient's files in a shared project, and finds them again in another project or in a
// restored backup.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "libfrag/dataset/withdrawal_marks.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

// Names of a project's files: `files` below its root, and `uploads` as in "3/a.png" for upload 3.
struct NamedFiles {
  std::set<std::string> files, uploads;

  bool empty() const { return files.empty() && uploads.empty(); }
  std::set<std::string> all() const;
};

// The digests (marks) that identify withdrawn files, without revealing their names or pixels.
struct Traces {
  Marks marks;                    // digests of the contents of the files
  std::set<std::uint64_t> sizes;  // of the files in `marks`, so that few others need hashing
  // The mark_of_text() of link targets, of the paths of unmarked files, and of the patient's name.
  Marks names;
  std::size_t word_bytes = 0;  // length of the patient's name; 0: only files were named
  std::string rule;            // regex that gave the specimen of a path; empty: the project's
  std::int64_t at = 0;         // time of the withdrawal (Unix); later files don't match by name

  void add(const Traces& more);  // merges `more` into these traces, except for its `rule`
};

Json to_json(const Traces& traces);
Traces traces_from_json(const Json& json);

// Returns the relative names of all files and links below `folder`, also of broken links, but no
// hidden ones. Empty if `folder` does not exist. Errc::io if a part of it cannot be listed.
std::set<std::string> names_below(const std::filesystem::path& folder);

// Returns when a file or link came into the project: its own mtime in Unix seconds; 0 if absent.
std::int64_t time_of_arrival(const std::filesystem::path& path);

// Returns the full paths of the named files. HttpError 404 if one is missing; errors as below().
std::set<std::filesystem::path> paths_of(const Project& project, const NamedFiles& named);

// Returns the withdrawal mark (a digest) of each named file. Masks, tables, empty files and images
// of one colour get none, because those of other patients may be equal. Errors as paths_of().
std::map<std::filesystem::path, std::string> marks_of_files(const Project& project,
                                                            const NamedFiles& named);

// Returns the traces of the named files with their channels and masks. Errors as paths_of().
Traces traces_of(const Project& project, NamedFiles named);

struct FoundPatient {
  NamedFiles named;
  // `removed`: the patient's files that were removed earlier, but not withdrawn. `similar`: files
  // whose names only resemble the patient's, and which stay.
  std::set<std::string> removed, similar;
  std::string problem;  // why the search may be incomplete
  Traces traces;        // of the patient's name and of the `removed` files
};

// Finds the files of the `specimen` or `name` in `asked`, by the project's rule for specimens and
// by all tables. A `name` also matches every path that has it as a whole word. A `specimen` does so
// only for files of no known specimen, and not if it is a number. HttpError 400 if it is empty.
FoundPatient find_patient(const Project& project, const Json& asked);

struct TracedFiles {
  NamedFiles named;      // the matching files, with their copies and masks
  NamedFiles removed{};  // matching files that were removed earlier, but not withdrawn
  Json of_removed{};     // the entries of record_of_removed() for `removed`
  std::map<std::filesystem::path, std::string> tables{};  // new bytes of tables that lose rows
  std::set<std::filesystem::path> in_rows{};  // the files that the deleted rows name, if absent too
  std::uint64_t unread = 0;  // how many files cannot be compared, because their folder is away

  bool any() const { return !named.empty() || !removed.empty() || !tables.empty(); }
};

TracedFiles files_with_traces(const Project& project, const Traces& traces);

// Adds to `traces` the marks of the `found` files, and of linked originals that were unreadable at
// an earlier call and are back. A call that adds no mark records the originals that are still away.
// Returns how many files cannot be read.
std::uint64_t complete_traces(Project& project, const TracedFiles& found, Traces& traces);

}  // namespace frag::workbench
