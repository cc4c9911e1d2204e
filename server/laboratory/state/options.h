// SPDX-License-Identifier: Apache-2.0
//
// The options of `frag laboratory`, and the names of the files in its state folder.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::workbench {

struct LaboratoryOptions {
  // Reads the keys that tools/laboratory.cc writes, and makes paths absolute. Errc::not_found for a
  // missing path, Errc::usage for an unsuitable one, Errc::unavailable if a new --offer hangs.
  explicit LaboratoryOptions(const Json& json);

  std::filesystem::path state;
  std::string address, device, encoder;
  int port = 0, tls_port = 0;
  bool is_behind_proxy = false;
  bool asks_for_gpus = false;  // --device was given, and is not cpu
  std::filesystem::path certificate, key, grid;
  std::vector<std::filesystem::path> offers, programs;
  std::filesystem::path records;  // the folder of the action log; empty: default_log_folder()
  std::uint64_t quota = 0, min_free = 0;  // default bytes per project; bytes to keep free on disk
  std::uint64_t disk = 0;                 // most bytes of all projects together; 0: no limit
  double task_minutes = 0;
  std::uint64_t task_memory = 0;

  std::filesystem::path projects() const { return state / "projects"; }
  std::filesystem::path encoders() const { return state / "encoders"; }
  // The copy of the invitation `grid`. Its path is fixed, since the records of grid copies name it.
  std::filesystem::path invitation() const { return state / "grid.json"; }
};

inline constexpr const char *kLaboratoryFile = "laboratory.json", *kPeopleFile = "tokens.json";
// The file in which a running server leaves its `url` and `token` for the operator's commands.
inline constexpr const char* kOperatorFile = "operator.json";

// Returns `path` made absolute, with links resolved and no final slash. It need not exist.
std::filesystem::path full_folder(const std::filesystem::path& path);

// Derives a secret for `purpose` from the laboratory's key. It reveals no other purpose's secret.
std::string secret_of(const std::filesystem::path& state, const std::string& purpose);

// Returns the folder of the action log as the last start has recorded it, or else
// default_log_folder().
std::filesystem::path records_of(const std::filesystem::path& state);
// Returns the default folder of the action log: below the user's XDG state folder, which a restore
// does not reach, or in `state` for a user without a home. A copy of the laboratory at another path
// gets another folder, so that trying out a backup does not act on the original.
std::filesystem::path default_log_folder(const std::filesystem::path& state);

}  // namespace frag::workbench
