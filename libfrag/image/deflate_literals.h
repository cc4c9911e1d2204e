// SPDX-License-Identifier: Apache-2.0
//
// Deflate (RFC 1951) with Huffman codes only, for data without repetition, such as a photograph
// after a PNG filter. Private to libfrag/image. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string>

struct libdeflate_compressor;

namespace frag {

// Appends `data`, which must not be empty, to `out` as a zlib stream (RFC 1950) in which every byte
// is a literal. Needs at most 15 bits per byte, and about 150 bytes per 128 KiB.
void append_zlib_literals(std::span<const std::uint8_t> data, std::string& out);

// The same, but if the literals are so short that there must be repetition, `matcher` tries to do
// better. It belongs to one thread. Errc::internal if it is null.
void append_zlib(std::span<const std::uint8_t> data, libdeflate_compressor* matcher,
                 std::string& out);

}  // namespace frag
