// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/made_for_version.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/dataset/layout.h"

namespace frag {

std::filesystem::path earlier_versions_of(const std::filesystem::path& dataset) {
  std::filesystem::path folder = dataset.has_filename() ? dataset : dataset.parent_path();
  if (folder.filename() == "." || folder.filename() == "..")
    folder = std::filesystem::weakly_canonical(std::filesystem::absolute(folder));
  return (folder.has_filename() ? folder : folder.parent_path()).string() + ".splits";
}

std::vector<std::string> keep_made_for_version(const std::filesystem::path& dataset,
                                               const std::vector<std::string>& names) {
  std::vector<std::string> notes;
  for (const std::string& name : names) {
    if (!std::filesystem::exists(dataset / name)) continue;
    const std::filesystem::path kept =
        earlier_versions_of(dataset) / sha256_hex(read_file(dataset / kDatasetFile));
    make_folders(kept);
    write_file_atomic(kept / name, read_file(dataset / name));
    notes.push_back(name + " belongs to the replaced version and was moved to " + kept.string() +
                    "; make a new one with " +
                    (name == kCroissantFile ? "frag info --croissant" : "frag sign"));
  }
  return notes;
}

}  // namespace frag
