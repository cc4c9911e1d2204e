// SPDX-License-Identifier: Apache-2.0
//
// The table of corrected labels, which people may also edit. A correction holds only for the origin
// of classes under which it was made, such as one column of a table.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "server/workbench/settings.h"

namespace frag::workbench {

// By the name of an image below the root: its class; an empty one leaves it out.
using Corrections = std::map<std::string, std::string>;

// None without the file. Errc::bad_input if it is not such a table.
Corrections read_corrections(const std::filesystem::path& file, const Settings& settings);

// nullopt takes the correction back; other rows and columns stay. Errc::bad_input if that is no
// name for a class.
void write_correction(const std::filesystem::path& file, const Settings& settings,
                      const std::string& image, const std::optional<std::string>& class_name);

}  // namespace frag::workbench
