// SPDX-License-Identifier: Apache-2.0
//
// Recognises by their names the files that are channels of one field. Pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/split/united_groups.h"
#include "libfrag/dataset/tables.h"

namespace frag {

// Returns pairs of sources of one class whose names make them channels of one field, such as
// "A01_w1.tif" and "A01_w2.tif". Both lists have an entry per source.
std::vector<SourcePair> pairs_of_channel_files(std::span<const std::string> names,
                                               std::span<const std::uint32_t> classes);

// Returns a warning that suggests a --group if files of one class look like the channels of one
// field but lie in different groups. Otherwise "".
std::string note_on_channel_files(const SourceTable& sources);

// Returns the channel marks, such as "_w1" and "_w2", of `image` and of the other channels of its
// field among the sorted `names`, in that order of names. Empty if it has no other channels.
std::vector<std::string> marks_of_channels(const std::string& image,
                                           const std::vector<std::string>& names);

}  // namespace frag
