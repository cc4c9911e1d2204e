// SPDX-License-Identifier: Apache-2.0
//
// Estimates the cost of cutting and exporting on this machine from a few images. Private to plans.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/ingest/cut/plan.h"
#include "libfrag/ingest/read/examine.h"
#include "libfrag/labels/labels.h"

namespace frag {

// `planned` is the catalogue of the dataset that would be made; `entries` are the image entries of
// its sources. nullopt if no source can be measured because all are too large or damaged. Adds the
// images that turn out to be unusable to `unusable`. Single-threaded.
std::optional<PlanCost> measure_cost(const Catalog& planned, bool searches,
                                     std::span<const LabelledFile* const> entries,
                                     std::vector<UnusedImage>& unusable);

}  // namespace frag
