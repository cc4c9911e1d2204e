// SPDX-License-Identifier: Apache-2.0
//
// Verifies a dataset: every file of SHA256SUMS, every stored source and, on request, its pixels.
#include <algorithm>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>

#include "libfrag/audit/verify_checks.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/user_record.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kSourcesInACheck = 16, kSourcesOfLargeFile = 256;

// Of a stored file, which many sources may share.
struct Hashed {
  std::once_flag once;
  bool is_intact = false;
};

// A dataset's tables and tars, as far as they are readable.
struct Place {
  std::unique_ptr<DatasetFolder> folder;  // null if the dataset does not open: no pixels then
  Tables tables;
  std::vector<std::unique_ptr<FileReader>> shards;  // null for a missing shard
};

// The file that contains a source: a shard or, for a dataset in place, the image itself, which
// `own` keeps open. Null if there is none.
const FileReader* open_place(const Place& place, const SourceFile& file,
                             std::unique_ptr<FileReader>& own) {
  if (file.shard != kNoShard) return place.shards[file.shard].get();
  try {
    own = std::make_unique<FileReader>(fs::path(place.tables.in_place) / file.name);
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
  }
  return own.get();
}

// `decode` throws Errc::bad_input if the intact file does not give what the table states. False if
// its shard is missing, which is reported as a file.
bool check_stored(const Place& place, const SourceFile& file, const std::string& name,
                  Hashed& hashed, const std::function<void(const DatasetFolder&)>& decode,
                  PixelCheck pixels, VerifyReport& report) {
  const bool in_place = file.shard == kNoShard;
  std::unique_ptr<FileReader> own;
  const FileReader* shard = open_place(place, file, own);
  if (shard == nullptr && !in_place) return false;
  Damage damage{in_place ? file.name : place.tables.shards[file.shard].file, name, file.offset,
                file.offset + file.bytes, ""};
  const auto hash = [&] {
    hashed.is_intact = sha256_of(*shard, file.offset, file.bytes) == file.sha256;
  };
  if (shard == nullptr) {
    damage.problem = "is missing from " + place.tables.in_place;
  } else if (damage.end > shard->size()) {
    damage.problem = "the file ends at byte " + std::to_string(shard->size()) +
                     ", before the end of this source";
  } else if (std::call_once(hashed.once, hash); !hashed.is_intact) {
    damage.problem = "the stored file is damaged (its SHA-256 differs from the table's)";
  } else if (pixels == PixelCheck::decode && place.folder) {
    try {
      decode(*place.folder);
      return true;
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      damage.problem = error.what();
    }
  } else {
    return true;
  }
  report.damage.push_back(std::move(damage));
  return true;
}

void check_source(const Place& place, std::uint32_t number, Hashed& file, PixelCheck pixels,
                  VerifyReport& report) {
  const Source source = place.tables.sources[number];
  const auto decode_image = [number](const DatasetFolder& folder) { folder.verify_pixels(number); };
  if (check_stored(place, source.file, source.name, file, decode_image, pixels, report))
    ++report.members;
  if (!source.mask) return;
  const auto decode_mask = [number](const DatasetFolder& folder) {
    if (folder.catalog().has_masks()) folder.read_mask(number);
  };
  Hashed mask;
  check_stored(place, source.mask->file, "the mask of " + source.name, mask, decode_mask, pixels,
               report);
}

// Reads the tables; reports damage that prevents this.
bool read_tables(const fs::path& folder, Place& place, VerifyReport& report) {
  try {
    MetadataFiles files;
    files.dataset_json = read_file(folder / kDatasetFile);
    files.sources_jsonl = read_file(folder / kSourcesFile);
    if (!labels_file_of(files.dataset_json).empty()) files.labels = read_file(folder / kLabelsFile);
    place.tables = decode_tables(files);
    return true;
  } catch (const Error& error) {
    if (error.code() == Errc::io) throw;
    report.damage.push_back({kDatasetFile, "", 0, 0, error.what()});
    report.notes.push_back("sources were not compared individually: the tables cannot be read");
    return false;
  }
}

// Returns why it cannot be opened; empty if it can.
std::string open_folder(const fs::path& folder, PixelCheck pixels, Place& place,
                        VerifyReport& report) {
  try {
    place.folder = std::make_unique<DatasetFolder>(folder, EvenIfWithdrawn());
    heed_recorded_withdrawals(place.folder->catalog(), folder);
    return {};
  } catch (const Withdrawn& error) {  // its files can be checked all the same
    report.notes.emplace_back(error.what());
    return {};
  } catch (const Error& error) {
    if (error.code() == Errc::io) throw;
    if (pixels == PixelCheck::decode)
      report.notes.push_back(std::string("no pixels were compared: ") + error.what());
    return error.what();
  }
}

std::vector<StatedFile> summed_files(const fs::path& folder, VerifyReport& report) {
  try {
    return parse_sums(read_file(folder / kSumsFile), kSumsFile);
  } catch (const Error& error) {
    if (error.code() == Errc::io) throw;
    report.damage.push_back({kSumsFile, "", 0, 0, error.what()});
    return {};
  }
}

// The expected files. If dataset.json and its table agree, they are trusted over a differing line
// of SHA256SUMS; other files are known from SHA256SUMS only.
std::vector<StatedFile> stated_files(const fs::path& folder, const Tables* tables,
                                     VerifyReport& report) {
  std::vector<StatedFile> sums = summed_files(folder, report);
  if (tables == nullptr) return sums;
  std::vector<StatedFile> stated{{kSourcesFile, 0, sha256_hex(read_file(folder / kSourcesFile))}};
  if (!tables->labels->empty())
    stated.push_back({kLabelsFile, 0, sha256_hex(tables->labels->packed())});
  for (const Shard& shard : tables->shards)
    stated.push_back({shard.file, shard.bytes, shard.sha256});
  for (const StatedFile& known : stated) {
    const auto line = std::find_if(sums.begin(), sums.end(), [&known](const StatedFile& sum) {
      return sum.file == known.file;
    });
    if (line == sums.end() || line->sha256 != known.sha256) {
      report.damage.push_back({kSumsFile, known.file, 0, 0,
                               "its digest of this file differs from the one in dataset.json"});
    }
    if (line != sums.end()) sums.erase(line);
  }
  stated.insert(stated.begin(), sums.begin(), sums.end());
  return stated;
}

}  // namespace

void verify_dataset(const fs::path& folder, PixelCheck pixels, VerifyReport& report) {
  Place place;
  // This also completes an interrupted `frag split`.
  const std::string refusal = open_folder(folder, pixels, place, report);
  Checks checks;
  const bool readable = read_tables(folder, place, report);
  for (const StatedFile& stated :
       stated_files(folder, readable ? &place.tables : nullptr, report)) {
    checks.add([&folder, stated](VerifyReport& part) { check_stated(folder, stated, part); });
  }
  report.in_place = readable && !place.tables.in_place.empty();
  const SourceTable& sources = place.tables.sources;
  std::vector<Hashed> files(sources.files());
  if (readable) {
    VerifyReport said_already;  // a missing tar is already reported as a file
    for (std::uint32_t i = 0; i < place.tables.shards.size(); ++i)
      place.shards.push_back(open_or_report(folder, place.tables.shards[i].file, said_already));
    const std::size_t count = sources.size();
    std::optional<std::uint32_t> alone;  // a large file, whose sources are checked before others
    for (std::size_t first = 0; first < count; first += kSourcesInACheck) {
      // The folder keeps one file open, so threads that alternate would unpack it again and again.
      const std::uint32_t file = sources.file_number(first);
      const std::size_t later = first + kSourcesOfLargeFile;
      if (pixels == PixelCheck::decode && file != alone) {
        const bool is_large = later < count && sources.file_number(later) == file;
        if (is_large || alone) std::exchange(checks, {}).run(report);
        alone = is_large ? std::optional(file) : std::nullopt;
      }
      checks.add([&, first, end = std::min(first + kSourcesInACheck, count)](VerifyReport& part) {
        for (std::size_t i = first; i < end; ++i)
          check_source(place, static_cast<std::uint32_t>(i), files[sources.file_number(i)], pixels,
                       part);
      });
    }
  }
  checks.run(report);
  report.refused = report.whole() && !refusal.empty();
  if (report.refused) report.damage.push_back({kDatasetFile, "", 0, 0, refusal});
}

}  // namespace frag
