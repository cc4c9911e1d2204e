// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/features/withdrawn_features.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/presence.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/features/encoder_folder.h"
#include "libfrag/dataset/features/feature_block.h"
#include "libfrag/weights/weights_reader.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

// Also those that a killed program left unfinished.
std::vector<fs::path> block_files_in(const EncoderFolder& folder, fs::file_time_type since) {
  const auto is_new = [since](const fs::directory_entry& entry) {
    std::error_code gone;
    return entry.last_write_time(gone) >= since;
  };
  std::vector<fs::path> files;
  for (const fs::directory_entry& part : fs::directory_iterator(folder.path())) {
    if (!part.is_directory() || !is_new(part)) continue;
    for (const fs::directory_entry& entry : fs::directory_iterator(part)) {
      if (entry.path().filename().string().find(".safetensors") != std::string::npos &&
          is_new(entry))
        files.push_back(entry.path());
    }
  }
  return files;
}

std::vector<std::string> marks_in_file(const fs::path& file) {
  try {
    return marks_in(rounds::WeightsReader(file).layout());
  } catch (const Error& error) {
    if (error.code() == Errc::io) throw;
    return {};
  }
}

}  // namespace

DeletedFeatures delete_withdrawn_features(const fs::path& root, const Marks& marks,
                                          fs::file_time_type since) {
  std::error_code absent;
  DeletedFeatures deleted{.kept_unmarked =
                              !fs::equivalent(root, default_features_folder(), absent)};
  if (marks.empty()) return deleted;
  const auto is_marked = [&marks](const std::string& mark) { return marks.contains(mark); };
  try {
    const std::vector<EncoderFolder> folders = EncoderFolder::all_in(root);
    for (const EncoderFolder& folder : folders) {
      const FileLock no_writer = folder.lock();
      for (const fs::path& file : block_files_in(folder, since)) {
        throw_if_stopped();
        const std::vector<std::string> its = marks_in_file(file);
        if (its.empty()) {
          ++deleted.unmarked;
          if (!deleted.kept_unmarked) fs::remove(file);
        } else if (std::ranges::any_of(its, is_marked)) {
          ++deleted.withdrawn;
          fs::remove(file);
        }
      }
    }
    for (const fs::path& other : entries_of(root)) {
      if (std::ranges::count(folders, other, &EncoderFolder::path) == 0 &&
          fs::exists(other / kEncoderFile))
        throw Error(Errc::io, other.string() + " cannot be read; delete it");
    }
  } catch (const fs::filesystem_error& error) {
    throw Error(Errc::io, "delete withdrawn features in " + error.path1().string() + ": " +
                              error.code().message());
  }
  return deleted;
}

void heed_in_feature_cache(const Marks& marks, const fs::path& root) {
  constexpr std::chrono::seconds kCoarseClock{2};
  std::error_code absent;
  if (marks.empty() || !fs::exists(root, absent)) return;
  const fs::path record = root / "withdrawn" / xxh3_128_hex(join({marks.begin(), marks.end()}, ""));
  try {
    // The record is dated by the file system, whose clock may not be ours.
    const fs::path next = record.string() + "." + random_hex(8) + kUnfinished;
    make_folders(record.parent_path());
    FileWriter(next).flush();
    const fs::file_time_type last = fs::last_write_time(record, absent);
    const DeletedFeatures deleted = delete_withdrawn_features(
        root, marks, absent ? fs::file_time_type::min() : last - kCoarseClock);
    if (const std::uint64_t files = deleted.withdrawn + deleted.unmarked; files > 0) {
      tell_status("images were withdrawn from this dataset, so the cache of features lost " +
                  count_of(files, "file") + " that may be theirs");
    }
    fs::rename(next, record, absent);
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    tell_status("features of withdrawn images may remain in the cache: " +
                std::string(error.what()));
  }
}

}  // namespace frag
