// SPDX-License-Identifier: Apache-2.0
//
// How the workbench runs fragtrain, and reads what it has said.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace frag::workbench {

// It ends with this thread, and first waits for the end of one with that `lock` that a killed
// workbench has left.
std::vector<std::string> guarded(std::vector<std::string> command, const std::string& lock);

// The last 16 KiB; empty without the file.
std::string end_of_log(const std::filesystem::path& log);

// The program's last message, or how it ended.
std::string why_it_failed(int status, const std::string& output);

}  // namespace frag::workbench
