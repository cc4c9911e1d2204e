// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/mask_stacks.h"

#include <algorithm>
#include <list>
#include <tuple>

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr std::uint32_t kFewestKeptPages = 8;  // fewer are opened quickly
// The limits for each OpenMaskStacks, whose image may have a stack for each class. The bytes are
// those of NumPy's arrays, which lie in memory; one such stack is kept whatever its size.
constexpr std::size_t kStacksOfKeeper = 8, kBytesOfKeeper = 32 << 20;

struct KeptStack {
  std::tuple<fs::path, std::uintmax_t, fs::file_time_type, Decoder, bool> key;
  std::shared_ptr<OpenMask> mask;
  std::uintmax_t bytes_in_memory = 0;
};

std::mutex g_stacks_mutex;  // guards the next two
std::size_t g_keepers_of_stacks = 0;
std::list<KeptStack> g_kept_stacks;  // the most recently used first

void close_surplus_stacks() {
  std::uintmax_t bytes = 0;
  for (const KeptStack& one : g_kept_stacks) bytes += one.bytes_in_memory;
  const std::size_t keepers = g_keepers_of_stacks;
  while (g_kept_stacks.size() >
         (bytes > kBytesOfKeeper * keepers ? 1 : kStacksOfKeeper) * keepers) {
    bytes -= g_kept_stacks.back().bytes_in_memory;
    g_kept_stacks.pop_back();
  }
}

}  // namespace

std::shared_ptr<OpenMask> open_mask_file(const fs::path& path, Decoder decoder, bool as_indices) {
  std::error_code unknown;  // opening reports that
  const std::tuple key{path, file_size(path, unknown), last_write_time(path, unknown), decoder,
                       as_indices};
  {
    const std::scoped_lock lock(g_stacks_mutex);
    const auto kept = std::ranges::find(g_kept_stacks, key, &KeptStack::key);
    if (kept != g_kept_stacks.end()) {
      g_kept_stacks.splice(g_kept_stacks.begin(), g_kept_stacks, kept);
      return kept->mask;
    }
  }
  auto mask = std::make_shared<OpenMask>();
  mask->stored = StoredMask::open(path, as_indices);
  if (!mask->stored) mask->image = ImageFile::from_path(path, decoder);
  if (mask->image) mask->image->require_all_pages();
  const std::scoped_lock lock(g_stacks_mutex);
  if (g_keepers_of_stacks == 0 || mask->pages() < kFewestKeptPages) return mask;
  g_kept_stacks.emplace_front(key, mask, mask->stored ? mask->stored->bytes_in_memory : 0);
  close_surplus_stacks();
  return mask;
}

OpenMaskStacks::OpenMaskStacks() {
  const std::scoped_lock lock(g_stacks_mutex);
  ++g_keepers_of_stacks;
}

OpenMaskStacks::~OpenMaskStacks() {
  const std::scoped_lock lock(g_stacks_mutex);
  --g_keepers_of_stacks;
  close_surplus_stacks();
}

}  // namespace frag
