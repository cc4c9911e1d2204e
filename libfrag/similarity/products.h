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

// The scalar products of a block with those that begin at `columns` x `rows` neighbouring places,
// row by row. `block` and `first` point into views.
void block_products(const std::int16_t* block, const std::int16_t* first, int columns, int rows,
                    std::int32_t* products);

// The scalar products of one outline with eight, which follow each other in memory.
std::array<std::int32_t, kProductOutlines> outline_products(const std::int8_t* one,
                                                            const std::int16_t* eight);

// Sets bit k of near[i] if hashes[i] and keys[k] differ in at most `bits` bits, and clears it if
// not.
void mark_near_hashes(const std::array<std::uint64_t, kProductOutlines>& keys,
                      std::span<const std::uint64_t> hashes, int bits, std::uint8_t* near);

}  // namespace frag
