// SPDX-License-Identifier: Apache-2.0
//
// Lets the tensors of one step reuse the memory of the step before.
#include <c10/core/CPUAllocator.h>
#include <malloc.h>
#include <torch/version.h>

#include <cstdint>
#include <cstring>
#include <new>

#include "libfrag/base/freed_memory.h"
#include "libfrag/base/processors.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

// For an aligned block, glibc seeks a larger hole than the same block leaves, so its heap grows and
// grows. Plain blocks fit their holes. The byte before the data says how far they were shifted.
class SelfAligning final : public c10::Allocator {
 public:
#if TORCH_VERSION_MAJOR > 2 || (TORCH_VERSION_MAJOR == 2 && TORCH_VERSION_MINOR >= 3)
  c10::DataPtr allocate(std::size_t bytes) override {
    return block_of(bytes);
  }
  void copy_data(void* to, const void* from, std::size_t bytes) const override {
    std::memcpy(to, from, bytes);
  }
#else
  c10::DataPtr allocate(std::size_t bytes) const override {
    return block_of(bytes);
  }
#endif
  c10::DeleterFnPtr raw_deleter() const override {
    return release;
  }

 private:
  static c10::DataPtr block_of(std::size_t bytes) {
    constexpr std::size_t kAlignment = 64;
    if (bytes == 0) return {nullptr, nullptr, release, c10::kCPU};
    if (bytes > PTRDIFF_MAX) throw std::bad_alloc();
    auto* data = static_cast<std::uint8_t*>(::operator new(bytes + kAlignment));
    const std::size_t shift = kAlignment - reinterpret_cast<std::uintptr_t>(data) % kAlignment;
    data += shift;
    data[-1] = static_cast<std::uint8_t>(shift);
    return {data, data, release, c10::kCPU};
  }

  static void release(void* block) {
    if (auto* data = static_cast<std::uint8_t*>(block)) ::operator delete(data - data[-1]);
  }
};

}  // namespace

void keep_freed_memory() {
#ifdef __GLIBC__
  keep_freed_bytes(1 << 30);
  // Only glibc's first heap can keep blocks of more than 64 MiB. So up to four threads share a
  // heap, which is few enough for its lock.
  mallopt(M_ARENA_MAX, (usable_processors() + 3) / 4);
  static auto* const allocator = new SelfAligning;  // static tensors are freed last
  c10::SetCPUAllocator(allocator);
#endif
}

}  // namespace frag::trainer
