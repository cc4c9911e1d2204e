// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/mask_stacks.h"

#include <algorithm>
#include <deque>
#include <tuple>

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr std::uint32_t kFewestKeptPages = 8;  // fewer are opened quickly
// An image may have a mask for each class. Not many more, since a NumPy array lies in memory.
constexpr std::ptrdiff_t kStacksOfKeeper = 8;

struct KeptStack {
  std::tuple<fs::path, std::uintmax_t, fs::file_time_type, Decoder, bool> key;
  std::shared_ptr<OpenMask> mask;
};

std::mutex g_stacks_mutex;  // guards the next two
int g_keepers_of_stacks = 0;
std::deque<KeptStack> g_kept_stacks;

}  // namespace

std::shared_ptr<OpenMask> open_mask_file(const fs::path& path, Decoder decoder, bool as_indices) {
  std::error_code unknown;  // opening reports that
  const std::tuple key{path, file_size(path, unknown), last_write_time(path, unknown), decoder,
                       as_indices};
  {
    const std::scoped_lock lock(g_stacks_mutex);
    const auto kept = std::ranges::find(g_kept_stacks, key, &KeptStack::key);
    if (kept != g_kept_stacks.end()) return kept->mask;
  }
  auto mask = std::make_shared<OpenMask>();
  mask->stored = StoredMask::open(path, as_indices);
  if (!mask->stored) mask->image = ImageFile::from_path(path, decoder);
  const std::scoped_lock lock(g_stacks_mutex);
  if (g_keepers_of_stacks == 0 || mask->pages() < kFewestKeptPages) return mask;
  if (std::ssize(g_kept_stacks) >= kStacksOfKeeper * g_keepers_of_stacks) g_kept_stacks.pop_front();
  return g_kept_stacks.emplace_back(key, mask).mask;
}

OpenMaskStacks::OpenMaskStacks() {
  const std::scoped_lock lock(g_stacks_mutex);
  ++g_keepers_of_stacks;
}

OpenMaskStacks::~OpenMaskStacks() {
  const std::scoped_lock lock(g_stacks_mutex);
  --g_keepers_of_stacks;
  while (std::ssize(g_kept_stacks) > kStacksOfKeeper * g_keepers_of_stacks)
    g_kept_stacks.pop_front();
}

}  // namespace frag
