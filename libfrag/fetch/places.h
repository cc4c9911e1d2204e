// SPDX-License-Identifier: Apache-2.0
//
// The places of a dataset that a user names: a folder, WebDataset tars or mirrors.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/dataset/source_store.h"

namespace frag {

// Whether a place is the address of a mirror; otherwise it is a folder or file.
bool is_mirror(const std::string& place);

// A dataset on the local disk, or the mirrors to ask for it.
struct OpenedPlaces {
  std::unique_ptr<const SourceStore> local;  // null: use the mirrors
  std::vector<std::string> mirrors;          // not contacted yet
  std::vector<std::string> notes;            // places that were skipped, one line each
};

// Opens one dataset folder, or WebDataset tars (see names_shards() in local_shards.h), or lists one
// or more mirrors (http://, https:// or ftp:// URLs). If `dataset_id` is not empty:
//   a folder or tars of another dataset: Errc::refused;
//   folders may be mixed with mirrors: the first folder that contains the dataset is opened and the
//   mirrors are not needed; folders that do not contain it are named in the notes.
// Errc::not_found if a folder does not exist; Errc::usage if there is no place or a wrong mix.
OpenedPlaces open_places(const std::vector<std::string>& places,
                         const std::string& dataset_id = "");

// The error of mirrors that were asked after these places were skipped.
Error with_notes(const Error& error, const std::vector<std::string>& notes);

// The dataset's source images; those on mirrors are fetched on demand and kept in the cache folder
// that all programs share. Errors as open_places(); Errc::unavailable if no mirror answers;
// Errc::usage if the mirrors have packed shards only.
std::unique_ptr<const SourceStore> open_store(const std::vector<std::string>& places,
                                              const std::string& dataset_id = "");

}  // namespace frag
