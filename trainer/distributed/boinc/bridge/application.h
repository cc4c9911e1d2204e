// SPDX-License-Identifier: Apache-2.0
//
// PROJECT/apps/fragtrain/VERSION/PLATFORM: what a project offers its hosts. They get the newest
// version of their platform.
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

  // Adds version 1.0 for all platforms.
  void add_script() const;
  // Packs this machine's fragtrain. If there is none to pack, tells a note, and adds version 1.0
  // unless the project has a version.
  void add_own() const;
  // Adds the platforms in a folder of pack_application(). Errc::bad_input if it has none.
  void add_packed(const std::filesystem::path& folder) const;

  // A line for each platform with a version: what its hosts get, and what they need.
  std::string summary() const;

 private:
  std::filesystem::path newest(const std::string& platform) const;
  void take(const std::filesystem::path& staged) const;

  std::filesystem::path folder_;
};

}  // namespace frag::bridge
