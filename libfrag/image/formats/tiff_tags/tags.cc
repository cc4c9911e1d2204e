// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_tags/tags.h"

#include <algorithm>
#include <array>
#include <utility>

namespace frag {
namespace {

using std::string_view_literals::operator""sv;

// libtiff reads no larger directories either.
constexpr std::uint64_t kMostTags = 65535;

// Bytes of a value, by the number of its type; 1 for unknown types.
constexpr std::array<std::uint64_t, 19> kTypeBytes = {1, 1, 1, 2, 4, 8, 1, 1, 2, 4,
                                                      8, 4, 8, 4, 1, 1, 8, 8, 8};

}  // namespace

TiffTags::TiffTags(std::string_view file)
    : read_([file](std::uint64_t at, std::uint64_t count) {
        return std::string(file.substr(std::min<std::uint64_t>(at, file.size()), count));
      }) {
  start();
}

TiffTags::TiffTags(std::shared_ptr<const FileReader> file, std::uint64_t offset,
                   std::uint64_t count)
    : read_([file = std::move(file), offset, count](std::uint64_t at, std::uint64_t wanted) {
        at = std::min(at, count);
        return file->read(offset + at, std::min(wanted, count - at));
      }) {
  start();
}

void TiffTags::start() {
  const std::string head = read_(0, 16);
  little_endian_ = head.starts_with("II");
  if (head.starts_with("II\x2a\0"sv) || head.starts_with("MM\0\x2a"sv)) next_ = number(head, 4, 4);
  if (head.starts_with("II\x2b\0"sv) || head.starts_with("MM\0\x2b"sv)) {
    offset_bytes_ = 8;
    next_ = number(head, 8, 8);
  }
}

// Bytes beyond the end are 0.
std::uint64_t TiffTags::number(std::string_view bytes, std::size_t at, std::size_t count) const {
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t from = at + (little_endian_ ? count - 1 - i : i);
    value = value << 8 | (from < bytes.size() ? static_cast<unsigned char>(bytes[from]) : 0);
  }
  return value;
}

std::uint64_t TiffTags::integer(const TiffTag& tag) const {
  const std::uint64_t bytes = std::min({tag.value_bytes, tag.bytes, std::uint64_t{8}});
  return number(read_(tag.at, bytes), 0, bytes);
}

// A directory is the number of its tags, the tags, and the offset of the next directory. A tag is
// its number, type, count of values, and the values or, if they are longer, their offset.
std::vector<TiffTag> TiffTags::next() {
  const std::size_t count_bytes = offset_bytes_ == 8 ? 8 : 2, tag_bytes = 4 + 2 * offset_bytes_;
  const std::uint64_t first = next_ + count_bytes;
  if (next_ == 0) return {};
  const std::string counted = read_(std::exchange(next_, 0), count_bytes);
  const std::uint64_t count = number(counted, 0, count_bytes);
  is_truncated_ = counted.size() < count_bytes;
  if (count == 0 || count > kMostTags) return {};
  const std::string tags = read_(first, count * tag_bytes + offset_bytes_);
  is_truncated_ = tags.size() < count * tag_bytes + offset_bytes_;
  if (is_truncated_) return {};
  next_ = number(tags, count * tag_bytes, offset_bytes_);

  std::vector<TiffTag> found;
  for (std::size_t at = 0; at < count * tag_bytes; at += tag_bytes) {
    const std::uint64_t type = number(tags, at + 2, 2),
                        values = number(tags, at + 4, offset_bytes_);
    const std::uint64_t each = type < kTypeBytes.size() ? kTypeBytes[type] : 1;
    const std::size_t value = at + 4 + offset_bytes_;
    TiffTag tag;
    tag.number = number(tags, at, 2);
    tag.value_bytes = each;
    tag.bytes = std::min<std::uint64_t>(values, UINT32_MAX) * each;
    tag.at = tag.bytes <= offset_bytes_ ? first + value : number(tags, value, offset_bytes_);
    found.push_back(tag);
  }
  return found;
}

}  // namespace frag
