// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/store/key_pruning.h"

#include <set>

#include "frag/cut.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/versions.h"
#include "libfrag/ingest/read/anonymiser.h"

namespace frag {
namespace {

std::filesystem::path pruning_plan_of(const std::filesystem::path& dataset) {
  return key_file_of(dataset).string() + ".withdrawn";
}

}  // namespace

void plan_key_pruning(const std::filesystem::path& dataset, const std::string& mark,
                      const std::vector<std::string>& hashes) {
  write_file_atomic(pruning_plan_of(dataset), mark + "\n" + join(hashes, "\n") + "\n");
}

void finish_key_pruning(const std::filesystem::path& dataset) {
  const std::filesystem::path plan = pruning_plan_of(dataset);
  if (!std::filesystem::exists(plan) || !std::filesystem::exists(key_file_of(dataset))) return;
  const std::vector<std::string> lines = split_text(read_file(plan), '\n');
  const DatasetFolder folder(dataset, EvenIfWithdrawn());
  if (history_of(folder.dataset_json()).withdrawn.contains(lines.front())) {
    std::set<std::string> hashes(lines.begin() + 1, lines.end());
    for (const Source& row : folder.catalog().sources()) {
      hashes.erase(row.name);
      hashes.erase(row.group);
    }
    Anonymiser key(key_file_of(dataset));
    for (const std::string& hash : hashes) key.forget(hash);
    key.save();
  }
  std::filesystem::remove(plan);
}

}  // namespace frag
