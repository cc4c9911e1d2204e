// SPDX-License-Identifier: Apache-2.0
//
// Makes new tables the next version of a dataset, in one step.
#pragma once

#include <optional>
#include <string>

#include "libfrag/dataset/versions.h"

namespace frag {

// Errc::unavailable if the folder of `old` has another version by now.
void require_newest(const DatasetFolder& old);

// Replaces `old` by `tables`, whose parent it must be and whose shards must be in its folder, and
// returns the new id. Keeps `old` for `keep_days`; nullopt: deletes all kept versions instead.
// Adds `withdrawn` to the marks of `old`, and drops those of sources in `tables`. Errors as
// require_newest(); Errc::io.
std::string publish_version(const DatasetFolder& old, const Tables& tables,
                            std::optional<double> keep_days, const Marks& withdrawn = {});
// The same for a version that the dataset had before.
void publish_version(const DatasetFolder& old, const MetadataFiles& files,
                     std::optional<double> keep_days);

// Gives the version `old` other groups, splits or order, in place. It keeps its parent and its
// marks, so undoing the change restores its id. Only for a dataset that is not published. Returns
// the id.
std::string amend_version(const DatasetFolder& old, Tables& tables);

// How long `old` is kept when a new split gives it `tables`. nullopt if names of groups disappear
// that are not part of their source's name: they may be names of patients.
std::optional<double> keep_days_of_split(const DatasetFolder& old, const Tables& tables);

}  // namespace frag
