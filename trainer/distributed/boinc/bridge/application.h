// SPDX-License-Identifier: Apache-2.0
//
// Manages PROJECT/apps/fragtrain/VERSION/PLATFORM, the application that a BOINC project offers. A
// host gets the newest version for its platform.
//
// Version 1.0 is a script that starts the host's own fragtrain. Packed applications are 2.0, 3.0
// and so on; one that equals the newest of its platform adds no version.
#pragma once

#include <filesystem>
#include <string>

namespace frag::bridge {

class Application {
 public:
  explicit Application(const std::filesystem::path& project);

  // Adds version 1.0 for all platforms: a script that starts the host's own fragtrain.
  void add_script() const;
  // Packs the installed fragtrain and adds it as a version. If it cannot be packed, logs a note,
  // and calls add_script() unless the project already has a version.
  void add_own() const;
  // Adds each platform that pack_application() wrote to `folder`. Errc::bad_input if there is none.
  void add_packed(const std::filesystem::path& folder) const;

  // A line for each platform with a version: what its hosts get, and what they need.
  std::string summary() const;

 private:
  std::filesystem::path newest(const std::string& platform) const;
  void take(const std::filesystem::path& staged) const;

  std::filesystem::path folder_;
};

}  // namespace frag::bridge
