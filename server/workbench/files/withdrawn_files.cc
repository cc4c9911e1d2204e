// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/files/withdrawn_files.h"

#include <map>
#include <mutex>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/dataset/user_record.h"
#include "libfrag/fetch/copies/known_copies.h"
#include "server/workbench/project/models.h"

namespace frag::workbench {

namespace fs = std::filesystem;

fs::path dataset_of_training(const fs::path& work) {
  return work / kTraining / "dataset.frag";
}

std::string mark_of_file(const fs::path& path) {
  static std::mutex mutex;
  static std::map<std::string, std::string> known;
  constexpr std::uint64_t kLarge = std::uint64_t{8} << 20;
  const std::string key = sha256_hex(path.string() + stamp_of(path));
  if (const std::lock_guard lock(mutex); known.contains(key)) return known.at(key);
  const FileReader file(path);
  const std::string mark = withdrawal_mark(sha256_of(file, 0, file.size()));
  const std::lock_guard lock(mutex);
  return file.size() < kLarge ? mark : known[key] = mark;
}

std::string mark_of_text(const Project& project, const std::string& text) {
  return withdrawal_mark(sha256_hex(project.terms().secret + text));
}

std::string mark_of_link(const Project& project, const fs::path& target) {
  return mark_of_text(project, "unread " + target.string());
}

Json copies_on_grids(const fs::path& work) {
  Json copies = Json::array();
  for (const KnownCopy& copy : known_copies(dataset_of_training(work))) {
    if (!copy.address.empty()) copies.push_back({{"address", copy.address}, {"id", copy.id}});
  }
  return copies;
}

Json record_of_removed(const Project& project) {
  const fs::path file = project.work() / kRemovedFiles;
  return fs::exists(file) ? read_json(file) : Json::object();
}

WithdrawnFiles::WithdrawnFiles(const Project& project)
    : marks_(project.is_shared() ? recorded_withdrawals(dataset_of_training(project.work()))
                                 : Marks()) {}

bool WithdrawnFiles::has(const fs::path& file) const {
  return !marks_.empty() && marks_.contains(mark_of_file(file));
}

}  // namespace frag::workbench
