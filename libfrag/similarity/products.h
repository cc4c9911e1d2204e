// SPDX-License-Identifier: Apache-2.0
//
// The inner loops of the audit, with the widest vectors that the processor has. All instruction
// sets give the same integers. Pure functions; thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <span>

namespace frag {

inline constexpr int kProductEdge = 16;     // samples per edge of a block or an outline
inline constexpr int kProductStride = 128;  // samples from one row of a view to the next
inline constexpr int kProductOutlines = 8;

// Writes the dot products of the 16x16 `block` with the blocks at `columns` x `rows` offsets from
// `first`, row by row. Both point into views, whose rows are kProductStride samples apart.
void block_products(const std::int16_t* block, const std::int16_t* first, int columns, int rows,
                    std::int32_t* products);

// The dot products of one 16x16 outline with eight others, which follow each other in memory.
std::array<std::int32_t, kProductOutlines> outline_products(const std::int8_t* one,
                                                            const std::int16_t* eight);

// Bit k of near[i] becomes 1 if hashes[i] and keys[k] differ in at most `bits` bits, else 0.
void mark_near_hashes(const std::array<std::uint64_t, kProductOutlines>& keys,
                      std::span<const std::uint64_t> hashes, int bits, std::uint8_t* near);

}  // namespace frag
