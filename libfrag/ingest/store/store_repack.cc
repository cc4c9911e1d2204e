// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/store/store_repack.h"

#include <map>
#include <set>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/export/archive/tar.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

// For each shard: a source of each of its files, by offset.
using ShardMembers = std::vector<std::map<std::uint64_t, std::uint32_t>>;

ShardMembers members_of(const SourceTable& sources, std::size_t shards) {
  ShardMembers members(shards);
  for (std::uint32_t i = 0; i < sources.size(); ++i) {
    const Source row = sources[i];
    for (const SourceFile* file : stored_files(row)) {
      if (file->shard != kNoShard) members[file->shard].emplace(file->offset, i);
    }
  }
  return members;
}

class Repacker {
 public:
  Repacker(const DatasetFolder& old, const fs::path& staging, Tables& tables)
      : old_(old),
        staging_(staging),
        tables_(tables),
        before_(members_of(old.catalog().sources(), old.catalog().shards().size())),
        after_(members_of(tables.sources, tables.shards.size())),
        offsets_(tables.shards.size()) {
    for (const Shard& shard : tables.shards) names_.insert(shard.file);
    for (const auto& members : after_) count_ += members.empty() ? 0 : 1;
  }

  void run() {
    std::vector<Shard> shards;
    std::vector<std::uint32_t> numbers;
    for (std::uint32_t i = 0; i < after_.size(); ++i) {
      numbers.push_back(static_cast<std::uint32_t>(shards.size()));
      if (after_[i].empty()) continue;
      const bool loses = i < before_.size() && after_[i].size() < before_[i].size();
      shards.push_back(loses ? write_again(i, numbers[i]) : keep(i, numbers[i]));
    }
    SourceTable sources;
    sources.reserve(tables_.sources.size());
    for (Source row : tables_.sources) {
      for (SourceFile* file : stored_files(row)) {
        if (file->shard == kNoShard) continue;
        if (!offsets_[file->shard].empty()) file->offset = offsets_[file->shard].at(file->offset);
        file->shard = numbers[file->shard];
      }
      sources.push_back(row);
    }
    tables_.sources = std::move(sources);
    tables_.shards = std::move(shards);
  }

 private:
  // "store/00003-0123456789ab.tar"
  std::string name_by_digest(std::uint32_t number, const Shard& shard) {
    constexpr std::size_t kLeastDigits = 12;
    const std::size_t dot = shard.file.find('.');
    const std::string extension = dot == std::string::npos ? "" : shard.file.substr(dot);
    for (std::size_t digits = kLeastDigits; digits <= shard.sha256.size(); ++digits) {
      std::string name = shard_file(number, "-" + shard.sha256.substr(0, digits) + extension);
      if (names_.insert(name).second) return name;
    }
    throw Error(Errc::internal, "no free name for " + shard.file);
  }

  // Added shards are named by their position, in every release. So no shard may keep the name of a
  // position after the last.
  Shard keep(std::uint32_t i, std::uint32_t number) {
    Shard shard = tables_.shards[i];
    const auto position = parse_integer(fs::path(shard.file).stem().stem().string());
    if (!position || *position < count_) return shard;
    const std::string name = name_by_digest(number, shard);
    std::error_code failure;
    if (i >= before_.size()) {
      rename_durable(staging_ / shard.file, staging_ / name);
    } else {
      const fs::path from = fs::canonical(old_.path() / shard.file);
      fs::create_hard_link(from, staging_ / name, failure);
      if (failure) fs::copy_file(from, staging_ / name, failure);
    }
    if (failure) throw Error(Errc::io, "copy " + shard.file + ": " + failure.message());
    shard.file = name;
    return shard;
  }

  Shard write_again(std::uint32_t i, std::uint32_t number) {
    Shard shard = tables_.shards[i];
    FileWriter file(staging_ / (shard.file + kUnfinished));
    Sha256 digest;
    TarWriter tar([&](std::string_view bytes) {
      file.write(bytes);
      digest.update(bytes);
    });
    for (const auto& member : after_[i]) {
      throw_if_stopped();
      const Source row = old_.catalog().sources()[before_[i].at(member.first)];
      for (const SourceFile* stored : stored_files(row)) {
        if (stored->shard == i && stored->offset == member.first)
          offsets_[i][member.first] = tar.add(stored->name, old_.read_stored(row, *stored));
      }
    }
    tar.finish();
    shard.bytes = file.size();
    shard.sha256 = digest.hex();
    shard.file = name_by_digest(number, shard);
    file.close_as(staging_ / shard.file);
    return shard;
  }

  const DatasetFolder& old_;
  const fs::path& staging_;
  Tables& tables_;
  const ShardMembers before_, after_;
  std::int64_t count_ = 0;  // of the shards that remain
  std::set<std::string> names_;
  // For each shard that was written again: the new offsets by the old ones.
  std::vector<std::map<std::uint64_t, std::uint64_t>> offsets_;
};

}  // namespace

void repack_store(const DatasetFolder& old, const fs::path& staging, Tables& tables) {
  Repacker(old, staging, tables).run();
}

}  // namespace frag
