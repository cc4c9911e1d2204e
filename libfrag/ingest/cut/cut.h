// SPDX-License-Identifier: Apache-2.0
//
// Cuts images by a recipe into a dataset: stores them, groups them, splits them, and only then
// publishes the dataset, in one step.
#pragma once

#include "libfrag/ingest/cut/cut_options.h"

namespace frag {

// A new dataset is built in "NAME.part" and renamed when all of it is on disk; adding to a dataset
// is one step too. After a crash, a full disk (Errc::io) or a stop signal (Errc::interrupted) the
// same command resumes; any other error leaves nothing behind. The same images and recipe give the
// same bytes for any number of threads, interrupted or not.
//
// Errc::usage if the folder contains something else, or a dataset with another recipe or storage;
// Errc::bad_input if no image can be used or a class cannot be split. Shows a progress bar on a
// terminal.
CutResult cut(const CutOptions& options);

// Where a cut writes the groups that it has guessed, if it asks about them.
std::filesystem::path groups_file_of(const std::filesystem::path& dataset);

}  // namespace frag
