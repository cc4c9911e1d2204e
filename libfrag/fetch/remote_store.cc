// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/remote_store.h"

#include <algorithm>
#include <numeric>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/dataset/features/withdrawn_features.h"
#include "libfrag/dataset/versions.h"
#include "libfrag/fetch/at_once.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kInMemory = std::uint64_t{64} << 20;
constexpr std::size_t kSourceConnections = 4;
// A request costs about as much as this gap, and far more if the server limits their number.
constexpr Neighbours::Reach kUsualReach{.gap = 64 << 10, .bytes = 8 << 20};
constexpr Neighbours::Reach kLimitedReach{.gap = 4 << 20, .bytes = 32 << 20};

std::string extension_of(const SourceFile& file) {
  return fs::path(file.name).extension().string();
}

}  // namespace

RemoteStore::RemoteStore(const Mirrors& mirrors, FileCache& cache, std::function<bool()> cancelled)
    : mirrors_(mirrors), cache_(cache), transfer_(mirrors, std::move(cancelled)) {
  if (!mirrors.has_tables()) return;
  const Marks marks = history_of(mirrors.dataset_json()).withdrawn;
  cache.drop_withdrawn(marks);
  heed_in_feature_cache(marks);
}

SourcePixels RemoteStore::open_source(std::uint32_t source) const {
  const Source row = catalog().sources()[source];
  constexpr int kMostAttempts = 8;  // another thread or process may evict the file at once
  for (int attempt = 1;; ++attempt) {
    try {
      return open(row, file_of(row.file));
    } catch (const Error& error) {
      if (error.code() != Errc::not_found || attempt == kMostAttempts) throw;
    }
  }
}

SourcePixels RemoteStore::open(const Source& row, const fs::path& path) const {
  // A file outside a tar has offset 0. Only whole slides and large files are stored so.
  const bool small = row.file.bytes <= kInMemory && row.file.offset > 0;
  const Decoder decoder = catalog().decoder();
  ImageFile file = small ? ImageFile::from_bytes(read_file(path), row.file.name, decoder)
                         : ImageFile::from_path(path, decoder);
  return SourcePixels(std::move(file), row, catalog().recipe());
}

// If the thread that has claimed the file fails, those that wait for it try themselves.
fs::path RemoteStore::file_of(const SourceFile& file) const {
  expect_all_if_limited();
  std::vector<SourceFile> files;
  {
    std::unique_lock lock(mutex_);
    released_.wait(lock, [&] { return !under_way_.contains(file.sha256); });
    files = claim_neighbours(file);
  }
  return fetch(files, file, {});
}

// Returns `file` among its expected neighbours, in the order of the store. Caller holds the lock.
std::vector<SourceFile> RemoteStore::claim_neighbours(const SourceFile& file) const {
  under_way_.insert(file.sha256);
  std::vector<SourceFile> files{file};
  const auto reach = mirrors_.limits().any_reached() ? kLimitedReach : kUsualReach;
  for (const std::uint32_t source : expected_.take_around(file, reach)) {
    SourceFile other = catalog().sources()[source].file;
    if (under_way_.insert(other.sha256).second) files.push_back(std::move(other));
  }
  std::sort(files.begin(), files.end(),
            [](const SourceFile& a, const SourceFile& b) { return a.offset < b.offset; });
  return files;
}

void RemoteStore::release(const SourceFile& file, bool intact) const {
  const std::lock_guard lock(mutex_);
  under_way_.erase(file.sha256);
  if (intact) checked_.insert(file.sha256);
  released_.notify_all();
}

std::optional<fs::path> RemoteStore::find_intact(const SourceFile& file) const {
  auto path = cache_.find(file.sha256, extension_of(file));
  if (!path) return std::nullopt;
  {
    const std::lock_guard lock(mutex_);
    if (checked_.contains(file.sha256)) return path;
  }
  const FileReader reader(*path);
  if (sha256_of(reader, 0, reader.size()) == file.sha256) return path;
  cache_.drop(*path);
  return std::nullopt;
}

// Fetches those of the claimed files that are not cached, releases all, and returns the path of
// `wanted`, which is one of them.
fs::path RemoteStore::fetch(const std::vector<SourceFile>& files, const SourceFile& wanted,
                            const Cancelled& cancelled) const {
  fs::path result;
  std::vector<bool> released(files.size());
  const auto done = [&](std::size_t i, const fs::path& path) {
    if (files[i].sha256 == wanted.sha256) result = path;
    released[i] = true;
    release(files[i], true);
  };
  const auto keep = [&](std::size_t i, const fs::path& place) {
    done(i, cache_.keep(place, files[i].sha256, extension_of(files[i])));
  };
  try {
    std::vector<std::size_t> missing;
    std::vector<WantedBytes> parts;
    for (std::size_t i = 0; i < files.size(); ++i) {
      const SourceFile& file = files[i];
      if (const auto path = find_intact(file)) {
        done(i, *path);
        continue;
      }
      if (file.bytes == 0 || file.offset + file.bytes < file.offset) {
        throw Error(Errc::bad_input,
                    file.name + ": the dataset's table gives it an impossible size of " +
                        std::to_string(file.bytes) + " bytes; check it with frag verify");
      }
      missing.push_back(i);
      parts.push_back(
          {catalog().shards().at(file.shard).file, {file.offset, file.bytes}, file.sha256});
    }
    if (parts.size() == 1 && parts[0].range.count > kUsualReach.bytes) {
      const fs::path place = cache_.place_for(parts[0].sha256);
      transfer_.fetch(parts[0], place, {}, cancelled);
      keep(missing[0], place);
      return result;
    }
    const auto take = [&](std::size_t part, std::string_view bytes) {
      const fs::path place = cache_.place_for(parts[part].sha256);
      {
        FileWriter writer(place);
        writer.write(bytes);
        writer.flush();  // no sync: every process verifies a cached file before it uses it
      }
      keep(missing[part], place);
    };
    transfer_.get_together(parts, take, cancelled);
    return result;
  } catch (...) {
    for (std::size_t i = 0; i < files.size(); ++i) {
      if (!released[i]) release(files[i], false);
    }
    throw;
  }
}

void RemoteStore::expect(std::span<const std::uint32_t> sources) const {
  for (const std::uint32_t source : sources) {
    const SourceFile file = catalog().sources()[source].file;
    if (cache_.find(file.sha256, extension_of(file))) continue;
    const std::lock_guard lock(mutex_);
    expected_.add(file, source);
  }
}

// For readers that do not say which sources they will need.
void RemoteStore::expect_all_if_limited() const {
  if (!mirrors_.limits().any_reached()) return;
  {
    const std::lock_guard lock(mutex_);
    if (prefetches_ > 0 || std::exchange(expects_all_, true)) return;
  }
  std::uint64_t bytes = 0;
  for (const Shard& shard : catalog().shards()) bytes += shard.bytes;
  if (bytes > cache_.most_bytes()) return;
  std::vector<std::uint32_t> all(catalog().sources().size());
  std::iota(all.begin(), all.end(), std::uint32_t{0});
  expect(all);
}

void RemoteStore::prefetch(const Cancelled& cancelled) const {
  for_each_at_once(kSourceConnections, kSourceConnections, [&](std::size_t) {
    while (!cancelled()) {
      std::unique_lock lock(mutex_);
      const std::optional<std::uint32_t> source = expected_.take_first();
      if (!source) return;
      const SourceFile file = catalog().sources()[*source].file;
      if (under_way_.contains(file.sha256)) continue;
      const std::vector<SourceFile> files = claim_neighbours(file);
      lock.unlock();
      fetch(files, file, cancelled);
    }
  });
}

RemoteStore::Missing RemoteStore::missing(std::span<const std::uint32_t> sources) const {
  std::set<std::uint32_t> files;
  Missing missing;
  for (const std::uint32_t source : sources) {
    if (!files.insert(catalog().sources().file_number(source)).second) continue;
    const SourceFile file = catalog().sources()[source].file;
    if (cache_.find(file.sha256, extension_of(file))) continue;
    ++missing.files;
    missing.bytes += file.bytes;
  }
  return missing;
}

SourcePrefetch::SourcePrefetch(const RemoteStore& store, std::span<const std::uint32_t> sources)
    : store_(store) {
  store.expect(sources);
  const std::lock_guard lock(store.mutex_);
  thread_ = std::thread([this] {
    try {
      store_.prefetch([this] { return done_.load(); });
    } catch (const std::exception&) {
      // A later request for the source fails with its own error.
    }
  });
  ++store.prefetches_;
}

SourcePrefetch::~SourcePrefetch() {
  done_ = true;
  thread_.join();
  const std::lock_guard lock(store_.mutex_);
  if (--store_.prefetches_ == 0) store_.expected_ = {};
}

}  // namespace frag
