// SPDX-License-Identifier: Apache-2.0
//
// Finds the files that are the channels of one field of view, as the commands join them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/ingest/read/channel_files.h"
#include "server/workbench/project/settings.h"

namespace frag::workbench {

// Groups the file `names` into fields by the channel `marks`, once for each folder in the names, as
// a command on that folder would. Outer folders come first, and a file may be in several fields.
std::vector<ChannelField> fields_at_any_depth(const std::vector<std::string>& names,
                                              const std::vector<std::string>& marks);

// Returns the entry for folder/name, with `channel_files` if its field is complete. Thread-safe.
LabelledFile field_of(const std::filesystem::path& folder, const std::string& name,
                      const Settings& settings);

// Makes links in `to` for folder/name and its other channel files. Returns an entry with the links.
LabelledFile link_field(const std::filesystem::path& folder, const std::string& name,
                        const Settings& settings, const std::filesystem::path& to);

// Proposes to join files as channels if at least half of the sorted `names` fit; else null. Returns
// the `marks` for `channel_files`, the number of `fields`, the `files` of one, and `is_likely`.
Json propose_channel_files(const std::vector<std::string>& names);

}  // namespace frag::workbench
