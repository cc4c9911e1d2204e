// SPDX-License-Identifier: Apache-2.0
//
// The files that are the channels of one field, as the commands join them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/ingest/read/channel_files.h"
#include "server/workbench/project/settings.h"

namespace frag::workbench {

// The fields that a command would find if it were given any of the folders in these names. Those of
// outer folders come first, and a file may be in several.
std::vector<ChannelField> fields_at_any_depth(const std::vector<std::string>& names,
                                              const std::vector<std::string>& marks);

// The file with that name below `folder`, with the `channel_files` of its field if it has all.
// Thread-safe.
LabelledFile field_of(const std::filesystem::path& folder, const std::string& name,
                      const Settings& settings);

// Links `to`/`name` to that file, and likewise its other channels. Returns the links.
LabelledFile link_field(const std::filesystem::path& folder, const std::string& name,
                        const Settings& settings, const std::filesystem::path& to);

// If most of these sorted names of images look like channels: their `marks` for `channel_files`,
// how many `fields` these make, the `files` of one, and whether that `is_likely`. Otherwise null.
Json offer_to_join(const std::vector<std::string>& names);

}  // namespace frag::workbench
