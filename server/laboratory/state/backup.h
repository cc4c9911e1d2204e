// SPDX-License-Identifier: Apache-2.0
//
// Copies a laboratory's state folder while its server runs, and checks a copy.
#pragma once

#include <filesystem>

#include "server/laboratory/state/action_log.h"

namespace frag::workbench {

// Lists the digest and time of each file of a backup, until a server starts on that backup.
inline constexpr const char* kBackupFile = "backup.json";

// Copies `state` to `target`: a consistent snapshot of each project, without what its commands can
// compute again. Returns the numbers of `projects`, `files` and `bytes`. Errc::usage unless
// `target` is a new or empty folder outside `state`; Errc::io.
Json back_up(const std::filesystem::path& state, const std::filesystem::path& target,
             ActionLog& log);

// Checks that a state folder can be read, and that a backup matches its digests; changes nothing.
// Returns the `problems`, and as `notes` what the next start will repeat from the log.
Json check_state(const std::filesystem::path& state);

}  // namespace frag::workbench
