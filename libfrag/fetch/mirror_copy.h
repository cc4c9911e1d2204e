// SPDX-License-Identifier: Apache-2.0
//
// Copies a dataset from mirrors into a folder, which can then be served as a mirror itself.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/dataset/versions.h"
#include "libfrag/fetch/mirrors.h"

namespace frag {

// What to do with a dataset in the folder that the copy must not replace.
enum class OtherDataset {
  refuse,      // leave it as it is and throw Errc::usage
  move_aside,  // rename its folder to FOLDER.old, or FOLDER.old2, ...
};

struct MirrorCopy {
  bool changed = false;             // false: the folder already contained this dataset
  std::uint64_t fetched_bytes = 0;  // bytes of files downloaded
  std::uint64_t kept_bytes = 0;     // bytes of files reused from the folder's older dataset
  std::filesystem::path moved_to;   // new name of a folder that was moved aside; empty if none
  std::vector<std::string> notes;   // problems that were worked around
};

// The mirrors for copy_dataset(). If they serve several datasets and the options require none,
// those of the newest version of the dataset in `folder`. Errors as Mirrors.
std::unique_ptr<const Mirrors> mirrors_for_copy(const std::vector<std::string>& urls,
                                                MirrorsOptions options,
                                                const std::filesystem::path& folder);

// Makes `folder` a copy of the dataset of `mirrors`. Files are verified by SHA-256 in FOLDER.part,
// which is moved into place at once when complete; an interrupted copy resumes there.
//
// An earlier version of the dataset in `folder` is replaced, and kept for `keep_days`: one that the
// dataset names as its ancestor, or one to which images were added since. If its folder has other
// files too, the folder is moved aside instead; its croissant.json, and a signature without a
// successor, are kept (made_for_version.h). `other` applies to all other datasets. Shared files are
// not fetched again, and processes that have old files open can still read them. `begin` is called
// with the bytes to fetch, `step` with bytes as they arrive.
//
// Errc::usage if `folder` contains something that is not a dataset, or FOLDER.part an unfinished
// cut; with OtherDataset::refuse, Errc::bad_input or Errc::not_found if `folder` contains a damaged
// dataset. Other errors as FileTransfer::fetch.
MirrorCopy copy_dataset(const Mirrors& mirrors, const std::filesystem::path& folder,
                        OtherDataset other, const std::function<void(std::uint64_t bytes)>& begin,
                        const std::function<void(std::uint64_t bytes)>& step,
                        double keep_days = kUsualKeepDays);

// What copy_dataset() would do: its result if nothing changes before. Tries whether it can
// write, but leaves nothing behind. Files of an
// interrupted copy count as kept, although they are verified only by copy_dataset(). Same errors.
MirrorCopy plan_copy(const Mirrors& mirrors, const std::filesystem::path& folder,
                     OtherDataset other);

}  // namespace frag
