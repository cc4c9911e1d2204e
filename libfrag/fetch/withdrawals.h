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

// Deletes the source images with these withdrawal marks from `cache`. Errc::io.
void forget_withdrawn_sources(const Marks& marks, const FileCache& cache);

// For readers of mirrors: deletes the withdrawn images from all caches, and warns of failures.
void forget_in_caches(const Marks& marks);

// Returns the places of images that `folder` is or holds: results, a study, a site, features or
// stopped predictions. Errc::usage if the folder is none of these, so a withdrawal cannot clear it.
std::vector<ImagePlace> places_at(const std::filesystem::path& folder);

struct Clearing {
  Marks marks;
  std::filesystem::path dataset{};  // the dataset being withdrawn from; the caller changes it
  std::vector<ImagePlace> given{};  // places to clear besides the default and the recorded ones
  bool dry_run = false;
};

struct Cleared {
  std::uint64_t feature_files = 0;
  std::vector<std::string> notes{};
  std::vector<std::string> problems{};  // why a place was not cleared, or could not be checked
  std::vector<ImagePlace> named{};      // places that may hold the images; the user must clear them
};

Cleared clear_places(const Clearing& clearing);

struct RemainingCopy {
  KnownCopy copy;
  std::string reason;
};

// Deletes the copies that commands have made of the dataset for training, and appends what it did
// to `notes`. Returns the copies that it failed to delete; they stay listed for the next call.
std::vector<RemainingCopy> delete_known_copies(const std::filesystem::path& dataset,
                                               std::vector<std::string>& notes);

}  // namespace frag
