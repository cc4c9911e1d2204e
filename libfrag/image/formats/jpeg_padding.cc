// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/jpeg_padding.h"

#include <turbojpeg.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <vector>

namespace frag {
namespace {

// Zero beyond the end.
std::size_t jpeg_byte(std::string_view bytes, std::size_t at) {
  return at < bytes.size() ? static_cast<unsigned char>(bytes[at]) : 0;
}

std::size_t jpeg_word(std::string_view bytes, std::size_t at) {
  return jpeg_byte(bytes, at) << 8 | jpeg_byte(bytes, at + 1);
}

// The header of an image that is one row of pixels, with the blocks of one restart interval.
struct IntervalHeader {
  std::string bytes = "\xff\xd8";
  std::size_t width = 0;
  std::size_t scan = 0;  // where the coded blocks begin in the file
};

std::optional<IntervalHeader> interval_header_of(std::string_view jpeg) {
  constexpr std::size_t kBaseline = 0xffc0, kScan = 0xffda, kInterval = 0xffdd, kMetadata = 0xffe0;
  constexpr std::size_t kLongestHeader = 4096, kWidest = 65500;
  IntervalHeader header;
  std::size_t frame = 0, units = 0, at = 2;
  for (std::size_t marker = 0; marker != kScan;) {
    while (jpeg_word(jpeg, at) == 0xffff) ++at;
    marker = jpeg_word(jpeg, at);
    const std::size_t length = 2 + jpeg_word(jpeg, at + 2);
    if (marker < kBaseline || at + length > jpeg.size()) return std::nullopt;
    if (marker == kBaseline) frame = header.bytes.size();
    if (marker == kInterval) units = jpeg_word(jpeg, at + 4);
    if (marker < kMetadata) header.bytes += jpeg.substr(at, length);
    if (header.bytes.size() > kLongestHeader) return std::nullopt;
    at += length;
  }
  const bool is_grey = jpeg_byte(header.bytes, frame + 9) == 1;
  const std::size_t blocks_across = is_grey ? 1 : jpeg_byte(header.bytes, frame + 11) >> 4;
  header.width = units * blocks_across * 8;
  header.scan = at;
  if (frame == 0 || header.width == 0 || header.width > kWidest) return std::nullopt;
  header.bytes.replace(
      frame + 5, 4, {0, 1, static_cast<char>(header.width >> 8), static_cast<char>(header.width)});
  return header;
}

bool is_whole_interval(std::string_view coded, const IntervalHeader& header) {
  const std::unique_ptr<void, int (*)(tjhandle)> decoder(tjInitDecompress(), tjDestroy);
  const std::string file = header.bytes + std::string(coded) + "\xff\xd9";
  std::vector<unsigned char> row(header.width / 8);
  return decoder &&
         tjDecompress2(decoder.get(), reinterpret_cast<const unsigned char*>(file.data()),
                       file.size(), row.data(), static_cast<int>(row.size()), 0, 1, TJPF_GRAY,
                       0) == 0;
}

// Coded blocks may end in a few zeros themselves; only decoding tells how many.
std::optional<std::string_view> unpadded_interval(std::string_view coded,
                                                  const IntervalHeader& header) {
  constexpr std::size_t kMostOwnZeros = 4;
  coded = coded.substr(0, coded.find_last_not_of('\xff') + 1);  // the standard's own padding
  const std::size_t shortest = coded.find_last_not_of('\0') + 1;
  if (shortest == coded.size()) return coded;
  for (std::size_t size = shortest; size <= std::min(coded.size(), shortest + kMostOwnZeros);
       ++size) {
    if (is_whole_interval(coded.substr(0, size), header)) return coded.substr(0, size);
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> without_restart_padding(std::string_view jpeg) {
  constexpr std::size_t kFirstRestart = 0xffd0, kLastRestart = 0xffd7;
  const std::optional<IntervalHeader> header = interval_header_of(jpeg);
  if (!header) return std::nullopt;
  std::size_t from = header->scan;
  std::string plain(jpeg.substr(0, from));
  for (std::size_t at = jpeg.find('\xff', from); at != std::string_view::npos;
       at = jpeg.find('\xff', at + 1)) {
    const std::size_t marker = jpeg_word(jpeg, at);
    if (marker == 0xff00 || marker == 0xffff) continue;
    if (marker < kFirstRestart || marker > kLastRestart) break;
    const auto coded = unpadded_interval(jpeg.substr(from, at - from), *header);
    if (!coded) return std::nullopt;
    plain.append(*coded).append(jpeg.substr(at, 2));
    from = at + 2;
  }
  plain += jpeg.substr(from);
  return plain;
}

}  // namespace frag
