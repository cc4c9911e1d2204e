// SPDX-License-Identifier: Apache-2.0
//
// What the user has allowed since the workbench started. None of it is in the work folder, so a
// stranger's folder can neither run code nor send images away. Thread-safe.
#pragma once

#include <filesystem>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "libfrag/base/json.h"
#include "libfrag/base/temporary_folder.h"

namespace frag::workbench {

inline constexpr const char* kModuleFile = "module.pt";

class Consents {
 public:
  // Members of a shared project cannot consent for its machine. It has that `invitation`, or none.
  Consents(bool is_shared, std::filesystem::path invitation);

  // HttpError 412 if a TorchScript module lies in `folder`, unless the user `trusts` it now or has
  // done so before; 403 if it is shared.
  void check_module(const std::filesystem::path& folder, bool trusts = false);

  // Null forgets it. Errc::bad_input if it is no invitation to a grid; HttpError 403 if shared.
  void take_invitation(const Json& invitation);
  // Empty without an invitation.
  std::string grid_address() const;
  // HttpError 409 without one.
  std::filesystem::path invitation_file() const;

 private:
  const bool is_shared_;
  const std::filesystem::path given_invitation_;
  mutable std::mutex mutex_;
  std::set<std::string> modules_;  // digests
  std::optional<TemporaryFolder> secrets_;
  std::string address_;
};

}  // namespace frag::workbench
