// SPDX-License-Identifier: Apache-2.0
//
// Compiled once per instruction set.
#include "libfrag/similarity/products.h"

#include <bit>
#include <cstddef>

// Vectors are elements of arrays here, which is not possible for vectors without a fixed size.
// For AVX3_DL, Highway 1.0 lets compilers sum products by AVX-VNNI, which Ice Lake lacks.
#define HWY_DISABLED_TARGETS \
  (HWY_AVX3_DL | HWY_SVE | HWY_SVE2 | HWY_SVE_256 | HWY_SVE2_128 | HWY_RVV)
#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "libfrag/similarity/products.cc"
#include <hwy/foreach_target.h>  // includes this file again for each instruction set
#include <hwy/highway.h>

HWY_BEFORE_NAMESPACE();
namespace frag::HWY_NAMESPACE {
namespace {

namespace hn = hwy::HWY_NAMESPACE;

// A square of samples in vectors of the type that `Tag` describes.
template <class Tag>
class HeldSquare {
 public:
  // `load(i)` returns the vector that begins with sample i of the square.
  template <class Load>
  HWY_INLINE explicit HeldSquare(const Load& load) {
    for (std::size_t i = 0; i < kVectors; ++i) vectors_[i] = load(i * kLanes);
  }

  // With a square whose rows begin every `Stride` samples.
  template <std::size_t Stride>
  HWY_INLINE std::int32_t product(const std::int16_t* other) const {
    const hn::RepartitionToWide<Tag> wide;
    auto sums = hn::Zero(wide);
    auto more = hn::Zero(wide);
#pragma GCC unroll 32
    for (std::size_t i = 0; i < kVectors; ++i) {
      const std::size_t at = i * kLanes / kProductEdge * Stride + i * kLanes % kProductEdge;
      sums = hn::ReorderWidenMulAccumulate(wide, vectors_[i], hn::LoadU(Tag(), other + at), sums,
                                           more);
    }
    return hn::GetLane(hn::SumOfLanes(wide, hn::Add(sums, more)));
  }

 private:
  static constexpr std::size_t kLanes = hn::MaxLanes(Tag());
  static constexpr std::size_t kVectors = std::size_t{kProductEdge} * kProductEdge / kLanes;

  hn::Vec<Tag> vectors_[kVectors];
};

void block_products_on_target(const std::int16_t* block, const std::int16_t* first, int columns,
                              int rows, std::int32_t* products) {
  using Tag = hn::CappedTag<std::int16_t, kProductEdge>;
  const HeldSquare<Tag> held([&](std::size_t i) HWY_ATTR {
    return hn::LoadU(Tag(), block + i / kProductEdge * kProductStride + i % kProductEdge);
  });
  for (std::ptrdiff_t y = 0; y < rows; ++y) {
    for (std::ptrdiff_t x = 0; x < columns; ++x)
      *products++ = held.product<kProductStride>(first + y * kProductStride + x);
  }
}

void outline_products_on_target(const std::int8_t* one, const std::int16_t* eight,
                                std::int32_t* products) {
  using Tag = hn::ScalableTag<std::int16_t>;
  const HeldSquare<Tag> held([&](std::size_t i) HWY_ATTR {
    return hn::PromoteTo(Tag(), hn::LoadU(hn::Rebind<std::int8_t, Tag>(), one + i));
  });
  for (std::ptrdiff_t k = 0; k < kProductOutlines; ++k)
    products[k] = held.product<kProductEdge>(eight + k * kProductEdge * kProductEdge);
}

// Here, counting bits is one instruction; in the baseline of x86 it is a call.
void mark_near_hashes_on_target(std::array<std::uint64_t, kProductOutlines> keys,
                                std::span<const std::uint64_t> hashes, int bits,
                                std::uint8_t* near) {
  for (const std::uint64_t hash : hashes) {
    unsigned marks = 0;
    for (std::size_t k = 0; k < keys.size(); ++k)
      marks |= static_cast<unsigned>(std::popcount(keys[k] ^ hash) <= bits) << k;
    *near++ = static_cast<std::uint8_t>(marks);
  }
}

}  // namespace
}  // namespace frag::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace frag {

HWY_EXPORT(block_products_on_target);
HWY_EXPORT(outline_products_on_target);
HWY_EXPORT(mark_near_hashes_on_target);

void block_products(const std::int16_t* block, const std::int16_t* first, int columns, int rows,
                    std::int32_t* products) {
  HWY_DYNAMIC_DISPATCH(block_products_on_target)(block, first, columns, rows, products);
}

std::array<std::int32_t, kProductOutlines> outline_products(const std::int8_t* one,
                                                            const std::int16_t* eight) {
  std::array<std::int32_t, kProductOutlines> products{};
  HWY_DYNAMIC_DISPATCH(outline_products_on_target)(one, eight, products.data());
  return products;
}

void mark_near_hashes(const std::array<std::uint64_t, kProductOutlines>& keys,
                      std::span<const std::uint64_t> hashes, int bits, std::uint8_t* near) {
  HWY_DYNAMIC_DISPATCH(mark_near_hashes_on_target)(keys, hashes, bits, near);
}

}  // namespace frag
#endif
