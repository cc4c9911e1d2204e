// SPDX-License-Identifier: Apache-2.0
//
// Searches a dataset or its next version for copies and overlaps. To decode few images, it uses
// cached fingerprints first, and then the pixels that a cut reads anyway.
#pragma once

#include <atomic>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "libfrag/audit/resemblances.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/read/examine.h"

namespace frag {

class Comparison {
 public:
  // The files of a cut, and the settings for reading them.
  struct Files {
    const SourceScan& scan;
    ExamineSettings settings;
  };

  // Uses the fingerprints cached beside `dataset`. Images without one are read from `stored` (may
  // be null) if they are there, else from `files`. What both refer to must outlive this object.
  Comparison(const std::filesystem::path& dataset, const DatasetFolder* stored,
             std::optional<Files> files = {});

  // Fingerprints a new image while it is decoded, for a later compare() of `sought`. Thread-safe.
  void look_at(const Source& row, const Image& picture, Sought sought);

  // Finds copies and overlaps. Notes the images it cannot compare. Errc::io; Errc::interrupted.
  Resemblances compare(std::span<const ComparedSource> sources, Sought sought,
                       std::vector<std::string>& notes);

  // Saves the fingerprints of `sources` beside the dataset, for later updates. Errc::io.
  void keep(const SourceTable& sources) const { prints_.save(sources); }

 private:
  void read_missing(std::span<const ComparedSource> sources, FingerprintParts parts);

  const DatasetFolder* const stored_;
  const std::optional<Files> files_;
  std::unordered_map<std::string, std::uint32_t> stored_of_pixels_;
  Fingerprints prints_;
  std::atomic<std::size_t> shown_ = 0;
};

}  // namespace frag
