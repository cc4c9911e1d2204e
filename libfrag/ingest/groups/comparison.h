// SPDX-License-Identifier: Apache-2.0
//
// Compares the images of a dataset or of its next version, and decodes as few as it can for that:
// it takes kept fingerprints first, and then the pixels that a cut reads anyway.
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
  // The files that a cut reads, and how.
  struct Files {
    const SourceScan& scan;
    ExamineSettings settings;
  };

  // An image that `stored` has is read from there, and any other from `files`. Both must outlive
  // this object.
  Comparison(const std::filesystem::path& dataset, const DatasetFolder* stored,
             std::optional<Files> files = {});

  // For ExamineSettings::show, on any thread. `sought` is what compare() will probably be asked.
  void look_at(const Source& row, const Image& picture, Sought sought);

  // Adds to `notes` what it could not compare. Errc::io; Errc::interrupted.
  Resemblances compare(std::span<const ComparedSource> sources, Sought sought,
                       std::vector<std::string>& notes);

  // Call once the dataset has these sources. Errc::io.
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
