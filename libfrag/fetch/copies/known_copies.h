// SPDX-License-Identifier: Apache-2.0
//
// DATASET.copies.json, next to a dataset's folder: the copies that commands have made of it for
// training, so that a withdrawal finds them. It names invitations, but holds no token.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag {

// The folder name of every local copy of a dataset; delete_copy() refuses any other folder.
inline constexpr char kFolderOfCopy[] = "copy.frag";

// A dataset's copy: either a local `folder`, or the copy `id` on the grid at `address`.
struct KnownCopy {
  std::filesystem::path folder = {};
  std::filesystem::path invitation = {};
  std::string address = {}, id = {};
  bool operator==(const KnownCopy&) const = default;
};

// Returns the copies listed in DATASET.copies.json, if it exists. Errc::bad_input if it is damaged.
std::vector<KnownCopy> known_copies(const std::filesystem::path& dataset);

// Add a copy to the dataset's list before making it, and remove it after deleting it. Errc::io.
void remember_copy(const std::filesystem::path& dataset, const KnownCopy& copy);
void forget_copy(const std::filesystem::path& dataset, const KnownCopy& copy);

// Deletes a copy. On a grid, this also stops the jobs that read the copy, and returns the ids of
// those that keep their weights. Errors as http::read_invitation() and http::Client; Errc::io.
std::vector<std::int64_t> delete_copy(const KnownCopy& copy);

// Deletes the dataset's already deleted copies on grids again, since a backup may have restored
// them. Returns a message for each grid that fails. Only logs a note if an invitation file is gone.
std::vector<std::string> delete_copies_again(const std::filesystem::path& dataset);

std::string describe(const KnownCopy& copy);

}  // namespace frag
