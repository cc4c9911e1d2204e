// SPDX-License-Identifier: Apache-2.0
//
// The file that a job's user gets in the end: the network alone, with a module's file next to it.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "libfrag/rounds/job_spec.h"
#include "trainer/data/settings/module_file.h"

namespace frag::trainer {

// Throws what write_final_weights() would, before a job has trained for nothing.
void check_final_weights(const std::filesystem::path& path,
                         const std::optional<ModuleFile>& module);

// `version` is a file of the aggregator, which may also hold the optimizer's averaged memory.
// Throws Errc::usage if another module is already next to `path`, and Errc::io.
void write_final_weights(const std::filesystem::path& path, const std::string& version,
                         const rounds::JobSpec& job, const std::optional<ModuleFile>& module);

}  // namespace frag::trainer
