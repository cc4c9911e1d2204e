// SPDX-License-Identifier: Apache-2.0
//
// Gives new files in a dataset the dataset's permissions, whatever the umask and the permissions of
// the images, so that a server that runs as another user can still read them.
#pragma once

#include <filesystem>
#include <string_view>

namespace frag {

// Gives the file `path` the permissions of dataset.json. A folder gets those of the dataset's
// folder, and its contents are treated likewise. Warns if the dataset's Unix group loses access.
void give_permissions_of(const std::filesystem::path& dataset, const std::filesystem::path& path);

// Atomically writes the file `name` in the dataset's folder, with the dataset's permissions.
void write_into_dataset(const std::filesystem::path& dataset, const char* name,
                        std::string_view bytes);

}  // namespace frag
