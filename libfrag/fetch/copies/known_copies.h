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

// The name of the folder that holds a copy on this machine.
inline constexpr char kFolderOfCopy[] = "copy.frag";

// Either a folder of this machine, or a copy on a grid.
struct KnownCopy {
  std::filesystem::path folder = {};
  std::filesystem::path invitation = {};
  std::string address = {}, id = {};
  bool operator==(const KnownCopy&) const = default;
};

// Errc::bad_input if the file is damaged.
std::vector<KnownCopy> known_copies(const std::filesystem::path& dataset);

// Call these before the copy is made, and after it is deleted. Errc::io.
void remember_copy(const std::filesystem::path& dataset, const KnownCopy& copy);
void forget_copy(const std::filesystem::path& dataset, const KnownCopy& copy);

// On a grid, this also stops the jobs that read it, and returns those that keep their weights.
// Errors as http::read_invitation() and http::Client; Errc::io.
std::vector<std::int64_t> delete_copy(const KnownCopy& copy);

// A grid's backup may bring back the copies that were deleted there, so the user's record keeps
// them. Returns a sentence for each grid that fails. One whose invitation is gone gets a note.
std::vector<std::string> delete_copies_again(const std::filesystem::path& dataset);

std::string describe(const KnownCopy& copy);

}  // namespace frag
