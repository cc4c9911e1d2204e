// SPDX-License-Identifier: Apache-2.0
//
// Reads a mask from a NumPy file: an array of numbers, or the entry "masks" of Cellpose's
// NAME_seg.npy. That file is a pickle, but none of its code is run.
#pragma once

#include <memory>
#include <string>

#include "libfrag/labels/masks/stored_mask.h"

namespace frag {

// Parses `bytes`, the contents of a .npy file. Errc::bad_input if they hold no mask.
std::unique_ptr<StoredMask> open_numpy_mask(const std::string& bytes);

}  // namespace frag
