// SPDX-License-Identifier: Apache-2.0
//
// The existing dataset that a cut adds to, and the options that follow from it.
#pragma once

#include <filesystem>
#include <memory>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/cut/cut_options.h"
#include "libfrag/labels/labels.h"

namespace frag {

// Opens the dataset to add images to; null if a new one is to be made. Errc::usage if the folder is
// not a dataset, or if the options contradict the dataset's recipe or storage.
std::unique_ptr<const DatasetFolder> open_existing(const CutOptions& options);

// Call before a cut replaces a dataset. Errc::usage if the folder has files that no dataset has, or
// if its dataset has no source in `files`, so that the cut would not replace its images.
void require_replaceable(const std::filesystem::path& dataset,
                         const std::vector<LabelledFile>& files);

// The options with the storage and anonymity of `old`, which apply to added images too.
CutOptions adopt(CutOptions options, const DatasetFolder& old);

}  // namespace frag
