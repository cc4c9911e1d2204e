// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_block_reader.h"

#include <algorithm>
#include <iterator>

namespace frag {
namespace {

constexpr std::size_t kMostHandles = 16;
constexpr std::size_t kMostKeptBytes = std::size_t{32} << 20;
// A handle keeps a buffer for the largest block that it has read.
constexpr std::size_t kMostHandleBytes = std::size_t{8} << 20;

}  // namespace

TiffDirectory TiffBlockReader::describe(std::uint64_t offset) {
  std::unique_ptr<TiffHandle> handle = take(offset);
  TiffDirectory directory = describe_directory(*handle);
  give_back(std::move(handle));
  return directory;
}

TiffBlockReader::Block TiffBlockReader::block(const TiffDirectory& directory, std::int64_t number,
                                              bool keep) {
  const Key key{directory.offset, number};
  if (Block known = recall(key)) return known;
  std::unique_ptr<TiffHandle> handle = take(directory.offset);
  Block decoded = std::make_shared<const TiffBlock>(decode_block(*handle, directory, number));
  if (decoded->bytes.size() <= kMostHandleBytes) give_back(std::move(handle));
  if (decoded->doubtful) doubtful_ = true;
  if (keep) remember(key, decoded);
  return decoded;
}

void TiffBlockReader::require_complete(const TiffDirectory& directory) {
  std::unique_ptr<TiffHandle> handle = take(directory.offset);
  require_all_blocks(*handle, directory);
  give_back(std::move(handle));
}

std::unique_ptr<TiffHandle> TiffBlockReader::take(std::uint64_t offset) {
  {
    const std::lock_guard lock(mutex_);
    const auto kept = std::find_if(handles_.rbegin(), handles_.rend(), [offset](const auto& one) {
      return one->directory() == offset;
    });
    if (kept != handles_.rend()) {
      std::unique_ptr<TiffHandle> handle = std::move(*kept);
      handles_.erase(std::next(kept).base());
      return handle;
    }
  }
  return std::make_unique<TiffHandle>(bytes_, offset);
}

void TiffBlockReader::give_back(std::unique_ptr<TiffHandle> handle) {
  const std::lock_guard lock(mutex_);
  if (handles_.size() == kMostHandles) handles_.erase(handles_.begin());
  handles_.push_back(std::move(handle));
}

TiffBlockReader::Block TiffBlockReader::recall(const Key& key) {
  const std::lock_guard lock(mutex_);
  const auto place = places_.find(key);
  if (place == places_.end()) return nullptr;
  recent_.splice(recent_.end(), recent_, place->second);
  return place->second->second;
}

void TiffBlockReader::remember(const Key& key, const Block& block) {
  const std::lock_guard lock(mutex_);
  if (places_.contains(key)) return;
  places_[key] = recent_.emplace(recent_.end(), key, block);
  kept_bytes_ += block->bytes.size();
  while (kept_bytes_ > kMostKeptBytes) {
    kept_bytes_ -= recent_.front().second->bytes.size();
    places_.erase(recent_.front().first);
    recent_.pop_front();
  }
}

}  // namespace frag
