// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/withdrawn.h"

#include <algorithm>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/presence.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/made_for_version.h"
#include "libfrag/dataset/source_rows.h"

namespace frag {

namespace fs = std::filesystem;

bool may_hold_withdrawn(const fs::path& folder, const Marks& withdrawn) {
  if (withdrawn.empty()) return false;
  try {
    return std::ranges::any_of(
        split_text(read_file(folder / kSourcesFile), '\n'), [&](const std::string& line) {
          return !line.empty() && is_withdrawn(source_from_line(line), withdrawn);
        });
  } catch (const Error& error) {
    if (error.code() == Errc::io) throw;
    return true;
  }
}

void delete_withdrawn_versions(const fs::path& dataset) {
  const Marks withdrawn = history_of(read_file(dataset / kDatasetFile)).withdrawn;
  // Says for which marks this was done, so that the tables are not read at every update.
  const fs::path done = kept_versions_of(dataset) / "withdrawn";
  const std::string digest = sha256_hex(join({withdrawn.begin(), withdrawn.end()}, "\n")) + "\n";
  try {
    if (fs::exists(done) && read_file(done) == digest) return;
    if (fs::exists(done)) fs::remove(done);
    if (withdrawn.empty()) return;
    entries_of(done.parent_path());  // throws if the next line would overlook its versions
    for (const fs::path& version : kept_version_folders(dataset)) {
      if (may_hold_withdrawn(version, withdrawn)) remove_tree(version);
    }
    for (const fs::path& split : entries_of(earlier_versions_of(dataset))) {
      if (!fs::is_directory(split) || !may_hold_withdrawn(split, withdrawn)) continue;
      for (const std::string name : {kSumsFile, kSourcesFile}) {
        fs::remove(split / name);
        fs::remove(split / (name + kUnfinished));
      }
    }
    if (fs::exists(done.parent_path())) write_file_atomic(done, digest);
  } catch (const fs::filesystem_error& error) {
    throw Error(Errc::io, "delete withdrawn images in " + error.path1().string() + ": " +
                              error.code().message());
  }
}

}  // namespace frag
