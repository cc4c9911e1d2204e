// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/remote_store.h"

#include <algorithm>
#include <numeric>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/shared_file.h"
#include "libfrag/dataset/versions.h"
#include "libfrag/fetch/at_once.h"
#include "libfrag/fetch/withdrawals.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kInMemory = std::uint64_t{64} << 20;
// A request costs about as much as this gap, and far more if the server limits their number.
constexpr Neighbours::Reach kUsualReach{.gap = 64 << 10, .bytes = 8 << 20};
constexpr Neighbours::Reach kLimitedReach{.gap = 4 << 20, .bytes = 32 << 20};

}  // namespace

RemoteStore::RemoteStore(const Mirrors& mirrors, FileCache& cache, std::function<bool()> cancelled)
    : mirrors_(mirrors), cache_(cache), transfer_(mirrors, std::move(cancelled)) {
  if (!mirrors.has_tables()) return;
  const Marks marks = history_of(mirrors.dataset_json()).withdrawn;
  forget_withdrawn_sources(marks, cache);
  forget_in_caches(marks);
}

RemoteStore::Stored RemoteStore::stored(std::uint32_t number) const {
  const Source row = catalog().sources()[number / 2];
  if (number % 2 == 0)
    return {row.file, row.file.sha256, fs::path(row.file.name).extension().string()};
  const SourceFile& mask = row.mask.value().file;
  return {mask, row.file.sha256, "." + mask.sha256 + kMaskExtension};
}

// The numbers of the files that these sources still need, each file once.
std::vector<std::uint32_t> RemoteStore::uncached(std::span<const std::uint32_t> sources) const {
  std::set<std::string> seen;
  std::vector<std::uint32_t> numbers;
  for (const std::uint32_t source : sources) {
    const std::uint32_t end = 2 * source + (catalog().sources().mask(source) != nullptr ? 2 : 1);
    for (std::uint32_t number = 2 * source; number < end; ++number) {
      const Stored one = stored(number);
      if (seen.insert(one.name()).second && !cache_.find(one.digest, one.suffix))
        numbers.push_back(number);
    }
  }
  return numbers;
}

template <class Use>
auto RemoteStore::use_file(const Stored& wanted, const Use& use) const {
  constexpr int kMostAttempts = 8;  // another thread or process may evict the file at once
  for (int attempt = 1;; ++attempt) {
    try {
      return use(file_of(wanted));
    } catch (const Error& error) {
      if (error.code() != Errc::not_found || attempt == kMostAttempts) throw;
    }
  }
}

SourcePixels RemoteStore::open_source(std::uint32_t source) const {
  heed_withdrawals();
  const Source row = catalog().sources()[source];
  const auto file_at = [&](const fs::path& path) {
    if (!shares_its_file(catalog().sources(), source)) return open(row, path);
    const std::lock_guard lock(open_mutex_);
    if (!open_ || open_path_ != path) {
      open_ = open(row, path);
      open_path_ = path;
    }
    return *open_;
  };
  return use_file(stored(2 * source), [&](const fs::path& path) {
    return SourcePixels(file_at(path), row, catalog().recipe());
  });
}

std::string RemoteStore::read_mask_file(std::uint32_t source) const {
  return use_file(stored(2 * source + 1), [](const fs::path& path) { return read_file(path); });
}

ImageFile RemoteStore::open(const Source& row, const fs::path& path) const {
  // A file outside a tar has offset 0. Only whole slides and large files are stored so.
  const bool small = row.file.bytes <= kInMemory && row.file.offset > 0;
  const Decoder decoder = catalog().decoder();
  return small ? ImageFile::from_bytes(read_file(path), row.file.name, decoder)
               : ImageFile::from_path(path, decoder);
}

// If the thread that has claimed the file fails, those that wait for it try themselves.
fs::path RemoteStore::file_of(const Stored& wanted) const {
  expect_all_if_limited();
  std::vector<Stored> files;
  {
    std::unique_lock lock(mutex_);
    released_.wait(lock, [&] { return !under_way_.contains(wanted.name()); });
    files = claim_neighbours(wanted);
  }
  return fetch(files, wanted, {});
}

// Returns `wanted` among its expected neighbours, in the order of the store. Caller holds the lock.
std::vector<RemoteStore::Stored> RemoteStore::claim_neighbours(const Stored& wanted) const {
  under_way_.insert(wanted.name());
  std::vector<Stored> files{wanted};
  const auto reach = mirrors_.saves_requests() ? kLimitedReach : kUsualReach;
  for (const std::uint32_t number : expected_.take_around(wanted.file, reach)) {
    Stored other = stored(number);
    if (under_way_.insert(other.name()).second) files.push_back(std::move(other));
  }
  std::ranges::sort(files, {}, [](const Stored& one) { return one.file.offset; });
  return files;
}

void RemoteStore::release(const Stored& one, bool intact) const {
  const std::lock_guard lock(mutex_);
  under_way_.erase(one.name());
  if (intact) checked_.insert(one.name());
  released_.notify_all();
}

std::optional<fs::path> RemoteStore::find_intact(const Stored& one) const {
  auto path = cache_.find(one.digest, one.suffix);
  if (!path) return std::nullopt;
  {
    const std::lock_guard lock(mutex_);
    if (checked_.contains(one.name())) return path;
  }
  const FileReader reader(*path);
  if (sha256_of(reader, 0, reader.size()) == one.file.sha256) return path;
  cache_.drop(*path);
  return std::nullopt;
}

// Fetches those of the claimed files that are not cached, releases all, and returns the path of
// `wanted`, which is one of them.
fs::path RemoteStore::fetch(const std::vector<Stored>& files, const Stored& wanted,
                            const Cancelled& cancelled) const {
  fs::path result;
  std::vector<bool> released(files.size());
  const auto done = [&](std::size_t i, const fs::path& path) {
    if (files[i].name() == wanted.name()) result = path;
    released[i] = true;
    release(files[i], true);
  };
  const auto keep = [&](std::size_t i, const fs::path& place) {
    done(i, cache_.keep(place, files[i].digest, files[i].suffix));
  };
  try {
    std::vector<std::size_t> missing;
    std::vector<WantedBytes> parts;
    for (std::size_t i = 0; i < files.size(); ++i) {
      const SourceFile& file = files[i].file;
      if (const auto path = find_intact(files[i])) {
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
      const fs::path place = cache_.place_for(files[missing[0]].name());
      transfer_.fetch(parts[0], place, {}, cancelled);
      keep(missing[0], place);
      return result;
    }
    const auto take = [&](std::size_t part, std::string_view bytes) {
      const fs::path place = cache_.place_for(files[missing[part]].name());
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
  for (const std::uint32_t number : uncached(sources)) {
    const SourceFile file = stored(number).file;
    const std::lock_guard lock(mutex_);
    expected_.add(file, number);
  }
}

// For readers that do not say which sources they will need.
void RemoteStore::expect_all_if_limited() const {
  if (!mirrors_.saves_requests()) return;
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
  for_each_at_once(FileTransfer::kConnections, FileTransfer::kConnections, [&](std::size_t) {
    while (!cancelled()) {
      std::unique_lock lock(mutex_);
      const std::optional<std::uint32_t> number = expected_.take_first();
      if (!number) return;
      const Stored wanted = stored(*number);
      if (under_way_.contains(wanted.name())) continue;
      const std::vector<Stored> files = claim_neighbours(wanted);
      lock.unlock();
      fetch(files, wanted, cancelled);
    }
  });
}

RemoteStore::Missing RemoteStore::missing(std::span<const std::uint32_t> sources) const {
  Missing missing;
  for (const std::uint32_t number : uncached(sources)) {
    ++missing.files;
    missing.bytes += stored(number).file.bytes;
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
