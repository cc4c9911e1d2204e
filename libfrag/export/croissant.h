// SPDX-License-Identifier: Apache-2.0
//
// A dataset described for catalogues such as Hugging Face and Google's Dataset Search, in the
// format Croissant 1.0 of MLCommons (https://docs.mlcommons.org/croissant).
#pragma once

#include "libfrag/base/json.h"
#include "libfrag/dataset/folder.h"

namespace frag {

// The contents of croissant.json, which belongs into the dataset's folder: what [about] says, the
// files, the table of sources, and the images in the store.
Json croissant(const DatasetFolder& dataset);

}  // namespace frag
