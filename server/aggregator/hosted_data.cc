// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/hosted_data.h"

#include <algorithm>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/http/message.h"

namespace frag::aggregator {
namespace {

namespace fs = std::filesystem;

constexpr const char* kLastFile = "dataset.json";

bool is_copy_id(const std::string& id) {
  return id.size() == 64 && id.find_first_not_of("0123456789abcdef") == std::string::npos;
}

bool is_file_of_dataset(std::string_view name) {
  constexpr std::string_view kStore = "store/";
  constexpr std::size_t kLongest = 32;
  if (name == kLastFile || name == "sources.jsonl" || name == "labels/fragments.bin") return true;
  if (!name.starts_with(kStore)) return false;
  name.remove_prefix(kStore.size());
  return !name.empty() && name.size() <= kLongest && name.front() != '.' &&
         name.find_first_not_of("0123456789abcdefghijklmnopqrstuvwxyz.") == std::string::npos;
}

// Another request may remove a folder meanwhile.
std::vector<fs::path> entries_in(const fs::path& folder) {
  std::vector<fs::path> all;
  std::error_code gone;
  for (fs::directory_iterator entry(folder, gone), end; entry != end; entry.increment(gone))
    all.push_back(entry->path());
  return all;
}

std::uint64_t bytes_below(const fs::path& folder) {
  std::uint64_t sum = 0;
  for (const fs::path& path : entries_in(folder)) {
    std::error_code no_file;
    const std::uint64_t bytes = fs::file_size(path, no_file);
    sum += no_file ? bytes_below(path) : bytes;
  }
  return sum;
}

}  // namespace

fs::path HostedData::folder(const CopyName& copy) const {
  if (copy.owner.empty() || !is_copy_id(copy.id))
    throw http::HttpError(404, "there is no such copy of a dataset");
  return root_ / copy.owner / copy.id;
}

fs::path HostedData::file(const CopyName& copy, const std::string& name) const {
  if (!is_file_of_dataset(name)) throw http::HttpError(404, "a dataset has no file of this name");
  return folder(copy) / name;
}

bool HostedData::is_complete(const CopyName& copy) const {
  return fs::exists(folder(copy) / kLastFile);
}

std::map<std::string, std::uint64_t> HostedData::bytes_of(const std::string& owner) const {
  std::map<std::string, std::uint64_t> bytes;
  if (owner.empty()) return bytes;
  for (const fs::path& copy : entries_in(root_ / owner))
    bytes[copy.filename().string()] = bytes_below(copy);
  return bytes;
}

std::map<std::string, std::uint64_t> HostedData::bytes_by_owner() const {
  std::map<std::string, std::uint64_t> bytes;
  for (const fs::path& owner : entries_in(root_)) bytes[owner.filename()] = bytes_below(owner);
  return bytes;
}

// What a crash leaves is incomplete, so no job can begin with it.
void HostedData::remove(const CopyName& copy) const {
  const fs::path place = folder(copy);
  std::error_code error;
  fs::remove(place / kLastFile, error);
  if (!error) remove_tree(place, error);
  if (error) throw Error(Errc::io, "remove " + place.string() + ": " + error.message());
}

void HostedData::expire(std::chrono::seconds age,
                        const std::function<bool(const CopyName&)>& is_needed) const {
  const auto is_recent = [age](const fs::path& path) {
    std::error_code gone;
    return fs::last_write_time(path, gone) + age > fs::file_time_type::clock::now();
  };
  for (const fs::path& owner : entries_in(root_)) {
    for (const fs::path& place : entries_in(owner)) {
      const CopyName copy{owner.filename(), place.filename()};
      if (is_copy_id(copy.id) && !is_recent(place) &&
          std::ranges::none_of(entries_in(place), is_recent) && !is_needed(copy))
        remove(copy);
    }
  }
}

}  // namespace frag::aggregator
