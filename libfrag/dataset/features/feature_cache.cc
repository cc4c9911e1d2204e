// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/features/feature_cache.h"

#include <sys/stat.h>

#include <algorithm>
#include <ctime>

#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/features/encoder_folder.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

struct BlockFile {
  fs::path path;
  std::time_t used = 0;
  std::uint64_t bytes = 0;
};

// A file that goes meanwhile takes no space.
void add_block_files(const EncoderFolder& folder, std::vector<BlockFile>& files) {
  std::error_code gone;
  for (fs::recursive_directory_iterator entry(folder.path(), gone), end; !gone && entry != end;
       entry.increment(gone)) {
    struct stat status {};
    if (entry->path().extension() != ".safetensors" || ::stat(entry->path().c_str(), &status) != 0)
      continue;
    files.push_back({entry->path(), std::max(status.st_atime, status.st_mtime),
                     static_cast<std::uint64_t>(status.st_size)});
  }
}

std::uint64_t bytes_in(const std::vector<BlockFile>& files) {
  std::uint64_t bytes = 0;
  for (const BlockFile& file : files) bytes += file.bytes;
  return bytes;
}

}  // namespace

std::uint64_t feature_cache_limit() {
  constexpr double kUsual = 20, kMost = 1e9, kGibibyte = 1 << 30;
  const std::string text = environment("FRAG_FEATURES_GIB");
  const double size = text.empty() ? kUsual : parse_number(text).value_or(-1);
  if (size >= 0 && size <= kMost) return static_cast<std::uint64_t>(size * kGibibyte);
  throw Error(Errc::usage,
              "FRAG_FEATURES_GIB is " + in_quotes(text) + "; give a number of GiB, such as 20");
}

std::vector<CachedEncoder> cached_encoders(const fs::path& root) {
  std::vector<CachedEncoder> encoders;
  for (const EncoderFolder& folder : EncoderFolder::all_in(root)) {
    std::vector<BlockFile> files;
    add_block_files(folder, files);
    encoders.push_back({folder.digest(), folder.title(), bytes_in(files)});
  }
  return encoders;
}

std::uint64_t trim_features(const fs::path& root, std::uint64_t most_bytes,
                            std::chrono::system_clock::time_point since) {
  std::vector<BlockFile> files;
  for (const EncoderFolder& folder : EncoderFolder::all_in(root)) add_block_files(folder, files);
  std::ranges::sort(files, {}, &BlockFile::used);
  const std::uint64_t all = bytes_in(files);
  std::uint64_t removed = 0;
  for (const BlockFile& file : files) {
    if (all - removed <= most_bytes || file.used >= std::chrono::system_clock::to_time_t(since))
      break;
    std::error_code stays;
    if (fs::remove(file.path, stays)) removed += file.bytes;
  }
  return removed;
}

}  // namespace frag
