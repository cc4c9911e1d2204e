// SPDX-License-Identifier: Apache-2.0
//
// Recognises by their names the files that are channels of one field. Pure functions.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/tables.h"

namespace frag {

// Files of one class whose names make them channels of one field, but that lie in several groups.
struct TornChannels {
  std::string statement;           // the finding with an example, for a message
  std::size_t fields = 0;          // the number of such fields
  std::string expression;          // a --group that keeps each field whole; empty if none does
  std::vector<std::string> marks;  // of the first field, as from marks_of_channels()
};

// Returns nothing if no field is divided. `names` and `groups` have an entry for each of `sources`.
std::optional<TornChannels> find_torn_channels(std::span<const std::string> names,
                                               std::span<const std::string> groups,
                                               const SourceTable& sources);

// Returns a warning that suggests a --group if files of one class look like the channels of one
// field but lie in different groups. Otherwise "".
std::string note_on_channel_files(const SourceTable& sources);

// Returns the channel marks, such as "_w1" and "_w2", of `image` and of the other channels of its
// field among the sorted `names`, in that order of names. Empty if it has no other channels.
std::vector<std::string> marks_of_channels(const std::string& image,
                                           const std::vector<std::string>& names);

}  // namespace frag
