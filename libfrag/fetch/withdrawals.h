// SPDX-License-Identifier: Apache-2.0
//
// Withdraws images from the places of this machine that hold them outside their dataset
// (libfrag/dataset/image_places.h), and from the copies on grids.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/dataset/image_places.h"
#include "libfrag/dataset/withdrawal_marks.h"
#include "libfrag/fetch/copies/known_copies.h"

namespace frag {

class FileCache;

// Deletes those images from this cache of sources. Errc::io.
void forget_withdrawn_sources(const Marks& marks, const FileCache& cache);

// For readers of mirrors: deletes them from all caches, and warns of those that fail.
void forget_in_caches(const Marks& marks);

// What a folder is, by its files, and the stopped predictions in it. Errc::usage if it is none that
// a withdrawal can clear.
std::vector<ImagePlace> places_at(const std::filesystem::path& folder);

struct Clearing {
  Marks marks;
  std::filesystem::path dataset{};  // which loses them itself
  std::vector<ImagePlace> given{};  // besides the usual and the recorded ones
  bool dry_run = false;
};

struct Cleared {
  std::uint64_t feature_files = 0;
  std::vector<std::string> notes{};
  std::vector<std::string> problems{};  // why a place was not cleared, or could not be checked
  std::vector<ImagePlace> named{};      // those that are the user's to clear, and may hold them
};

Cleared clear_places(const Clearing& clearing);

struct RemainingCopy {
  KnownCopy copy;
  std::string reason;
};

// Deletes the copies that commands have made of the dataset for training. Returns those whose
// deleting has failed; the list keeps them for the next call.
std::vector<RemainingCopy> delete_known_copies(const std::filesystem::path& dataset,
                                               std::vector<std::string>& notes);

}  // namespace frag
