// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/withdrawn_files.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/dataset/user_record.h"
#include "server/workbench/models.h"

namespace frag::workbench {

namespace fs = std::filesystem;

fs::path dataset_of_training(const fs::path& work) {
  return work / kTraining / "dataset.frag";
}

std::string mark_of_file(const fs::path& path) {
  const FileReader file(path);
  return withdrawal_mark(sha256_of(file, 0, file.size()));
}

WithdrawnFiles::WithdrawnFiles(const Project& project)
    : marks_(project.is_shared() ? recorded_withdrawals(dataset_of_training(project.work()))
                                 : Marks()) {}

bool WithdrawnFiles::has(const fs::path& file) const {
  return !marks_.empty() && marks_.contains(mark_of_file(file));
}

}  // namespace frag::workbench
