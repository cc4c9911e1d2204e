// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/comparison.h"

#include <oneapi/tbb/parallel_for.h>

#include <algorithm>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/ingest/read/old_sources.h"

namespace frag {

Comparison::Comparison(const std::filesystem::path& dataset, const DatasetFolder* stored,
                       std::optional<Files> files)
    : stored_(stored), files_(std::move(files)), prints_(dataset) {
  for (std::uint32_t i = 0; stored != nullptr && i < stored->catalog().sources().size(); ++i)
    stored_of_pixels_.emplace(stored->catalog().sources()[i].pixels, i);
}

void Comparison::look_at(const Source& row, const Image& picture, Sought sought) {
  if (stored_of_pixels_.contains(row.pixels)) return;
  // Pages and boxes show only now how many sources there are.
  const std::size_t sources =
      std::max(stored_of_pixels_.size() + ++shown_, files_->scan.files.size());
  prints_.add(row.pixels, picture, parts_needed(sought, sources));
}

// The store of a cut is not complete yet, and a dry run has none, so new images come from their
// files.
void Comparison::read_missing(std::span<const ComparedSource> sources, FingerprintParts parts) {
  std::set<std::string> digests, names;
  for (const ComparedSource& one : sources) {
    if (!prints_.lacks(one.pixels, parts)) continue;
    stored_of_pixels_.contains(one.pixels) ? digests.insert(one.pixels)
                                           : names.insert(file_of_source(one.name));
  }
  const std::vector stored(digests.begin(), digests.end());
  std::vector<FileEntries> files;
  if (!names.empty()) files = entries_by_file(files_->scan.files);
  std::erase_if(files, [&](FileEntries one) { return !names.contains(one.front().name); });
  if (stored.empty() && files.empty()) return;

  Progress progress("read", stored.size() + files.size(), "images");
  const auto read = [&](std::size_t k) {
    if (k < stored.size())
      return prints_.add(stored[k], stored_->picture_of(stored_of_pixels_.at(stored[k])), parts);
    ExamineSettings settings = files_->settings;
    settings.show = [&](const Source& row, const Image& picture) {
      prints_.add(row.pixels, picture, parts);
    };
    examine(files[k - stored.size()], settings);
  };
  oneapi::tbb::parallel_for(std::size_t{0}, stored.size() + files.size(), [&](std::size_t k) {
    throw_if_stopped();
    try {
      read(k);
    } catch (const Error& error) {
      // An update may replace a damaged image, but nothing else can use its dataset.
      const bool is_damaged = error.code() == Errc::bad_input || error.code() == Errc::not_found;
      if (!is_damaged || !files_) throw;
    }
    progress.add(1);
  });
}

Resemblances Comparison::compare(std::span<const ComparedSource> sources, Sought sought,
                                 std::vector<std::string>& notes) {
  const FingerprintParts parts = parts_needed(sought, sources.size());
  read_missing(sources, parts);
  const std::size_t unseen = std::ranges::count_if(sources, [&](const ComparedSource& one) {
    return !parts.sketch || prints_.lacks(one.pixels, parts);
  });
  if (unseen > 0) {
    notes.push_back("only exact copies are recognised of " + count_of(unseen, "image") +
                    (parts.sketch ? " that cannot be read" : ", because they are too many") +
                    "; frag check compares them all");
  }
  return find_resemblances(sources, prints_, sought);
}

}  // namespace frag
