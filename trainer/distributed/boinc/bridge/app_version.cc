// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/app_version.h"

#include <algorithm>
#include <pugixml.hpp>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"

namespace frag::bridge {
namespace {

namespace fs = std::filesystem;

std::string ending_of(std::string_view bytes) {
  return "-" + xxh3_128_hex(bytes).substr(0, 16);
}

std::string listed_file(const std::string& name, const std::string& flag) {
  return "<file>\n<physical_name>" + name + "</physical_name>\n" + flag + "\n</file>\n";
}

}  // namespace

AppVersionWriter::AppVersionWriter(fs::path folder) : folder_(std::move(folder)) {
  make_folders(folder_);
}

std::string AppVersionWriter::add(const std::string& name, std::string_view bytes) {
  std::string file = name + ending_of(bytes);
  std::ranges::replace(file, '+', 'x');  // some web servers read it as a blank
  write_executable(folder_ / file, bytes);
  return files_.emplace_back(file);
}

std::string AppVersionWriter::finish(const std::string& name, std::string_view bytes) {
  const std::vector<std::string> others = files_;
  std::string main_program = add(name, bytes);
  write_file_atomic(folder_ / kFileList, file_list(main_program, others));
  return main_program;
}

std::string file_list(const std::string& main_program, const std::vector<std::string>& others) {
  std::string text = "<version>\n" + listed_file(main_program, "<main_program/>");
  for (const std::string& file : others) text += listed_file(file, "<gzip/>");
  return text + "<api_version>7.20.5</api_version>\n<needs_network/>\n</version>\n";
}

std::vector<std::string> listed_files(const fs::path& folder) {
  pugi::xml_document list;
  std::vector<std::string> files;
  if (list.load_file((folder / kFileList).c_str())) {
    for (const pugi::xml_node file : list.child("version").children("file"))
      files.emplace_back(file.child_value("physical_name"));
  }
  const auto is_plain = [](const std::string& name) { return !name.contains('/'); };
  if (!files.empty() && std::ranges::all_of(files, is_plain)) return files;
  throw Error(Errc::bad_input, (folder / kFileList).string() +
                                   " is missing or damaged; copy or pack the application again");
}

void copy_app_version(const fs::path& from, const fs::path& to) {
  make_folders(to);
  for (const std::string& file : listed_files(from)) {
    const std::string bytes = fs::is_regular_file(from / file) ? read_file(from / file) : "";
    if (!file.ends_with(ending_of(bytes))) {
      throw Error(
          Errc::bad_input,
          (from / file).string() + " is missing or damaged; copy or pack the application again");
    }
    write_executable(to / file, bytes);
    const std::string signature = file + ".sig";
    if (fs::exists(from / signature))
      write_file_atomic(to / signature, read_file(from / signature));
  }
  write_file_atomic(to / kFileList, read_file(from / kFileList));
}

std::uint64_t bytes_of_app_version(const fs::path& folder) {
  std::uint64_t bytes = 0;
  for (const std::string& file : listed_files(folder)) bytes += FileReader(folder / file).size();
  return bytes;
}

void write_executable(const fs::path& path, std::string_view bytes) {
  write_file_atomic(path, bytes);
  fs::permissions(path, fs::perms(0755));
}

}  // namespace frag::bridge
