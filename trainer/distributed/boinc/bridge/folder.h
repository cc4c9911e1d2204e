// SPDX-License-Identifier: Apache-2.0
//
// PROJECT/fragboinc: the bridge's files in a BOINC project. Only the project's user may read them.
//
//   state.json   see state.h
//   lock         held by the one bridge that runs
//   weights/     the versions that open units start from, by their staged names
//   results/     UNIT.safetensors: a result that the aggregator does not have yet; UNIT.failed
#pragma once

#include <filesystem>
#include <string>

namespace frag::bridge {

struct Folder {
  std::filesystem::path project;

  std::filesystem::path path() const { return project / "fragboinc"; }
  std::filesystem::path state() const { return path() / "state.json"; }
  std::filesystem::path lock() const { return path() / "lock"; }
  std::filesystem::path weights() const { return path() / "weights"; }
  std::filesystem::path results() const { return path() / "results"; }
};

// Throws Errc::usage, saying what to do, unless `project` was prepared.
Folder open_folder(const std::filesystem::path& project);

}  // namespace frag::bridge
