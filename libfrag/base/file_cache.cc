// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/file_cache.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <string_view>
#include <thread>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/presence.h"
#include "libfrag/base/text.h"
#include "libfrag/base/user_cache.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

// The bytes in a cache, in a file that all its processes share. Locked while the object exists.
// Not a FileLock, whose file would have to be opened twice more for each cached file.
class SharedTotal {
 public:
  static constexpr std::size_t kBytes = 20;

  // Gives up after `patience`, because the process that has the lock may be suspended.
  SharedTotal(const fs::path& folder, std::chrono::milliseconds patience) {
    const fs::path path = folder / ".size";
    fd_ = ::open(path.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC);
    if (fd_ < 0) {
      fd_ = ::open(path.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
      struct stat shared {};  // every user who may add files must count them
      if (fd_ >= 0 && ::stat(folder.c_str(), &shared) == 0) ::fchmod(fd_, shared.st_mode & 0666);
    }
    const auto end = std::chrono::steady_clock::now() + patience;
    while (fd_ >= 0 && ::flock(fd_, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
      if (std::chrono::steady_clock::now() >= end) ::close(std::exchange(fd_, -1));
      if (fd_ >= 0) std::this_thread::sleep_for(std::chrono::microseconds(200));
    }
  }
  // A copy of this process may have the file open too, so closing it would not end the lock.
  ~SharedTotal() {
    if (fd_ < 0) return;
    ::flock(fd_, LOCK_UN);
    ::close(fd_);
  }
  SharedTotal(const SharedTotal&) = delete;
  SharedTotal& operator=(const SharedTotal&) = delete;

  bool in_reach() const { return fd_ >= 0; }

  // nullopt if the file is new, damaged or out of reach.
  std::optional<std::uint64_t> get() const {
    std::array<char, kBytes> text{};
    if (::pread(fd_, text.data(), kBytes, 0) != static_cast<ssize_t>(kBytes)) return std::nullopt;
    const auto total = parse_integer(trimmed({text.data(), kBytes}));
    return total && *total >= 0 ? std::optional<std::uint64_t>(*total) : std::nullopt;
  }

  void set(std::uint64_t total) const {
    std::string text = std::to_string(total);
    text.resize(kBytes, ' ');
    [[maybe_unused]] const auto written = ::pwrite(fd_, text.data(), kBytes, 0);
  }

 private:
  int fd_;
};

// The folder may also hold files of the user.
bool is_named_by_digest(std::string_view name) {
  constexpr std::size_t kDigits = 64;
  return name.substr(0, name.find('.')).size() == kDigits &&
         name.find_first_not_of("0123456789abcdef") >= kDigits;
}

}  // namespace

fs::path usual_cache_folder() {
  const fs::path cache = user_cache_folder();
  return cache.empty() ? fs::temp_directory_path() / "libfrag-sources" : cache / "sources";
}

FileCache::FileCache(fs::path folder, std::uint64_t most_bytes)
    : folder_(std::move(folder)), most_bytes_(most_bytes), owner_(random_hex(8)) {
  std::error_code problem;
  fs::create_directories(folder_, problem);
  if (problem) {
    throw Error(Errc::io, "cannot create the cache " + folder_.string() + ": " + problem.message() +
                              "; set XDG_CACHE_HOME to another folder");
  }
}

fs::path FileCache::path_of(const std::string& sha256, const std::string& extension) const {
  return folder_ / (sha256 + extension);
}

std::optional<fs::path> FileCache::find(const std::string& sha256,
                                        const std::string& extension) const {
  const fs::path path = path_of(sha256, extension);
  std::error_code absent;
  fs::last_write_time(path, fs::file_time_type::clock::now(), absent);
  if (absent) return std::nullopt;
  return path;
}

fs::path FileCache::place_for(const std::string& sha256) const {
  return folder_ / (sha256 + "." + owner_ + kUnfinished);
}

fs::path FileCache::keep(const fs::path& file, const std::string& sha256,
                         const std::string& extension) {
  fs::path path = path_of(sha256, extension);
  std::error_code absent;
  const std::uint64_t bytes = fs::file_size(file, absent);
  const std::lock_guard lock(mutex_);
  const SharedTotal shared(folder_, std::chrono::milliseconds(alone_ ? 0 : 2000));
  // Once the total is in reach again, it lacks the files of this process and must be counted.
  if (std::exchange(alone_, !shared.in_reach()) && !alone_) keeps_until_count_ = 0;
  const auto set = [&](std::uint64_t total) {
    total_ = total;
    shared.set(total);
  };
  std::optional<std::uint64_t> total = alone_ ? total_ : shared.get();
  if (total && !absent && !fs::exists(path, absent)) {
    *total += bytes;
    set(*total);  // first, so that a killed process leaves it too high and not too low
  }
  if (::rename(file.c_str(), path.c_str()) != 0) throw_errno("rename to", path);
  if (total && keeps_until_count_ > 0) {
    --keeps_until_count_;
    total = make_room(*total, path);
    if (*total <= most_bytes_) {
      set(*total);
      return path;
    }
  }
  set(make_room(count_files(), path));
  oldest_.resize((oldest_.size() + 3) / 4);  // saves memory; the next count finds the others
  return path;
}

void FileCache::drop(const fs::path& file) const {
  std::error_code ignored;
  fs::remove(file, ignored);
}

void FileCache::drop_withdrawn(const std::function<bool(const std::string&)>& is_withdrawn) const {
  constexpr std::size_t kDigits = 64;
  for (const fs::path& file : entries_of(folder_)) {
    if (!is_withdrawn(file.filename().string().substr(0, kDigits))) continue;
    std::error_code error;
    fs::remove(file, error);
    if (error)
      throw Error(Errc::io, "delete the withdrawn image " + file.string() + ": " + error.message());
  }
}

// Returns the bytes in the folder. Another process may remove files at the same time: a missing
// file takes no space.
std::uint64_t FileCache::count_files() {
  constexpr auto kForgotten = std::chrono::hours(24);
  oldest_.clear();
  std::uint64_t total = SharedTotal::kBytes;
  std::error_code gone;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder_, gone)) {
    std::string name = entry.path().filename();
    if (!is_named_by_digest(name)) continue;
    Kept kept{entry.last_write_time(gone), gone ? 0 : entry.file_size(gone), std::move(name)};
    if (gone) continue;
    if (kept.name.ends_with(kUnfinished)) {
      // Left behind by a killed process.
      if (kept.used < fs::file_time_type::clock::now() - kForgotten) fs::remove(entry.path(), gone);
      continue;
    }
    total += kept.bytes;
    oldest_.push_back(std::move(kept));
  }
  std::sort(oldest_.begin(), oldest_.end(),
            [](const Kept& a, const Kept& b) { return a.used < b.used; });
  // Earlier versions add files without counting them. These counts cost a constant time per file.
  keeps_until_count_ = 4 * oldest_.size();
  examined_ += oldest_.size();
  return total;
}

// Returns what is left of `total`. Spares files that were used since they were counted.
std::uint64_t FileCache::make_room(std::uint64_t total, const fs::path& newest) {
  for (; total > most_bytes_ && !oldest_.empty(); oldest_.pop_front()) {
    const Kept& file = oldest_.front();
    const fs::path path = folder_ / file.name;
    std::error_code gone;
    if (path != newest && fs::last_write_time(path, gone) == file.used && fs::remove(path, gone))
      total -= std::min(total, file.bytes);
  }
  return total;
}

std::uint64_t FileCache::examined() const {
  const std::lock_guard lock(mutex_);
  return examined_;
}

}  // namespace frag
