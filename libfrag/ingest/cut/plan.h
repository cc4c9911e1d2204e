// SPDX-License-Identifier: Apache-2.0
//
// Predicts the result of a cut before it runs, from a folder of images (headers, and the pixels of
// a few) or from an image size alone.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/read/examine.h"

namespace frag {

struct PlannedClass {
  std::uint64_t sources = 0;
  std::uint64_t fragments = 0;
};

// Share, in [0, 1], of a source's pixels that at least one fragment covers under a fit.
struct PlannedCoverage {
  Fit fit = Fit::cover;
  double turned = 0;   // with the recipe's angles
  double upright = 0;  // with the single angle 0
};

struct PlannedSize {
  std::int64_t width = 0, height = 0;  // pixels
  std::uint64_t sources = 0;
  std::vector<PlannedCoverage> coverage;  // inscribed, largest, cover; empty for the fit `whole`
};

struct PlannedAngle {
  std::int32_t millidegrees = 0;
  std::uint64_t fragments = 0;
};

struct PlannedExport {
  std::string name;         // "raw", "png", "jpg", "coordinates"
  std::uint64_t bytes = 0;  // including the tar's own
  double seconds = 0;       // on this machine when otherwise idle
};

// Estimated by decoding a few images and rendering and encoding a few dozen of their fragments. A
// measurement: it varies between runs.
struct PlanCost {
  int threads = 1;  // assumed by the times
  std::uint64_t measured_sources = 0;
  std::uint64_t measured_fragments = 0;
  double cut_seconds = 0;
  std::vector<PlannedExport> exports;  // of all fragments; no jpg for 16-bit samples
};

struct Plan {
  std::uint64_t sources = 0;
  std::uint64_t fragments = 0;
  std::uint64_t fewest = 0;  // fragments of the source with fewest, and of the one with most
  std::uint64_t most = 0;
  std::uint64_t file_bytes = 0;  // of the images, and so of the dataset; 0 if only a size is known
  std::uint64_t raw_bytes = 0;   // of all fragments as uncompressed files
  bool upper_bounds = false;     // the recipe drops fragments by content, so there may be fewer
  std::vector<PlannedAngle> angles;
  std::vector<PlannedSize> sizes;  // the most frequent ones, at most kPlannedSizes
  std::uint64_t other_sizes = 0;

  // Empty if only a size is known.
  std::map<std::string, PlannedClass> classes;  // also empty if classes lie within sources
  std::vector<std::pair<std::string, PlannedClass>> splits;
  std::string split_problem;  // why cut would refuse the split
  std::optional<PlanCost> cost;
  std::vector<Notice> notes;         // possible mistakes, one sentence each
  std::vector<UnusedImage> skipped;  // images whose headers already show that they cannot be used
};

inline constexpr std::size_t kPlannedSizes = 5;

Plan plan_size(std::int64_t width, std::int64_t height, std::uint64_t sources,
               const Recipe& recipe);

// Reads the headers of all images and decodes a few. Splits are those that cut() would choose for
// the stated groups; if it would refuse, split_problem says why. With `searches`, the time includes
// the search for specimens. Errors as scan_sources().
Plan plan_folder(const std::filesystem::path& images, const Recipe& recipe, bool searches = false);

}  // namespace frag
