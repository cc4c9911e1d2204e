// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/compared_arrivals.h"

#include <oneapi/tbb/parallel_for.h>

#include <algorithm>
#include <atomic>
#include <map>
#include <string_view>

#include "libfrag/base/error.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/ingest/read/old_sources.h"

namespace frag {
namespace {

bool has_new_pixels(const NextSource& source) {
  return !source.stored || source.is_replaced;
}

// Returns how many it has seen. The store is not complete yet, and a dry run has none, so new
// images come from their files.
std::size_t look_at_all(const DatasetFolder& old, const std::vector<NextSource>& next,
                        const SourceScan& scan, std::int64_t whole_bytes, Comparison& comparison) {
  std::vector<std::uint32_t> stored;
  std::map<std::string_view, std::uint32_t> wanted;
  std::map<std::string, std::vector<LabelledFile>> entries_of;
  for (std::uint32_t i = 0; i < next.size(); ++i) {
    if (next[i].is_large) continue;
    if (has_new_pixels(next[i]) || next[i].has_moved) {
      wanted.emplace(next[i].name, i);
      entries_of.try_emplace(file_of_source(next[i].name));
    } else {
      stored.push_back(i);
    }
  }
  for (const LabelledFile& entry : scan.files) {
    if (const auto own = entries_of.find(entry.name); own != entries_of.end())
      own->second.push_back(entry);
  }
  std::vector<std::vector<LabelledFile>> files;
  for (auto& [name, entries] : entries_of) {
    if (!entries.empty()) files.push_back(std::move(entries));
  }
  Progress progress("compare", stored.size() + wanted.size(), "sources");
  std::atomic<std::size_t> seen = 0;
  const auto look_at = [&](std::uint32_t source, const Image& picture) {
    comparison.look_at(source, picture);
    progress.add(1);
    ++seen;
  };
  const Catalog& catalog = old.catalog();
  ExamineSettings settings{catalog.recipe(), catalog.angles(), Storage::copy, whole_bytes,
                           catalog.decoder()};
  settings.show = [&](const Source& row, const SourcePixels& pixels) {
    const auto source = wanted.find(row.name);
    if (source == wanted.end()) return;
    look_at(source->second, pixels.by_region() ? pixels.overview(kEdgeOfPicture) : pixels.whole());
  };
  oneapi::tbb::parallel_for(std::size_t{0}, stored.size() + files.size(), [&](std::size_t k) {
    throw_if_stopped();
    if (k >= stored.size()) return static_cast<void>(examine(files[k - stored.size()], settings));
    try {
      look_at(stored[k], old.picture_of(next[stored[k]].stored.value_or(0)));
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input && error.code() != Errc::not_found) throw;
    }
  });
  return seen;
}

}  // namespace

Resemblances compare_arrivals(const DatasetFolder& old, const std::vector<NextSource>& next,
                              const SourceScan& scan, std::int64_t whole_bytes, Sought sought,
                              std::vector<std::string>& notes) {
  if (std::ranges::none_of(next, has_new_pixels)) return {};
  std::vector<ComparedSource> sources;
  std::map<std::string_view, std::uint32_t> classes;
  for (const NextSource& one : next) {
    const auto number = static_cast<std::uint32_t>(classes.size());
    sources.push_back(
        {one.pixels, classes.emplace(one.class_name, number).first->second, has_new_pixels(one)});
  }
  const bool compares = next.size() <= kMostCompared;
  Comparison comparison(std::move(sources), compares ? sought : Sought::copies);
  const std::size_t seen = compares ? look_at_all(old, next, scan, whole_bytes, comparison) : 0;
  if (seen < next.size()) {
    notes.push_back(
        "only exact copies are recognised of " + count_of(next.size() - seen, "image") +
        (compares ? " that are slides or cannot be read" : ", because they are too many") +
        "; frag check compares them all");
  }
  return std::move(comparison).finish();
}

}  // namespace frag
