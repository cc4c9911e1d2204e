// SPDX-License-Identifier: Apache-2.0
//
// Brings the dataset in a model's folder in line with the images.
#pragma once

#include "libfrag/ingest/cut/cut_options.h"
#include "libfrag/labels/labels.h"

namespace frag::trainer {

// Whether the dataset has none of the names in `scan`, but may be replaced: all images have moved,
// or `force` allows it. Errc::usage if it is one of other images, or has foreign files.
bool holds_renamed(const std::filesystem::path& dataset, const SourceScan& scan, bool force);

// Updates the dataset if it was cut in the same way, so that its sources keep their splits, or else
// cuts it. Either way it then has just the images, classes and groups that a cut would give it, in
// the same order.
CutResult cut_or_update(const CutOptions& options);

}  // namespace frag::trainer
