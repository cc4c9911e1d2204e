// SPDX-License-Identifier: Apache-2.0
//
// Brings the dataset in a model's folder in line with the images.
#pragma once

#include "libfrag/ingest/cut/cut_options.h"
#include "libfrag/labels/labels.h"

namespace frag::trainer {

// Whether `dataset` has no file name of `scan`, but may be replaced, because its images were
// renamed or `force` is set. Errc::usage if it is a dataset of other images, or has foreign files.
bool holds_renamed(const std::filesystem::path& dataset, const SourceScan& scan, bool force);

// Updates the dataset if it was cut with the same settings, so that its sources keep their splits;
// else cuts it anew. Either way, its images, classes, groups and order are those of a fresh cut.
CutResult cut_or_update(const CutOptions& options);

}  // namespace frag::trainer
