// SPDX-License-Identifier: Apache-2.0
//
// The user's consents, since the start, to run modules and to use a grid. None is stored in the
// work folder, so a stranger's folder can neither run code nor send images away. Thread-safe.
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
  // Members of a shared project cannot consent; it uses the operator's grid `invitation`, if any.
  Consents(bool is_shared, std::filesystem::path invitation);

  // Guards against code in a model: HttpError 412 if `folder` has a TorchScript module, unless the
  // user `trusts` it in this or an earlier call. In a shared project, any module gives 403.
  void check_module(const std::filesystem::path& folder, bool trusts = false);

  // Sets the grid invitation; null forgets it. Errc::bad_input if invalid; HttpError 403 if shared.
  void take_invitation(const Json& invitation);
  // Returns the address of the grid; empty without an invitation.
  std::string grid_address() const;
  // Returns the file with the grid invitation, for --invitation. HttpError 409 if there is none.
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
