// SPDX-License-Identifier: Apache-2.0
//
// Reads options from a TOML file, one per line: `weight_decay = 0.01` means --weight-decay 0.01.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/formats/toml.h"

namespace frag::cli {

struct Setting {
  std::string key;
  std::vector<std::string> values;  // as on a command line
  std::string where;                // "fit.toml:3", for messages
  bool has_number = false;          // at least one value is a number in the file
  bool is_list = false;
  bool has_boolean = false;  // only an option whose value is named BOOL takes one
};

// Errc::bad_input if the value is not a string, a number, a boolean or a list of these.
Setting setting_of(const TomlEntry& entry);

// A string or a number as written on a command line.
std::string text_of(const Json& scalar);

// The settings in the order of the file. Messages call the file `name`. Errc::bad_input, with file
// and line, for invalid TOML and for a value that is not a string, a number, a boolean or a list of
// these.
std::vector<Setting> parse_settings(std::string_view toml, const std::string& name);

// Reads a file of at most 1 MiB. Errors as parse_settings() and read_file().
std::vector<Setting> read_settings(const std::filesystem::path& path);

}  // namespace frag::cli
