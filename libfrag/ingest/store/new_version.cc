// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/store/new_version.h"

#include <string_view>
#include <unordered_set>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/withdrawn.h"

namespace frag {

void require_newest(const DatasetFolder& old) {
  if (read_file(old.path() / kDatasetFile) == old.dataset_json()) return;
  throw Error(Errc::unavailable, old.path().string() +
                                     ": another command has changed the dataset in the meantime; "
                                     "run this one again");
}

std::string publish_version(const DatasetFolder& old, const Tables& tables,
                            std::optional<double> keep_days, const Marks& withdrawn) {
  History history = history_of(old.dataset_json());
  history.ancestors.push_back(old.catalog().id());
  history.withdrawn.insert(withdrawn.begin(), withdrawn.end());
  for (std::size_t i = 0; i < tables.sources.size() && !history.withdrawn.empty(); ++i) {
    const Source admitted = tables.sources[i];
    history.withdrawn.erase(withdrawal_mark(admitted.file.sha256));
    history.withdrawn.erase(withdrawal_mark(admitted.pixels));
  }
  MetadataFiles files = encode(tables);
  files.dataset_json = with_history(files.dataset_json, history);
  files.sha256sums = encode_sums(files.dataset_json);
  publish_version(old, files, keep_days);
  return sha256_hex(files.dataset_json);
}

void publish_version(const DatasetFolder& old, const MetadataFiles& files,
                     std::optional<double> keep_days) {
  const FileLock lock =
      FileLock::wait(old.path(), {.target = LockTarget::folder, .without = WithoutLocks::proceed});
  require_newest(old);
  if (!keep_days) delete_kept_versions(old.path());
  keep_version(old, keep_days.value_or(0));  // also tells a running fragd when it ends
  if (!files.labels.empty()) make_folders((old.path() / kLabelsFile).parent_path());
  replace_metadata(old.path(), files);
  delete_withdrawn_versions(old.path());
  delete_ended_versions(old.path());
}

std::string amend_version(const DatasetFolder& old, Tables& tables) {
  tables.parent = old.catalog().parent();
  MetadataFiles files = encode(tables);
  files.dataset_json = with_history(files.dataset_json, history_of(old.dataset_json()));
  files.sha256sums = encode_sums(files.dataset_json);
  replace_metadata(old.path(), files);
  return sha256_hex(files.dataset_json);
}

std::optional<double> keep_days_of_split(const DatasetFolder& old, const Tables& tables) {
  std::unordered_set<std::string_view> groups;
  for (std::size_t i = 0; i < tables.sources.size(); ++i) groups.insert(tables.sources.group(i));
  const SourceTable& before = old.catalog().sources();
  for (std::size_t i = 0; i < before.size(); ++i) {
    const std::string_view group = before.group(i);
    if (!groups.contains(group) && before.name(i).find(group) == std::string_view::npos)
      return std::nullopt;
  }
  return kUsualKeepDays;
}

}  // namespace frag
