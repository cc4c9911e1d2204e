// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/features/feature_file.h"

#include <utility>

#include <fcntl.h>
#include <sys/stat.h>

#include <array>

#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"

namespace frag {
namespace {

std::filesystem::path feature_file_of(const EncoderFolder& folder, const std::string& name) {
  return folder.path() / name.substr(0, 2) / (name + ".safetensors");
}

}  // namespace

FeatureBlock read_feature_file(const EncoderFolder& folder, const std::string& name,
                               FeatureDamage damage) {
  const std::filesystem::path file = feature_file_of(folder, name);
  if (!std::filesystem::exists(file)) return {};
  // For trim_features(), also if the file system does not record reading.
  const std::array<timespec, 2> used{{{0, UTIME_NOW}, {0, UTIME_OMIT}}};
  ::utimensat(AT_FDCWD, file.c_str(), used.data(), 0);
  std::string bytes;
  try {
    bytes = read_file(file);
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    return {};  // another program has just trimmed the folder
  }
  auto block = parse_feature_block(std::move(bytes), folder.width(), folder.digest() + name);
  if (block) return std::move(*block);
  if (damage == FeatureDamage::noted)
    tell_status(file.string() + " is damaged, so its features count as missing");
  return {};
}

// Not synced: that would take longer than small encoders do, and the digest shows what a power cut
// leaves.
void write_feature_file(const EncoderFolder& folder, const std::string& name,
                        const std::string& marks, FeatureBlock& block) {
  const std::filesystem::path file = feature_file_of(folder, name);
  make_folders(file.parent_path());
  const FileLock only_writer = folder.lock();
  block.merge(read_feature_file(folder, name, FeatureDamage::unsaid));
  const std::filesystem::path unfinished = file.string() + kUnfinished;
  std::error_code failure;
  try {
    FileWriter writer(unfinished);
    writer.write(write_feature_block(block, folder.width(), folder.digest() + name, marks));
    writer.flush();
  } catch (const Error&) {
    std::filesystem::remove(unfinished, failure);
    throw;
  }
  std::filesystem::rename(unfinished, file, failure);
  if (failure) throw Error(Errc::io, file.string() + ": " + failure.message());
}

}  // namespace frag
