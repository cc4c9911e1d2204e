// SPDX-License-Identifier: Apache-2.0
//
// Proposes the classes in a set of masks (docs/reference/survey.md). Thread-safe.
#pragma once

#include <filesystem>

#include "libfrag/ingest/survey/label_source.h"
#include "libfrag/ingest/survey/survey_terms.h"

namespace frag {

// Reads `masks`, and proposes `values`, `rest` and `blank` unless `scope` states them, or asks.
FolderSurvey survey_masks(const std::filesystem::path& folder, const LabelSource& masks,
                          const LabelScope& scope);

}  // namespace frag
