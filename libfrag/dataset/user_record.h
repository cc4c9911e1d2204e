// SPDX-License-Identifier: Apache-2.0
//
// Per-user records about a dataset: the image folders that it was cut from, and what was withdrawn.
// They lie outside the dataset's folder, so they outlast its deletion or a restored backup.
// libfrag/dataset/README.md describes the files. Thread-safe.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/withdrawal_marks.h"

namespace frag {

// Reads the record `kind` about `dataset`; an empty object if absent. Errc::bad_input if damaged.
Json read_user_record(const std::filesystem::path& dataset, const std::string& kind);
// Applies `change` to the record `kind` under a lock. Errc::io, also if the user has no home.
void change_user_record(const std::filesystem::path& dataset, const std::string& kind,
                        const std::function<void(Json&)>& change);

// Records that `dataset` was cut from `images`, a folder or an archive. Ignores I/O errors.
void record_origin(const std::filesystem::path& dataset, const std::filesystem::path& images);
std::set<std::string> recorded_origins(const std::filesystem::path& dataset);

// Whether both datasets were cut from the same folder, or one from a subfolder of the other's.
bool have_same_origin(const std::filesystem::path& dataset, const std::filesystem::path& other);

// Records `marks` as withdrawn from `dataset`, whose `versions` (ids) may hold them. Errc::io.
void record_withdrawal(const std::filesystem::path& dataset, const Marks& marks,
                       const std::vector<std::string>& versions);

// The withdrawn marks that bind `dataset`: those recorded for its path, or for a dataset cut from
// the same folder. A copy has no such folder, and gets those of the original that had the version
// `id`. `images` is a folder that the dataset is about to get images from.
Marks recorded_withdrawals(const std::filesystem::path& dataset, const std::string& id = "",
                           const std::filesystem::path& images = {});
// Records `marks`, which maps a withdrawn source's mark to that of its original file. A stripped
// dataset does not know the original files, but predictions know only those. Errc::io.
void record_originals(const std::filesystem::path& dataset,
                      const std::map<std::string, std::string>& marks);

// The marks withdrawn from `dataset`, or from all datasets if the path is empty, with the marks of
// their original files. A dataset counts only while it or one of its image folders exists.
Marks all_recorded_withdrawals(const std::filesystem::path& dataset = {});

// The marks withdrawn from the original of `copy`, found by the version `id`, even if it is gone.
Marks withdrawals_of_original(const std::filesystem::path& copy, const std::string& id);
// Records that the withdrawn `marks` are allowed in `dataset` again, but not in other datasets.
void record_admission(const std::filesystem::path& dataset, const Marks& marks);

// Throws Withdrawn if the catalogue has an image of recorded_withdrawals(), and warns if it has one
// that was withdrawn from another dataset. `dataset` is empty for a dataset on mirrors.
void heed_recorded_withdrawals(const Catalog& catalog, const std::filesystem::path& dataset);

}  // namespace frag
