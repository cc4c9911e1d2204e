// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/measuring.h"

#include <algorithm>
#include <numbers>
#include <numeric>
#include <ranges>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"

namespace frag::trainer::studies {

namespace {

bool is_threshold(const StudyMeasure& measure) {
  return measure.question && measure.question->kind == ObjectQuestion::Kind::above;
}

// What an image or a specimen has of each class.
struct ClassAmounts {
  ClassAmounts(std::size_t classes, std::size_t measures)
      : images(classes), areas(classes), sizes(classes), answers(measures) {}

  void add(const ClassAmounts& more) {
    for (std::size_t c = 0; c < images.size(); ++c) {
      images[c] += more.images[c];
      areas[c] += more.areas[c];
      sizes[c].add(more.sizes[c]);
    }
    for (std::size_t m = 0; m < answers.size(); ++m) answers[m].add(more.answers[m]);
  }

  std::vector<RegionCount> counts(const std::vector<StudyMeasure>& measures) const {
    std::vector<RegionCount> all;
    all.reserve(sizes.size());
    for (const RegionSizes& one : sizes)
      all.push_back({one.regions() + one.regions_at_edge(), one.regions_at_edge()});
    for (std::size_t m = 0; m < measures.size(); ++m) {
      if (is_threshold(measures[m]))
        all[measures[m].number].above[measures[m].key] = answers[m].count_above();
    }
    return all;
  }

  std::vector<double> images, areas;
  std::vector<RegionSizes> sizes;
  std::vector<ObjectAnswers> answers;  // by measure
  double field = 0;                    // of one image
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
    study_.names = ObjectNames(study_.options, columns_);
    list_measures();
    write_header();
    std::set<double> fields;
    Progress progress("measure", images_.size(), "images");
    for (Condition& condition : study_.conditions) {
      ClassAmounts of_condition(classes_, study_.measures.size());
      for (Specimen& specimen : condition.specimens) {
        ClassAmounts sum(classes_, study_.measures.size());
        for (StudyImage& image : specimen.members) {
          throw_if_stopped();
          const ClassAmounts own = amounts_of(image, specimen);
          image.values = values_of(own);
          std::ranges::replace(image.values, HUGE_VAL, NAN);
          if (own.field > 0) fields.insert(own.field);
          image.counts = own.counts(study_.measures);
          sum.add(own);
          progress.add(1);
        }
        specimen.areas = sum.areas;
        specimen.mapped = values_of(sum);
        if (std::ranges::contains(specimen.mapped, HUGE_VAL))
          throw Error(Errc::bad_input, "most rings of " + in_quotes(specimen.name) +
                                           " are black, so the median of a ratio is infinite; "
                                           "compare a mean, or use <above>"_spelled);
        for (std::size_t m = 0; m < study_.measures.size(); ++m) {
          StudyMeasure& one = study_.measures[m];
          if (one.question && sum.answers[m].is_clipped(*one.question))
            one.clipped.insert(static_cast<std::size_t>(&condition - study_.conditions.data()));
        }
        specimen.counts = sum.counts(study_.measures);
        of_condition.add(sum);
      }
      find_doubts(of_condition);
    }
    constexpr double kOtherField = 1.1;
    study_.mixes_fields = !fields.empty() && *fields.rbegin() > kOtherField * *fields.begin();
    drop_empty_measures();
    choose_reported();
    choose_main();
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
    for (std::size_t m = 0; m < study_.measures.size(); ++m) {
      StudyMeasure& one = study_.measures[m];
      one.saturated = std::max(one.saturated, of_condition.answers[m].saturated());
      one.without_value = std::max(one.without_value, of_condition.answers[m].without_value());
    }
  }

  // A measure is named by its key, its class, or both.
  void choose_reported() {
    std::vector<std::string> known;
    for (StudyMeasure& one : study_.measures) {
      const std::string& name = study_.model().classes[one.number];
      one.is_reported = study_.options.report.empty();
      const std::string kind =
          one.question && one.key != "object_share" && !one.key.starts_with("h_")
              ? one.key.substr(0, one.key.find('_'))
              : one.key;
      for (const std::string& word : {one.key + ":" + name, one.key, kind, name}) {
        one.is_reported = one.is_reported || std::ranges::contains(study_.options.report, word);
        if (!std::ranges::contains(known, word)) known.push_back(word);
      }
    }
    // The word stays valid if no object is positive.
    if (!study_.options.positive_median.empty()) known.emplace_back("positive");
    for (const std::string& word : study_.options.report) {
      if (!std::ranges::contains(known, word))
        throw Error(Errc::usage, "<report>: "_spelled + is_none_of(word, known));
    }
  }

  // Without a choice, the usual sizes and shapes are only for those who read the report.
  void choose_main() {
    const bool has_questions = std::ranges::any_of(study_.measures, [](const StudyMeasure& one) {
      return one.question && one.question->has_column();
    });
    for (StudyMeasure& one : study_.measures) {
      const bool is_usual =
          !one.size ? one.question || !(study_.model().separated || has_questions)
                    : one.size == kMedianMeasure && study_.model().separated && !has_questions;
      one.is_main = one.is_reported && (is_usual || !study_.options.report.empty());
    }
    if (std::ranges::none_of(study_.measures, &StudyMeasure::is_main)) {
      for (StudyMeasure& one : study_.measures) one.is_main = one.is_reported = true;
    }
    const auto lacks_scale = [](const StudyMeasure& one) { return !one.is_compared; };
    if (std::ranges::none_of(study_.measures, lacks_scale)) return;
    const bool matters = study_.conditions.size() > 1 &&
                         std::ranges::any_of(study_.measures, [&](const StudyMeasure& one) {
                           return one.is_main && lacks_scale(one);
                         });
    (matters ? tell_note : tell_fact)(
        {"no_pixel_size",
         "the images have no pixel size, so lengths are in pixels, and are not compared between "
         "conditions",
         {"if all have one magnification, give {}", {{"one-scale"}}}});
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
                    {"resample such images and measure them again, or leave them out with "
                     "<exclude>"_spelled}});
    if (!study_.has_maps() || oblong != images_.end() || (sizes.front() <= 0 && sizes.back() > 0))
      return warn_of_unused({{"min_diameter", study_.options.min_diameter > 0},
                             {"unweighted", study_.options.unweighted}},
                            "no regions are measured");
    study_.length = sizes.back() > 0 ? "um" : "px";
    study_.least_diameter = study_.options.min_diameter > 0 ? study_.options.min_diameter
                            : study_.model().separated      ? 0
                                                       : equivalent_diameter(kLeastRegionArea) *
                                                             (sizes.back() > 0 ? sizes.back() : 1);
    columns_ = ObjectColumns(study_.length == "um");
    for (const StudyImage* one : images_) {
      const MeasuredResult& result = study_.results[one->result];
      if (one->left_out.empty() && result.has_tables) columns_.add(result.table_of(*one));
    }
  }

  void write_header() {
    if (study_.length.empty()) return;
    std::vector<std::string> cells{"condition", "specimen", "result", "image", "class"};
    cells.insert(cells.end(), columns_.titles().begin(), columns_.titles().end());
    cells.emplace_back("object");
    for (const StudyMeasure& one : study_.measures) {
      if (!is_threshold(one) || std::ranges::contains(cells, one.key)) continue;
      cells.push_back(one.key);
      thresholds_.push_back(*one.question);
    }
    write_(csv_line(cells));
  }

  std::vector<ObjectQuestion> questions() const {
    const StudyOptions& options = study_.options;
    if (study_.length.empty() && !(options.median.empty() && options.above.empty()))
      throw Error(Errc::usage,
                  "<median> and <above> need maps of pixels or objects, with square pixels whose "
                  "size is known in all images or in none"_spelled);
    std::vector<ObjectQuestion> all =
        questions_about(columns_, options.median, options.above, options.positive_median);
    for (const ObjectQuestion& one : all) {
      if (!columns_.mixes_bits() || !one.is_of_levels() || one.title.starts_with("ratio_"))
        continue;
      throw Error(Errc::bad_input,
                  "some images have 8 bits and others 16 or 32, so " + one.title +
                      " cannot be compared; save all images alike, or compare a ratio");
    }
    if (!study_.model().separated || study_.length.empty()) return all;
    all.emplace(all.begin());
    const auto has_objects = [this](std::size_t number) { return study_.has_regions_of(number); };
    if (std::ranges::count_if(std::views::iota(0UZ, classes_), has_objects) > 1)
      all.insert(all.begin(), {ObjectQuestion::Kind::share});
    return all;
  }

  void list_measures() {
    const auto add = [&](StudyMeasure measure) {
      for (; measure.number < classes_; ++measure.number) {
        if (measure.is_of_regions() ? study_.has_regions_of(measure.number)
                                    : counted_.has(measure.number))
          study_.measures.push_back(measure);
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
    for (const ObjectQuestion& one : questions())
      add({one.key(), one.words(study_.names), 0, "", {}, one});
    for (StudyMeasure& one : study_.measures) {
      const bool has_pixels =
          one.question ? one.question->title.contains("_px") && !one.question->is_of_levels()
                       : !one.unit.empty();
      one.is_compared = !has_pixels || study_.length == "um" || study_.options.one_scale;
    }
  }

  ClassAmounts amounts_of(const StudyImage& image, const Specimen& specimen) const {
    ClassAmounts own(classes_, study_.measures.size());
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
    own.field = field * unit * unit;
    ObjectTable table = study_.results[image.result].table_of(image);
    table.erase_smaller(std::numbers::pi * std::pow(study_.least_diameter / unit / 2, 2) -
                        kRoundingOfArea);
    for (std::size_t c = 0; c < classes_; ++c) own.sizes[c] = {table.shapes, c, field, unit};
    for (std::size_t i = 0; i < table.shapes.regions.size(); ++i) {
      const ConnectedRegion& one = table.shapes.regions[i];
      if (!counted_.has(one.number)) continue;
      const std::vector<double> row = columns_.row_of(table, i, image.place);
      write_(line_of(one, image, row));
      const double weight = study_.options.unweighted && one.weight > 0 ? 1 : one.weight;
      for (std::size_t m = 0; m < study_.measures.size(); ++m) {
        const StudyMeasure& measure = study_.measures[m];
        if (measure.question && measure.number == one.number)
          own.answers[m].add(*measure.question, columns_, row, weight);
      }
    }
    return own;
  }

  std::string line_of(const ConnectedRegion& one, const StudyImage& image,
                      const std::vector<double>& row) const {
    std::vector<std::string> cells{image.condition, image.specimen,
                                   study_.options.names[image.result], image.name,
                                   study_.model().classes[one.number]};
    for (const double value : row)
      cells.push_back(std::isnan(value)            ? ""
                      : value == std::floor(value) ? format_fixed(value, 0)
                                                   : shortest_text(static_cast<float>(value)));
    cells.push_back(std::to_string(one.object));
    for (const ObjectQuestion& own : thresholds_) {
      const double value = row[own.column];
      cells.emplace_back(std::isnan(value) ? "" : value > own.threshold ? "1" : "0");
    }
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
    const double measured = std::reduce(amounts.images.begin(), amounts.images.end());
    double objects = 0;
    for (std::size_t c = 0; c < classes_; ++c) {
      const RegionSizes& own = amounts.sizes[c];
      if (study_.has_regions_of(c))
        objects += static_cast<double>(own.regions() + own.regions_at_edge());
    }
    const auto answer_to = [&](const ObjectQuestion& question, const ObjectAnswers& answers) {
      if (answers.is_clipped(question)) return double{NAN};
      return answers.value(question, question.is_share() ? objects : measured);
    };
    std::vector<double> values;
    values.reserve(study_.measures.size());
    for (const StudyMeasure& one : study_.measures)
      values.push_back(one.question ? answer_to(*one.question, amounts.answers[values.size()])
                       : one.size   ? sizes[one.number].at(*one.size)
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
      if (!measure->is_of_regions() || !measure->clipped.empty() ||
          !std::ranges::all_of(rows, [m](auto* row) { return std::isnan(row->begin()[m]); }))
        continue;
      if (measure->size == kNumberMeasure && study_.options.report.empty())
        tell_fact("the class " + in_quotes(study_.model().classes[measure->number]) +
                  " is mostly continuous, or too large for these images, so it has no number and "
                  "no diameters");
      if (measure->question)
        tell_warning("no specimen has a " + measure->words + " for " +
                     in_quotes(study_.model().classes[measure->number]));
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
      measure.lacking += measure.clipped.empty() ? missing : 0;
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
  ObjectColumns columns_{false};
  std::vector<ObjectQuestion> thresholds_;  // each is a column of the regions
};

}  // namespace

void measure_study(Study& study, const std::function<void(const std::string&)>& write) {
  StudyMeasuring(study, write).run();
}

}  // namespace frag::trainer::studies
