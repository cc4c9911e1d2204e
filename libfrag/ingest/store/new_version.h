// SPDX-License-Identifier: Apache-2.0
//
// Makes new tables the next version of a dataset, in one step.
#pragma once

#include <optional>
#include <string>

#include "libfrag/dataset/versions.h"

namespace frag {

// Throws Errc::unavailable if another command has changed the dataset since `old` was opened.
void require_newest(const DatasetFolder& old);

// Replaces `old` by `tables`, whose parent it must be and whose shards must be in its folder, and
// returns the new id. Keeps `old` for `keep_days`; nullopt: deletes all kept versions instead.
// Adds `withdrawn` to the marks of `old`, and drops those of sources in `tables`. Errors as
// require_newest(); Errc::io.
std::string publish_version(const DatasetFolder& old, const Tables& tables,
                            std::optional<double> keep_days, const Marks& withdrawn = {});
// Makes `files`, an earlier version, the current one. Keeps `old` for `keep_days`; nullopt: deletes
// all kept versions instead.
void publish_version(const DatasetFolder& old, const MetadataFiles& files,
                     std::optional<double> keep_days);

// Rewrites the version `old` in place with other groups, splits or order, and returns its id. It
// keeps its parent and withdrawal marks, so undoing the change restores the old id. Only for a
// dataset that is not published to others.
std::string amend_version(const DatasetFolder& old, Tables& tables);

// The days to keep `old` after a new split replaces it by `tables`: the default, or nullopt (do not
// keep) if a group name vanishes that is not part of its source's name, as it may name a patient.
std::optional<double> keep_days_of_split(const DatasetFolder& old, const Tables& tables);

}  // namespace frag
