// SPDX-License-Identifier: Apache-2.0
#include "libfrag/audit/fingerprints.h"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <type_traits>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/image/resize.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

// Raise it if the record changes, or what one of its parts computes. Other records are passed over.
constexpr std::uint32_t kFingerprintVersion = 1;

// The file is a series of these, as they lie in memory.
struct FingerprintRecord {
  using Digest = std::array<char, 32>;

  Digest checksum;  // of the rest
  Digest pixels;
  std::uint32_t version, has_sketch, has_appearance, has_keypoints;
  Sketch sketch;
  Appearance appearance;
  double width, height;
  std::uint64_t count;
  std::array<Keypoint, Keypoints::kMost> points;
  std::array<std::uint8_t, Keypoints::kMost * Keypoints::kNumbers> descriptors;

  std::string_view bytes() const { return {reinterpret_cast<const char*>(this), sizeof *this}; }
  std::string sum() const { return xxh3_128_hex(bytes().substr(sizeof checksum)); }
  bool is_intact() const {
    return version == kFingerprintVersion && count <= Keypoints::kMost &&
           std::ranges::equal(checksum, sum());
  }
};
static_assert(std::is_trivially_copyable_v<FingerprintRecord>);

FingerprintRecord record_of(const std::string& pixels, const Fingerprint& print) {
  auto record = FingerprintRecord();
  pixels.copy(record.pixels.data(), record.pixels.size());
  record.version = kFingerprintVersion;
  record.has_sketch = print.sketch != nullptr;
  record.has_appearance = print.appearance.has_value();
  record.has_keypoints = print.keypoints.has_value();
  if (print.sketch) record.sketch = *print.sketch;
  if (print.appearance) record.appearance = *print.appearance;
  if (const auto& keypoints = print.keypoints) {
    record.width = keypoints->width;
    record.height = keypoints->height;
    record.count = keypoints->points.size();
    std::ranges::copy(keypoints->points, record.points.begin());
    std::ranges::copy(keypoints->descriptors, record.descriptors.begin());
  }
  std::ranges::copy(record.sum(), record.checksum.begin());
  return record;
}

Fingerprint fingerprint_in(const FingerprintRecord& record) {
  Fingerprint print;
  if (record.has_sketch != 0) print.sketch = std::make_unique<Sketch>(record.sketch);
  if (record.has_appearance != 0) print.appearance = record.appearance;
  if (record.has_keypoints == 0) return print;
  const auto* const descriptors = record.descriptors.data();
  print.keypoints = {.points = {record.points.data(), record.points.data() + record.count},
                     .descriptors = {descriptors, descriptors + record.count * Keypoints::kNumbers},
                     .width = record.width,
                     .height = record.height};
  return print;
}

}  // namespace

Fingerprint fingerprint_of(const Image& picture, FingerprintParts parts) {
  Fingerprint print;
  print.is_worth_keeping = picture.width() * picture.height() >= View::kEdge * View::kEdge;
  if (parts.sketch) print.sketch = std::make_unique<Sketch>(sketch_of(picture));
  if (!parts.appearance && !parts.keypoints) return print;
  // Both look at 256 pixels or fewer, and halving is five times as fast as any other reduction.
  constexpr std::int64_t kLeastHalved = 1024;
  const Image half = std::min(picture.width(), picture.height()) >= kLeastHalved
                         ? resize_area(picture, picture.width() / 2, picture.height() / 2)
                         : Image();
  const Image& reduced = half.empty() ? picture : half;
  if (parts.appearance)
    print.appearance = appearance_of(reduced, picture.width(), picture.height());
  if (parts.keypoints) print.keypoints = keypoints_of(reduced);
  return print;
}

fs::path fingerprints_file_of(const fs::path& dataset) {
  return (dataset.has_filename() ? dataset : dataset.parent_path()).string() + ".fingerprints";
}

Fingerprints::Fingerprints(const fs::path& dataset) : file_(fingerprints_file_of(dataset)) {
  if (!fs::exists(file_) || !may_read(file_)) return;
  const FileReader file(file_);
  auto record = FingerprintRecord();
  for (; (loaded_ + 1) * sizeof record <= file.size(); ++loaded_) {
    file.read_into(loaded_ * sizeof record, reinterpret_cast<char*>(&record), sizeof record);
    if (record.is_intact())
      all_[{record.pixels.begin(), record.pixels.end()}] = fingerprint_in(record);
  }
}

const Fingerprint* Fingerprints::find(const std::string& pixels, FingerprintParts parts) const {
  const auto found = all_.find(pixels);
  if (found == all_.end()) return nullptr;
  const Fingerprint& print = found->second;
  const bool has_all = (print.sketch || !parts.sketch) && (print.appearance || !parts.appearance) &&
                       (print.keypoints || !parts.keypoints);
  return has_all ? &print : nullptr;
}

bool Fingerprints::lacks(const std::string& pixels, FingerprintParts parts) const {
  const std::scoped_lock lock(mutex_);
  return (parts.sketch || parts.appearance || parts.keypoints) && find(pixels, parts) == nullptr;
}

void Fingerprints::add(const std::string& pixels, const Image& picture, FingerprintParts parts) {
  if (!lacks(pixels, parts)) return;
  Fingerprint print = fingerprint_of(picture, parts);
  const std::scoped_lock lock(mutex_);
  has_new_ = has_new_ || print.is_worth_keeping;
  all_[pixels] = std::move(print);
}

void Fingerprints::save(const SourceTable& sources) const {
  std::set<std::string> kept;
  for (std::size_t i = 0; i < sources.size() && (has_new_ || loaded_ > 0); ++i) {
    const std::string pixels = sources[i].pixels;
    const Fingerprint* print = find(pixels, {});
    if (print != nullptr && print->is_worth_keeping) kept.insert(pixels);
  }
  if (kept.empty()) return static_cast<void>(fs::remove(file_));
  if (!has_new_ && kept.size() == loaded_) return;
  AtomicFile file(file_);
  std::error_code unsupported;  // as on a disk with FAT
  fs::permissions(file_.string() + kUnfinished, fs::perms::owner_read | fs::perms::owner_write,
                  unsupported);
  for (const std::string& pixels : kept) file.write(record_of(pixels, all_.at(pixels)).bytes());
  file.commit();
}

}  // namespace frag
