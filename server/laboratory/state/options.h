// SPDX-License-Identifier: Apache-2.0
//
// What the operator has given to `frag laboratory`, and the files of its state folder. A value.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::workbench {

struct LaboratoryOptions {
  // `json` has the keys that tools/laboratory.cc writes. Paths become canonical. Errc::not_found
  // and Errc::usage if they cannot serve.
  explicit LaboratoryOptions(const Json& json);

  std::filesystem::path state;
  std::string address, device, encoder;
  int port = 0, tls_port = 0;
  bool is_behind_proxy = false;
  bool asks_for_gpus = false;  // --device was given, and is not cpu
  std::filesystem::path certificate, key, grid;
  std::vector<std::filesystem::path> offers, programs;
  std::filesystem::path records;  // with the log; empty: usual_records()
  std::uint64_t quota = 0, min_free = 0;
  std::uint64_t disk = 0;  // most bytes of all projects; 0: what the disk has
  double task_minutes = 0;
  std::uint64_t task_memory = 0;

  std::filesystem::path projects() const { return state / "projects"; }
  std::filesystem::path encoders() const { return state / "encoders"; }
  // A copy of `grid` that stays in one place, because the records of copies on the grid name it.
  std::filesystem::path invitation() const { return state / "grid.json"; }
};

inline constexpr const char *kLaboratoryFile = "laboratory.json", *kPeopleFile = "tokens.json";
// While the server runs, it has the `url` and the `token` for the operator's commands.
inline constexpr const char* kOperatorFile = "operator.json";

// Absolute, without links and without a final slash. It need not exist.
std::filesystem::path full_folder(const std::filesystem::path& path);

// A digest of the laboratory's key, which tells nothing about those for other purposes.
std::string secret_of(const std::filesystem::path& state, const std::string& purpose);

// The folder of the log, as the last start has recorded it, or else usual_records().
std::filesystem::path records_of(const std::filesystem::path& state);
// In the user's own state folder, where a restore does not reach. A copy of the laboratory at
// another path has other records, so that a trial of a backup does not act on the original.
// For a user without a home, it is a folder in `state`.
std::filesystem::path usual_records(const std::filesystem::path& state);

}  // namespace frag::workbench
