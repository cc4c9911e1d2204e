// SPDX-License-Identifier: Apache-2.0
//
// Writes and copies a BOINC application for one platform, as update_versions reads it: a folder
// that is named after the platform, with the files and their list, version.xml.
//
// A file of a project may never change, so its name ends with a digest. Versions thus share their
// equal files, and hosts download only the others.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace frag::bridge {

inline constexpr char kFileList[] = "version.xml";

// Writes the files of a BOINC application version, and their list version.xml, into a folder.
class AppVersionWriter {
 public:
  explicit AppVersionWriter(std::filesystem::path folder);

  // Writes an executable file, and returns its name in the folder: `name` with a digest appended.
  std::string add(const std::string& name, std::string_view bytes);
  // Adds the main program, which clients start, and writes version.xml. Returns the program's name.
  std::string finish(const std::string& name, std::string_view bytes);

 private:
  std::filesystem::path folder_;
  std::vector<std::string> files_;
};

// The text of version.xml for these files. It makes clients download `others` compressed.
std::string file_list(const std::string& main_program, const std::vector<std::string>& others);

// The file names in the version.xml of `folder`. Errc::bad_input if that is missing or damaged.
std::vector<std::string> listed_files(const std::filesystem::path& folder);

// Copies an application version with any signatures (FILE.sig). Errc::bad_input if a listed file is
// missing or does not match the digest in its name.
void copy_app_version(const std::filesystem::path& from, const std::filesystem::path& to);

// The total size of the files that the version.xml of `folder` lists.
std::uint64_t bytes_of_app_version(const std::filesystem::path& folder);

void write_executable(const std::filesystem::path& path, std::string_view bytes);

}  // namespace frag::bridge
