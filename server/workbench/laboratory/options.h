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
  std::filesystem::path certificate, key, grid;
  std::vector<std::filesystem::path> offers, programs;
  std::uint64_t quota = 0;

  std::filesystem::path projects() const { return state / "projects"; }
  std::filesystem::path encoders() const { return state / "encoders"; }
  // A copy of `grid` that stays in one place, because the records of copies on the grid name it.
  std::filesystem::path invitation() const { return state / "grid.json"; }
};

inline constexpr const char *kLaboratoryFile = "laboratory.json", *kPeopleFile = "tokens.json";

}  // namespace frag::workbench
