// SPDX-License-Identifier: Apache-2.0
//
// A study: the results of predictions, by image, specimen and condition. Each step of run_study()
// fills in more of this value.
#pragma once

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "frag/notice.h"
#include "libfrag/operations/study_options.h"
#include "trainer/evaluation/metrics/region_sizes.h"
#include "trainer/evaluation/point_count/point_count.h"
#include "trainer/prediction/output/result_folder.h"
#include "trainer/study/object_measures.h"
#include "trainer/study/statistics.h"

namespace frag::trainer::studies {

struct ImageTally {
  std::size_t images = 0, unfamiliar = 0, left_out = 0;  // `images` counts only the measured ones
  std::size_t given = 0;  // measured images whose class a person has changed

  void add(const MeasuredImage& image) {
    const bool counts = image.left_out.empty();
    ++(counts ? images : left_out);
    unfamiliar += counts && image.unfamiliar > 1 ? 1U : 0U;
    given += counts && !image.given.empty() ? 1U : 0U;
  }
};

struct RegionCount {
  std::size_t all = 0, at_edge = 0;
  std::map<std::string, std::size_t> above{};  // by the key of each threshold
};

struct StudyImage : MeasuredImage {
  std::size_t result = 0;
  std::string specimen{}, condition{};
  std::vector<std::string> levels{};  // of each factor, if these are stated one by one
  std::vector<double> values{};       // by measure
  std::vector<RegionCount> counts{};  // by class
  bool is_excluded = false;           // by the user, or as an overview
  bool is_overview = false;           // it is left out as an overview among finer fields

  void exclude(const std::string& reason = "excluded from this study") {
    if (left_out.empty()) is_excluded = true;
    lacks_mask = false;
    left_out = reason;
  }
  // Returns the pixel size in micrometres, before any scaling for the model; 0 if it is unknown.
  double pixel_of_file() const { return place.micrometres_per_pixel / place.pixel_width; }
  // Returns the larger pixel size of file and map, since enlarging an image adds no detail.
  double finest_detail() const { return std::max(pixel_of_file(), place.micrometres_per_pixel); }
  double pixel_of_map() const { return place.micrometres_per_pixel; }
};
using PixelSizeOf = double (StudyImage::*)() const;

struct Specimen : ImageTally {
  std::string name{};
  std::vector<StudyImage> members{};  // also the left-out ones
  std::vector<double> areas{};        // by class, in the unit of area_of_pixel()
  std::vector<double> mapped{};       // by measure, before any correction by a point count
  std::vector<RegionCount> counts{};  // by class
  std::vector<CountedPoint> points{};

  // Returns a pixel's area in µm², or 1 if any image of the specimen has no pixel size.
  double area_of_pixel(const StudyImage& image) const {
    return has_scale ? std::pow(image.place.micrometres_per_pixel, 2) : 1;
  }
  bool has_scale = true;
  bool mixes_scales = false;
};

// An experimental factor, as the genotype with levels WT and KO. `original` is before renaming.
struct Factor {
  struct Level {
    std::string name, original;
    double quantity = NAN;  // in `unit`, if it is a number
  };
  std::string title, original = title, unit{};
  std::vector<Level> levels{};
  std::optional<std::size_t> reference{};

  bool is_numeric() const;
};

struct Condition : ImageTally {
  std::string name{};
  std::vector<std::size_t> levels{};     // by factor
  std::vector<Specimen> specimens{};     // by name
  std::vector<SpecimenValues> values{};  // by measure
};

// The first of `conditions` minus the second. An interaction has four: (a - b) - (c - d).
struct Comparison {
  std::vector<std::size_t> conditions;
  std::string condition, reference;  // as the tables name its two sides

  bool is_interaction() const { return conditions.size() > 2; }
};

struct StudyDifference : StudyEstimate {
  double p_of_holm = NAN;
};

// One quantity of one class.
struct StudyMeasure {
  std::string key;  // kShareOfArea, kShareOfImages, one of kSizeMeasures, or that of a question
  std::string words;
  std::size_t number;                        // of the class
  std::string unit{};                        // as in column titles; empty for a share or a ratio
  std::optional<std::size_t> size{};         // its place in kSizeMeasures
  std::optional<ObjectQuestion> question{};  // instead of `size`, for a measure of objects
  double saturated = 0, without_value = 0;   // shares of objects; the most in any condition
  double indented = 0;                       // the highest share of concave regions in a condition
  bool has_doubt = false;                    // the study's own data cast doubt on it; see `reason`
  bool is_only_unproven = false;       // doubtful only because the classifier's test was small
  bool has_heavy_weights = false;      // a few large, heavily weighted regions decide it
  bool is_compared = true;             // false for lengths in pixels of unknown size
  std::set<std::size_t> clipped{};     // conditions in which saturation decides it
  std::size_t lacking = 0;             // measured specimens without a value
  bool is_reported = true;             // in plots and Methods
  bool is_main = true;                 // also in the terminal, and worth a warning
  std::vector<StudyEstimate> means{};  // by condition
  std::vector<StudyDifference> differences{};  // by comparison
  std::string verdict = "untested";            // as SizeVerdict::grade(), or "corrected"
  std::string reason{};
  std::string deviation{};  // from held-out masks, as SizeVerdict::deviation() or percentage points

  // Whether it measures regions or objects, unlike the shares of area or images, which come first.
  bool is_of_regions() const { return size || question; }
  bool is_share() const { return question ? question->is_share() : !size; }
};
inline constexpr const char *kShareOfArea = "share", *kShareOfImages = "image_share";

struct StudyCount {
  std::size_t drawn = 0, named = 0, unclear = 0;  // points; `unclear` ones are among the `named`
  std::size_t needed = 0, next = 0;  // advised points: in all, and by the next evaluation
  bool corrects = false;
};

struct Study {
  StudyOptions options;  // with the names and the classes to leave out, even if none were given
  std::vector<MeasuredResult> results{};  // without their images, which are in `conditions`
  std::vector<Factor> factors{};          // one or two
  std::vector<Condition> conditions{};    // in the order of their levels
  std::vector<Comparison> comparisons{};
  std::vector<StudyMeasure> measures{};
  std::string length{};       // the unit, "um" or "px"; empty if no regions are measured
  double least_diameter = 0;  // of the regions that count, in the unit `length`
  StudyCount count{};
  ObjectNames names{};
  std::vector<std::string> classes_of_model{};  // without those that only a person has given
  bool is_of_plates = false;                    // a plate map names its specimens
  bool has_oblong_pixels = false;               // in any image that counts
  bool mixes_fields = false;                    // the images' measured areas differ by over a tenth
  bool is_tested = false;               // the model was tested on held-out labels of 2+ classes
  std::optional<std::size_t> within{};  // the only factor whose levels share their specimens
  std::size_t without_specimen = 0;     // images that are left out, and in no condition

  const MeasuredResult& model() const { return results.front(); }
  bool has_maps() const { return model().has_maps(); }
  // Whether the class with that number is not left out, and has objects or regions.
  bool has_regions_of(std::size_t number) const {
    return counted().has(number) && model().separated.has(model().classes[number]);
  }
  CountedClasses counted() const { return {model().classes, options.leave_out}; }
  // Returns the distinct pixel sizes, ascending, of all measured images or of `only`'s; 0: unknown.
  std::vector<double> pixel_sizes(PixelSizeOf size = &StudyImage::pixel_of_map,
                                  const Condition* only = nullptr) const;
  std::size_t measured_specimens() const;
  bool mixes_scales() const;  // whether any specimen mixes magnifications
  // Returns the withdrawal marks of the study's images, as a ShownImages::Entry has them.
  std::string marks() const;
  // Counts the images of each of `results`, without those that a later result has replaced.
  std::vector<ImageTally> tallies_of_results() const;
  // Returns a key per specimen that is equal for its pairs in other conditions. Empty if unpaired.
  std::vector<std::string> identities(const Condition& condition) const;
  // Returns the index of the factor along the horizontal axis of a plot.
  std::size_t across() const;
  // Returns the name of the measure's class, with the user's word for objects instead of "object".
  std::string name_of_class(const StudyMeasure& measure) const;
  // Returns name_of_class(), or nothing if the word for the objects makes it redundant.
  std::string class_name_if_needed(const StudyMeasure& measure) const;
  // Returns the measure to show first. It prefers main ones, then thresholds, then columns.
  const StudyMeasure& leading_measure() const;
};

// Logs a note for the report, which a terminal shows only on request.
void tell_fact(const Notice& notice);

}  // namespace frag::trainer::studies
