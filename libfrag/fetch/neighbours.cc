// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/neighbours.h"

#include <iterator>

namespace frag {

void Neighbours::add(const SourceFile& file, std::uint32_t source) {
  if (file.bytes > 0) files_.insert({{file.shard, file.offset}, {file.bytes, source}});
}

std::optional<std::uint32_t> Neighbours::take_first() {
  if (files_.empty()) return std::nullopt;
  const std::uint32_t source = files_.begin()->second.source;
  files_.erase(files_.begin());
  return source;
}

// The table comes from the network, so files may overlap: their distance then wraps around.
std::vector<std::uint32_t> Neighbours::take_around(const SourceFile& file, const Reach& reach) {
  files_.erase({file.shard, file.offset});
  std::vector<std::uint32_t> sources;
  if (file.bytes == 0 || file.bytes > reach.bytes) return sources;
  std::uint64_t first = file.offset, end = file.offset + file.bytes;
  auto after = files_.lower_bound({file.shard, file.offset});
  for (; after != files_.end() && after->first.first == file.shard; after = files_.erase(after)) {
    const std::uint64_t offset = after->first.second, bytes = after->second.bytes;
    if (offset - end > reach.gap || bytes > reach.bytes || offset + bytes - first > reach.bytes)
      break;
    end = offset + bytes;
    sources.push_back(after->second.source);
  }
  while (after != files_.begin() && std::prev(after)->first.first == file.shard) {
    const auto before = std::prev(after);
    const std::uint64_t offset = before->first.second, bytes = before->second.bytes;
    if (bytes > reach.bytes || first - (offset + bytes) > reach.gap || end - offset > reach.bytes)
      break;
    first = offset;
    sources.push_back(before->second.source);
    files_.erase(before);
  }
  return sources;
}

}  // namespace frag
