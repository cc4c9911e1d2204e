// SPDX-License-Identifier: Apache-2.0
//
// The 512-byte header of a tar member, for callers that build an archive in memory. Produces the
// same bytes as TarWriter. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace frag {

// `name` has 1 to 100 bytes, `size` is below 8 GiB; Errc::internal otherwise.
void append_tar_header(std::string& out, std::string_view name, std::uint64_t size);

// Appends zeros up to the next multiple of 512, counted from `start`, where the member's data begin
// in `out`.
void append_tar_padding(std::string& out, std::size_t start);

// Size of the two empty blocks that end an archive.
inline constexpr std::size_t kTarEndBytes = 1024;

}  // namespace frag
