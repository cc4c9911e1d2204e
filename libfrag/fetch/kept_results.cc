// SPDX-License-Identifier: Apache-2.0
//
// A result is a line of marks, a line with the XXH3 of the rest, and the rest.
#include "libfrag/fetch/kept_results.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/presence.h"
#include "libfrag/dataset/image_places.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr const char* kKeptEnding = ".kept";

// Without a lock, since all writers have the same bytes, and without waiting for the disk.
void replace_kept_file(const fs::path& file, const std::string& head, std::string_view bytes) {
  const fs::path unfinished = file.parent_path() / (random_hex(8) + kKeptEnding);
  make_folders(file.parent_path());
  {
    FileWriter writer(unfinished);
    writer.write(head);
    writer.write(bytes);
    writer.flush();
  }
  std::error_code removed;  // by a command that has ended meanwhile
  fs::rename(unfinished, file, removed);
}

}  // namespace

fs::path KeptResults::file_of(const std::string& key) const {
  return folder_ / (xxh3_128_hex(key) + kKeptEnding);
}

void KeptResults::put(const std::string& key, const std::string& marks, std::string_view bytes) {
  std::call_once(listed_, record_place, PlaceKind::parts, folder_, "");
  replace_kept_file(file_of(key), marks + "\n" + xxh3_128_hex(bytes) + "\n", bytes);
}

bool KeptResults::has(const std::string& key) const {
  std::error_code absent;
  return fs::exists(file_of(key), absent);
}

std::optional<std::string> KeptResults::get(const std::string& key) const {
  std::ifstream file(file_of(key), std::ios::binary);
  std::string marks, digest;
  if (!std::getline(file, marks) || !std::getline(file, digest)) return std::nullopt;
  std::ostringstream rest;
  rest << file.rdbuf();
  return xxh3_128_hex(rest.view()) == digest ? std::optional(std::move(rest).str()) : std::nullopt;
}

void KeptResults::remove() const {
  std::error_code stays;
  if (!fs::exists(folder_, stays)) return;
  fs::remove(table(), stays);
  for (const fs::path& file : files()) fs::remove(file, stays);
  if (fs::remove(folder_, stays)) forget_place(PlaceKind::parts, folder_);
}

std::vector<fs::path> KeptResults::files() const {
  std::vector<fs::path> all = entries_of(folder_);
  std::erase_if(all, [](const fs::path& file) { return file.extension() != kKeptEnding; });
  return all;
}

std::vector<fs::path> KeptResults::files_of(const Marks& withdrawn) const {
  std::vector<fs::path> all = files();
  std::erase_if(all, [&](const fs::path& file) {
    std::ifstream stream(file);
    if (!stream && fs::exists(file))
      throw Error(Errc::io, "no permission to read " + file.string());
    std::string marks;
    std::getline(stream, marks);
    return !has_any_of(marks, withdrawn);
  });
  return all;
}

bool is_kept_result(const fs::path& file) {
  return file.extension() == kKeptEnding && file.parent_path().extension() == ".partial";
}

}  // namespace frag
