// SPDX-License-Identifier: Apache-2.0
//
// A study: the results of predictions, by image, specimen and condition. Each step of run_study()
// fills in more of this value.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "trainer/evaluation/metrics/region_sizes.h"
#include "trainer/model/predict/result_folder.h"
#include "trainer/study/statistics.h"

namespace frag::trainer::studies {

// `fragtrain study --help` explains them.
struct StudyOptions {
  std::vector<std::string> results, names;
  std::filesystem::path folder, table;
  std::string specimen, condition, columns, reference, title;
  std::vector<std::string> leave_out, exclude;
  bool paired = false;
  double min_diameter = 0, margin = 2;
  std::size_t points = 0;
  std::uint64_t seed = 1;
};

struct ImageTally {
  std::size_t images = 0, unfamiliar = 0, left_out = 0;  // the first are the measured ones

  void add(const MeasuredImage& image) {
    const bool counts = image.left_out.empty();
    ++(counts ? images : left_out);
    unfamiliar += counts && image.unfamiliar > 1 ? 1U : 0U;
  }
};

struct StudyImage : MeasuredImage {
  std::size_t result = 0;
  std::string specimen{}, condition{};
  std::vector<double> values{};  // by measure
};

struct Specimen : ImageTally {
  std::string name{};
  std::vector<StudyImage> members{};  // also the left-out ones
  std::vector<double> areas{};        // by class, in area_of_pixel()
  std::vector<double> mapped{};       // by measure, before any correction
  std::vector<CountedPoint> points{};

  // In square micrometres if all its images have a pixel size, and otherwise 1.
  double area_of_pixel(const StudyImage& image) const {
    return has_scale ? std::pow(image.place.micrometres_per_pixel, 2) : 1;
  }
  bool has_scale = true;
};

struct Condition : ImageTally {
  std::string name{};
  std::vector<Specimen> specimens{};     // by name
  std::vector<SpecimenValues> values{};  // by measure
};

// One quantity of one class.
struct StudyMeasure {
  std::string key;  // kShareOfArea, kShareOfImages, or one of kSizeMeasures
  std::string words;
  std::size_t number;                 // of the class
  std::string unit{};                 // as in the titles of columns; empty for a share or a ratio
  std::optional<std::size_t> size{};  // its place in kSizeMeasures
  double indented = 0;                // as in RegionSizes; the most in any condition
  std::string verdict = "untested";   // as SizeVerdict::grade(), or "corrected"
  std::string reason{};
  std::string deviation{};  // from held-out masks: as SizeVerdict::deviation(), or in points
};
inline constexpr const char *kShareOfArea = "share", *kShareOfImages = "image_share";

struct StudyCount {
  std::size_t drawn = 0, named = 0, needed = 0;
  bool corrects = false;
};

struct Study {
  StudyOptions options;  // with the names and the classes to leave out, even if none were given
  std::vector<MeasuredResult> results{};  // their images have moved into the conditions
  std::vector<Condition> conditions{};    // the reference first
  std::vector<StudyMeasure> measures{};
  std::string length{};       // the unit, "um" or "px"; empty if no regions are measured
  double least_diameter = 0;  // of a region
  StudyCount count{};

  const MeasuredResult& model() const { return results.front(); }
  bool has_maps() const { return model().unit == "pixel"; }
  CountedClasses counted() const { return {model().classes, options.leave_out}; }
  // Of the measured images of one condition, or of all; ascending, each once, and 0 for unknown.
  std::vector<double> pixel_sizes(const Condition* only = nullptr, bool unenlarged = false) const;
  // Of all images that count, as a ShownImages::Entry has them.
  std::string marks() const;
  // In the order of `results`, without the images that a later result has replaced.
  std::vector<ImageTally> tallies_of_results() const;

  StudyEstimate mean(const Condition& condition, std::size_t measure) const;
  struct Comparison {
    const Condition &condition, &reference;
  };
  std::vector<Comparison> comparisons() const;
  StudyEstimate difference(const Comparison& pair, std::size_t measure) const;
};

}  // namespace frag::trainer::studies
