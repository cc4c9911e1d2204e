// SPDX-License-Identifier: Apache-2.0
//
// The application for one platform, as BOINC's update_versions reads it: a folder that is named
// after the platform, with the files and their list, version.xml.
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

// Fills such a folder.
class AppVersionWriter {
 public:
  explicit AppVersionWriter(std::filesystem::path folder);

  // Both return the name that the file gets. finish() adds the one that clients start.
  std::string add(const std::string& name, std::string_view bytes);
  std::string finish(const std::string& name, std::string_view bytes);

 private:
  std::filesystem::path folder_;
  std::vector<std::string> files_;
};

// The text of version.xml. Clients download `others` compressed.
std::string file_list(const std::string& main_program, const std::vector<std::string>& others);

// The files that the folder's list names. Errc::bad_input if there is no such list.
std::vector<std::string> listed_files(const std::filesystem::path& folder);

// Copies a folder that a writer has filled, with any signatures (FILE.sig). Errc::bad_input if a
// file is missing or was changed.
void copy_app_version(const std::filesystem::path& from, const std::filesystem::path& to);

// Of the listed files.
std::uint64_t bytes_of_app_version(const std::filesystem::path& folder);

// Writes a file that everyone may run.
void write_executable(const std::filesystem::path& path, std::string_view bytes);

}  // namespace frag::bridge
