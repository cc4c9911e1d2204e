// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/state_directory.h"

#include <sys/stat.h>
#include <charconv>
#include <cstdio>
#include <optional>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"

namespace frag::aggregator {
namespace {

void make_directory(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (error) throw Error(Errc::io, "create directory " + path.string() + ": " + error.message());
}

void empty_directory(const std::filesystem::path& path) {
  std::error_code error;
  remove_tree(path, error);
  if (error) throw Error(Errc::io, "empty " + path.string() + ": " + error.message());
  make_directory(path);
}

std::string file_of(std::int64_t version) {
  char name[40];
  std::snprintf(name, sizeof name, "%08lld.safetensors", static_cast<long long>(version));
  return name;
}

constexpr std::size_t kKeyBytes = 32;

// Fails if another user owns the directory; fragagg then works as far as that user permits.
void close_to_others(const std::filesystem::path& root) {
  std::error_code ignored;
  std::filesystem::permissions(root, std::filesystem::perms::owner_all, ignored);
}

FileLock lock_directory(const std::filesystem::path& root) {
  make_directory(root);
  close_to_others(root);
  const std::filesystem::path path = root / "lock";
  std::optional<FileLock> lock = FileLock::try_lock(path, {.mode = 0644});
  if (!lock) {
    const std::string holder = FileLock::holder(path);
    throw Error(Errc::refused, "the state directory " + root.string() +
                                   " is in use by another fragagg" +
                                   (holder.empty() ? "" : " (process " + holder + ")"));
  }
  lock->write_holder();
  return std::move(*lock);
}

}  // namespace

std::filesystem::path token_file_in(const std::filesystem::path& root) {
  return root / "tokens.json";
}

StateDirectory::StateDirectory(const std::filesystem::path& root)
    : root_(root), lock_(lock_directory(root)) {
  make_directory(root_ / "weights");
  make_directory(root_ / "memory");
  make_directory(root_ / "steps");
  make_directory(root_ / "queue");
  make_directory(results());
  empty_directory(root_ / "incoming");
  sync_directory(root_);
}

std::string StateDirectory::key() const {
  const std::filesystem::path file = root_ / "key";
  if (!std::filesystem::exists(file)) write_file_atomic(file, random_hex(kKeyBytes));
  return read_file(file, 4096);
}

std::filesystem::path StateDirectory::weights(std::int64_t version) const {
  return root_ / "weights" / file_of(version);
}

std::filesystem::path StateDirectory::memory(std::int64_t version) const {
  return root_ / "memory" / file_of(version);
}

std::filesystem::path StateDirectory::step(std::int64_t version) const {
  return (root_ / "steps" / file_of(version)).replace_extension(".step");
}

std::filesystem::path StateDirectory::queued(std::int64_t job) const {
  return root_ / "queue" / file_of(job);
}

std::filesystem::path StateDirectory::result(const std::string& task,
                                             const std::string& digest) const {
  return results() / (task + "-" + digest + ".safetensors");
}

StateDirectory::Stored StateDirectory::stored() const {
  const auto add = [this](const char* folder, std::map<std::int64_t, std::uint64_t>& bytes) {
    for (const auto& entry : std::filesystem::directory_iterator(root_ / folder)) {
      const std::string name = entry.path().filename().string();
      std::int64_t number = 0;
      struct stat file {};
      if (std::from_chars(name.data(), name.data() + name.size(), number).ec == std::errc() &&
          ::stat(entry.path().c_str(), &file) == 0 && file.st_nlink > 0)
        bytes[number] += static_cast<std::uint64_t>(file.st_size) / file.st_nlink;
    }
  };
  Stored found;
  add("weights", found.of_versions);
  add("memory", found.of_versions);
  add("steps", found.of_versions);
  add("results", found.results_of_jobs);
  add("queue", found.in_queue);
  return found;
}

std::filesystem::path StateDirectory::incoming() {
  return root_ / "incoming" / std::to_string(uploads_.fetch_add(1));
}

}  // namespace frag::aggregator
