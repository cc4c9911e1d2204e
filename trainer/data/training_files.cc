// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/training_files.h"

#include <algorithm>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/scattered.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "trainer/data/dyes.h"

namespace frag::trainer {

TrainingFiles training_files(const SourceStore& store, std::span<const std::uint32_t> sources) {
  constexpr std::uint64_t kMostFiles = 16, kMostFetchedBytes = 32 << 20;
  const Catalog& catalog = store.catalog();
  if (catalog.stripped() || catalog.packing() != nullptr) return {};
  const bool is_local = dynamic_cast<const DatasetFolder*>(&store) != nullptr;
  TrainingFiles files;
  std::set<int> depths;
  std::uint64_t bytes = 0;
  for (const std::uint64_t i : scattered(sources.size(), kMostFiles)) {
    const Source row = catalog.sources()[sources[i]];
    bytes += row.file.bytes;
    if (!is_local && bytes > kMostFetchedBytes) break;
    const PageInfo page = store.open_source(sources[i]).file().info(row.page, row.picked);
    depths.insert(page.bits);
    files.data_bar = std::max(files.data_bar, page.data_bar);
  }
  if (depths.size() == 1) files.bits = *depths.begin();
  return files;
}

void record_files(ModelCard& card, const Access& access, const FragmentSet& sample) {
  const std::set unique(sample.sources().begin(), sample.sources().end());
  try {
    card.files = training_files(access.store(), std::vector(unique.begin(), unique.end()));
  } catch (const Error& error) {
    // A mirror may keep its files to itself. An export then says that it needs the bit depth.
    if (error.code() == Errc::interrupted) throw;
  }
  const std::vector<std::vector<std::string>> lists = dyes_in(access, sample);
  if (lists.size() == 1) card.dyes = lists.front();
  if (lists.size() < 2) return;
  tell_warning("the picked channels are " + join(lists[0], ", ") + " in some images, but " +
               join(lists[1], ", ") +
               " in others; if these are other dyes, save all images in one order");
}

}  // namespace frag::trainer
