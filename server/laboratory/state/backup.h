// SPDX-License-Identifier: Apache-2.0
//
// Copies a laboratory's state folder while its server runs, and checks a copy.
#pragma once

#include <filesystem>

#include "server/laboratory/state/action_log.h"

namespace frag::workbench {

// In a backup, until a server starts on it: the digest of each file.
inline constexpr const char* kBackupFile = "backup.json";

// Each project is copied as it was at one moment, without what its commands can compute again.
// Returns the numbers of `projects`, `files` and `bytes`. Errc::usage unless `target` is a new or
// empty folder outside `state`; Errc::io.
Json back_up(const std::filesystem::path& state, const std::filesystem::path& target,
             ActionLog& log);

// Changes nothing. Returns the `problems`, and as `notes` what the next start will do.
Json check_state(const std::filesystem::path& state);

}  // namespace frag::workbench
