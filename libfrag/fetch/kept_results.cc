// SPDX-License-Identifier: Apache-2.0
//
// A result is a line of marks, a line with the XXH3 of the rest, and the rest.
#include "libfrag/fetch/kept_results.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/user_cache.h"
#include "libfrag/fetch/withdrawals.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr const char* kKeptEnding = ".kept";

// None if the folder is gone.
std::vector<fs::path> kept_files_in(const fs::path& folder) {
  std::vector<fs::path> files;
  std::error_code gone;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, gone)) {
    if (entry.path().extension() == kKeptEnding) files.push_back(entry.path());
  }
  return files;
}

// Empty if the user has no home.
fs::path list_of_predictions() {
  const fs::path home = user_state_home();
  return home.empty() ? home : home / "libfrag" / "predictions";
}

std::string full_path_of(const fs::path& folder) {
  return fs::weakly_canonical(fs::absolute(folder)).string();
}

fs::path listing_of(const fs::path& folder) {
  return list_of_predictions() / (xxh3_128_hex(full_path_of(folder)) + kKeptEnding);
}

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

bool is_of_withdrawn(const fs::path& file, const Marks& marks) {
  std::string line;
  std::getline(std::ifstream(file), line);
  return std::ranges::any_of(split_text(line, ' '),
                             [&](const std::string& one) { return marks.contains(one); });
}

}  // namespace

fs::path KeptResults::file_of(const std::string& key) const {
  return folder_ / (xxh3_128_hex(key) + kKeptEnding);
}

void KeptResults::put(const std::string& key, const std::string& marks, std::string_view bytes) {
  std::call_once(listed_, [this] {
    try {
      if (!list_of_predictions().empty())
        replace_kept_file(listing_of(folder_), full_path_of(folder_), "");
    } catch (const Error& error) {
      tell({.kind = Event::Kind::status,
            .text = "frag withdraw will not find " + folder_.string() + ": " + error.what(),
            .is_detail = true});
    }
  });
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

void KeptResults::erase(const std::string& key) const {
  std::error_code absent;
  fs::remove(file_of(key), absent);
}

void KeptResults::remove() const {
  std::error_code stays;
  if (!fs::exists(folder_, stays)) return;
  fs::remove(table(), stays);
  for (const fs::path& file : kept_files_in(folder_)) fs::remove(file, stays);
  if (fs::remove(folder_, stays)) fs::remove(listing_of(folder_), stays);
}

bool is_kept_result(const fs::path& file) {
  return file.extension() == kKeptEnding && file.parent_path().extension() == ".partial";
}

void forget_withdrawn_results(const Marks& marks) {
  for (const fs::path& listing : kept_files_in(list_of_predictions())) {
    std::string folder;
    std::getline(std::ifstream(listing), folder, '\0');
    const KeptResults kept(folder);
    std::vector<fs::path> files = kept_files_in(folder);
    const bool has_ended = files.empty() && !folder.empty();  // its copies may show any image
    std::erase_if(files, [&](const fs::path& file) { return !is_of_withdrawn(file, marks); });
    if (files.empty() && !has_ended) continue;
    if (!has_ended) files.insert(files.begin(), kept.table());
    for (const fs::path& file : files) {
      std::error_code failure;
      fs::remove(file, failure);
      if (failure) throw Error(Errc::io, "delete " + file.string() + ": " + failure.message());
    }
    std::vector<std::string> notes;
    for (const auto& [copy, reason] : delete_known_copies(kept.original_of_copies(), notes))
      tell_warning(describe(copy) + ", of a prediction that was stopped, remains: " + reason +
                   "; delete it with fragtrain job stop and fragtrain job remove");
    if (!has_ended)
      notes.push_back("deleted what " + folder +
                      " had kept of them; maps that were written remain");
    std::ranges::for_each(notes, tell_status);
  }
}

}  // namespace frag
