// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/measuring.h"

#include <algorithm>
#include <numbers>

#include "libfrag/base/events.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/image/objects/connected_regions.h"

namespace frag::trainer::studies {

namespace {

// What an image or a specimen has of each class.
struct ClassAmounts {
  explicit ClassAmounts(std::size_t classes) : images(classes), areas(classes), sizes(classes) {}

  void add(const ClassAmounts& more) {
    for (std::size_t c = 0; c < images.size(); ++c) {
      images[c] += more.images[c];
      areas[c] += more.areas[c];
      sizes[c].add(more.sizes[c]);
    }
  }

  std::vector<RegionCount> counts() const {
    std::vector<RegionCount> all;
    all.reserve(sizes.size());
    for (const RegionSizes& one : sizes)
      all.push_back({one.regions() + one.regions_at_edge(), one.regions_at_edge()});
    return all;
  }

  std::vector<double> images, areas;
  std::vector<RegionSizes> sizes;
};

class StudyMeasuring {
 public:
  StudyMeasuring(Study& study, const std::function<void(const std::string&)>& write)
      : study_(study), write_(write) {
    for (Condition& condition : study.conditions) {
      for (Specimen& specimen : condition.specimens) {
        for (StudyImage& image : specimen.members) images_.push_back(&image);
      }
    }
  }

  void run() {
    choose_length();
    list_measures();
    Progress progress("measure", images_.size(), "images");
    for (Condition& condition : study_.conditions) {
      ClassAmounts of_condition(classes_);
      for (Specimen& specimen : condition.specimens) {
        ClassAmounts sum(classes_);
        for (StudyImage& image : specimen.members) {
          throw_if_stopped();
          const ClassAmounts own = amounts_of(image, specimen);
          image.values = values_of(own);
          image.counts = own.counts();
          sum.add(own);
          progress.add(1);
        }
        specimen.areas = sum.areas;
        specimen.mapped = values_of(sum);
        specimen.counts = sum.counts();
        of_condition.add(sum);
      }
      find_doubts(of_condition);
    }
    drop_empty_measures();
    choose_reported();
    for (Condition& condition : study_.conditions) collect(condition);
  }

 private:
  void find_doubts(const ClassAmounts& of_condition) {
    constexpr double kHeavy = 2;  // most regions of that size would touch the edge
    constexpr double kDecisive = 0.1;
    for (std::size_t c = 0; c < classes_; ++c) {
      const RegionSizes& sizes = of_condition.sizes[c];
      const auto weighted = sizes.measures(), without_heavy = sizes.measures(kHeavy);
      for (StudyMeasure& one : study_.measures) {
        if (!one.size || one.number != c) continue;
        one.indented = std::max(one.indented, sizes.indented());
        const double ratio = weighted.at(*one.size) / without_heavy.at(*one.size);
        if (std::abs(ratio - 1) > kDecisive && !study_.options.unweighted)
          one.has_heavy_weights = true;
      }
    }
  }

  // A measure is named by its key, its class, or both.
  void choose_reported() {
    std::vector<std::string> known;
    for (StudyMeasure& one : study_.measures) {
      const std::string& name = study_.model().classes[one.number];
      one.is_reported = study_.options.report.empty();
      for (const std::string& word : {one.key + ":" + name, one.key, name}) {
        one.is_reported = one.is_reported || std::ranges::count(study_.options.report, word) > 0;
        if (std::ranges::count(known, word) == 0) known.push_back(word);
      }
    }
    for (const std::string& word : study_.options.report) {
      if (std::ranges::count(known, word) == 0)
        throw Error(Errc::usage, spelled("--report") + ": " + is_none_of(word, known));
    }
  }

  void choose_length() {
    const std::vector<double> sizes = study_.pixel_sizes(&StudyImage::finest_detail);
    const auto oblong = std::ranges::find_if(images_, [](const StudyImage* one) {
      return one->left_out.empty() && one->has_oblong_pixels && one->pixel_of_map() <= 0;
    });
    study_.has_oblong_pixels = std::ranges::any_of(images_, [](const StudyImage* one) {
      return one->left_out.empty() && one->has_oblong_pixels;
    });
    if (study_.has_maps() && oblong != images_.end())
      tell_warning({"oblong_pixels",
                    "no numbers and sizes are measured, because the pixels of " + (*oblong)->name +
                        " are not square",
                    {"resample such images and measure them again, or leave them out with " +
                     spelled("--exclude")}});
    if (!study_.has_maps() || oblong != images_.end() || (sizes.front() <= 0 && sizes.back() > 0))
      return warn_of_unused({{"--min-diameter", study_.options.min_diameter > 0},
                             {"--unweighted", study_.options.unweighted}},
                            "no regions are measured");
    study_.length = sizes.back() > 0 ? "um" : "px";
    if (sizes.back() <= 0)
      tell_note({"no_pixel_size",
                 "the images have no pixel size, so lengths are in pixels, and compare only at one "
                 "magnification",
                 {"measure them again with {}", {{"default-pixel-size"}}}});
    study_.least_diameter =
        study_.options.min_diameter > 0
            ? study_.options.min_diameter
            : equivalent_diameter(kLeastRegionArea) * (sizes.back() > 0 ? sizes.back() : 1);
    const std::string& unit = study_.length;
    write_(csv_line({"condition", "specimen", "result", "image", "class", "x", "y",
                     "area_" + unit + "2", "equivalent_diameter_" + unit,
                     "largest_diameter_" + unit, "feret_of_imagej_" + unit, "aspect_ratio",
                     "solidity", "touches_edge", "weight"}));
  }

  void list_measures() {
    const auto add = [&](StudyMeasure measure) {
      for (; measure.number < classes_; ++measure.number) {
        if (counted_.has(measure.number)) study_.measures.push_back(measure);
      }
    };
    const auto any_image = [&](bool has_areas) {
      return std::ranges::any_of(images_, [&](const StudyImage* one) {
        return one->left_out.empty() && one->pixels.empty() != has_areas;
      });
    };
    if (!study_.has_maps()) add({kShareOfImages, "share of " + study_.model().unit + "s", 0});
    if (!any_image(false)) add({kShareOfArea, "area fraction", 0});
    if (any_image(false) && any_image(true))
      tell_note("only some results have area fractions, so the study has none");
    for (std::size_t m = 0; m < kSizeMeasures.size() && !study_.length.empty(); ++m) {
      const auto& [key, words, dimension] = kSizeMeasures[m];
      const std::string per_area = study_.length == "um" ? "per_mm2" : "per_megapixel";
      add({key, words, 0, dimension == 0 ? "" : dimension == 1 ? study_.length : per_area, m});
    }
  }

  ClassAmounts amounts_of(const StudyImage& image, const Specimen& specimen) const {
    ClassAmounts own(classes_);
    if (!image.left_out.empty()) return own;
    own.images[image.label] = 1;
    double field = 0;
    for (std::size_t c = 0; c < image.pixels.size(); ++c) {
      own.areas[c] = image.pixels[c] * specimen.area_of_pixel(image);
      field += counted_.has(c) ? image.pixels[c] : 0;
    }
    if (study_.length.empty()) return own;
    constexpr double kRoundingOfArea = 1e-6;
    const double unit = std::sqrt(specimen.area_of_pixel(image));
    const MapRegions regions = connected_regions(
        study_.results[image.result].map_of(image),
        std::numbers::pi * std::pow(study_.least_diameter / unit / 2, 2) - kRoundingOfArea);
    for (std::size_t c = 0; c < classes_; ++c) own.sizes[c] = {regions, c, field, unit};
    for (const ConnectedRegion& one : regions.regions) {
      if (counted_.has(one.number)) write_(line_of(one, image, unit));
    }
    return own;
  }

  std::string line_of(const ConnectedRegion& one, const StudyImage& image, double unit) const {
    std::vector<std::string> cells{image.condition, image.specimen,
                                   study_.options.names[image.result], image.name,
                                   study_.model().classes[one.number]};
    const Footprint& place = image.place;
    const double area = static_cast<double>(one.area) * unit * unit;
    for (const double value :
         {place.x + one.x * place.pixel_width, place.y + one.y * place.pixel_height, area,
          equivalent_diameter(area), one.largest_diameter * unit, one.corner_diameter * unit,
          one.aspect_ratio, one.solidity, one.touches_edge ? 1.0 : 0.0, one.weight})
      cells.push_back(value == std::floor(value) ? format_fixed(value, 0)
                                                 : shortest_text(static_cast<float>(value)));
    return csv_line(cells);
  }

  std::vector<double> values_of(const ClassAmounts& amounts) const {
    constexpr double kMillion = 1e6;  // square micrometres or pixels in the unit of area
    const std::vector<double> images = counted_.shares_of(amounts.images),
                              areas = counted_.shares_of(amounts.areas);
    std::vector<std::array<double, kSizeMeasures.size()>> sizes;
    for (const RegionSizes& one : amounts.sizes)
      sizes.emplace_back(one.measures(study_.options.unweighted ? 1 : HUGE_VAL))[kNumberMeasure] *=
          kMillion;
    std::vector<double> values;
    values.reserve(study_.measures.size());
    for (const StudyMeasure& one : study_.measures)
      values.push_back(one.size ? sizes[one.number].at(*one.size)
                                : (one.key == kShareOfArea ? areas : images)[one.number]);
    return values;
  }

  // Such as the sizes of a matrix.
  void drop_empty_measures() {
    std::vector<std::vector<double>*> rows;
    for (Condition& condition : study_.conditions) {
      for (Specimen& specimen : condition.specimens) rows.push_back(&specimen.mapped);
    }
    for (std::ptrdiff_t m = std::ssize(study_.measures); m-- > 0;) {
      const auto measure = study_.measures.begin() + m;
      if (!measure->size ||
          !std::ranges::all_of(rows, [m](auto* row) { return std::isnan(row->begin()[m]); }))
        continue;
      if (measure->size == kNumberMeasure && study_.options.report.empty())
        tell_note("the class " + in_quotes(study_.model().classes[measure->number]) +
                  " is mostly continuous, or too large for these images, so it has no number and "
                  "no diameters");
      study_.measures.erase(measure);
      for (std::vector<double>* row : rows) row->erase(row->begin() + m);
      for (StudyImage* image : images_) image->values.erase(image->values.begin() + m);
    }
  }

  void collect(Condition& condition) const {
    std::vector<double> images;
    images.reserve(condition.specimens.size());
    for (const Specimen& specimen : condition.specimens) {
      images.push_back(
          static_cast<double>(std::ranges::count_if(specimen.members, [&](const StudyImage& one) {
            return one.left_out.empty() && counted_.has(one.label);
          })));
    }
    for (std::size_t m = 0; m < study_.measures.size(); ++m) {
      StudyMeasure& measure = study_.measures[m];
      SpecimenValues& own = condition.values.emplace_back();
      std::size_t missing = 0;
      for (const Specimen& specimen : condition.specimens)
        missing += std::isnan(own.values.emplace_back(specimen.mapped[m])) && specimen.images > 0
                       ? 1U
                       : 0U;
      if (measure.key == kShareOfImages) own.sampling = sampling_of_images(own.values, images);
      measure.lacking += missing;
      if (missing > 0 && m == 0)
        tell_warning(
            "in " + count_of(missing, "specimen") + " of " + in_quotes(condition.name) +
            ", there are only classes that are left out, so the means are those of any others");
    }
  }

  Study& study_;
  const std::function<void(const std::string&)>& write_;
  const CountedClasses counted_ = study_.counted();
  const std::size_t classes_ = study_.model().classes.size();
  std::vector<StudyImage*> images_;
};

}  // namespace

void measure_study(Study& study, const std::function<void(const std::string&)>& write) {
  StudyMeasuring(study, write).run();
}

}  // namespace frag::trainer::studies
