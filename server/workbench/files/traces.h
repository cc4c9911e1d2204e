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

// `files` are below the root, and `uploads` are like "3/a.png".
struct NamedFiles {
  std::set<std::string> files, uploads;

  bool empty() const { return files.empty() && uploads.empty(); }
  std::set<std::string> all() const;
};

// What a laboratory records of withdrawn files. It tells neither their names nor their pixels.
struct Traces {
  Marks marks;
  std::set<std::uint64_t> sizes;  // of the marked files, so that few others are read
  // As mark_of_text(): of links, of files without a mark, and of the patient's name.
  Marks names;
  std::size_t word_bytes = 0;  // of that name; 0: only files were named
  std::string rule;            // by which paths gave the specimens then; empty: the project's own
  std::int64_t at = 0;         // in seconds since 1970; a later file of such a name is another one

  void add(const Traces& more);  // it keeps its own rule
};

Json to_json(const Traces& traces);
Traces traces_from_json(const Json& json);

// Of all files below a folder, which need not exist, with the links that lead nowhere. Errc::io
// if a part of it cannot be listed.
std::set<std::string> names_below(const std::filesystem::path& folder);

// When the file or the link came into the project, in seconds since 1970.
std::int64_t time_of_arrival(const std::filesystem::path& path);

// HttpError 404 if one does not exist; errors as below().
std::set<std::filesystem::path> paths_of(const Project& project, const NamedFiles& named);

// The marks of those that have one. Masks, tables, empty files and images of one colour have none,
// because those of other patients may be equal. Errors as paths_of().
std::map<std::filesystem::path, std::string> marks_of_files(const Project& project,
                                                            const NamedFiles& named);

// Of these files, with their other channels and their masks. Errors as paths_of().
Traces traces_of(const Project& project, NamedFiles named);

struct FoundPatient {
  NamedFiles named;
  std::set<std::string> removed, similar;  // files that were only removed; names that stay
  std::string problem;                     // why the search may be incomplete
  Traces traces;                           // of the name and of the removed files
};

// `asked` has a `specimen` or a `name`. Both mean the files of that specimen, by the project's rule
// or by any table. A name also means all paths that have it as a whole word. A specimen does so
// only for files of no known specimen, and not if it is a mere number. HttpError 400 if it is
// empty.
FoundPatient find_patient(const Project& project, const Json& asked);

struct TracedFiles {
  NamedFiles named;      // with their copies and masks
  NamedFiles removed{};  // such files that the project has had, and that were only removed
  Json of_removed{};     // their entries of record_of_removed()
  std::map<std::filesystem::path, std::string> tables{};  // of members, without all their rows
  std::set<std::filesystem::path> in_rows{};  // the files of those rows, which need not exist
  std::uint64_t unread = 0;  // files that cannot be compared, because their folder is away

  bool any() const { return !named.empty() || !removed.empty() || !tables.empty(); }
};

TracedFiles files_with_traces(const Project& project, const Traces& traces);

// Adds the marks of these files of a withdrawal, and of the originals that were away when their
// links left. Once it adds none, it has recorded those that are still away. Returns how many
// files it cannot read.
std::uint64_t complete_traces(Project& project, const TracedFiles& found, Traces& traces);

}  // namespace frag::workbench
