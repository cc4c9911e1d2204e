// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/counting.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <queue>
#include <tuple>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/random.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/labels/tables/named_rows.h"
#include "libfrag/labels/tables/table_cells.h"
#include "trainer/evaluation/metrics/shares.h"
#include "trainer/evaluation/point_count/point_table.h"
#include "trainer/prediction/output/point_sheet.h"
#include "trainer/study/correction.h"

namespace frag::trainer::studies {

namespace {

struct StudyPoint {
  Specimen* specimen;
  const StudyImage* image;
  std::size_t turn;    // among the points of its specimen
  std::uint64_t draw;  // among those of its image
  std::uint64_t word;  // a random one, which decides its place
  Box pixel{};
  DrawnPoint drawn{};
  std::optional<std::size_t> row{};  // in the table
};

double pixels_of_image(const StudyImage& image) {
  return std::reduce(image.pixels.begin(), image.pixels.end());
}

std::vector<StudyPoint> earliest_points(Specimen& specimen, std::size_t count, std::uint64_t seed) {
  using Arrival = std::tuple<double, const StudyImage*, std::uint64_t>;
  std::priority_queue<Arrival, std::vector<Arrival>, std::greater<>> next;
  const auto random = [seed](const StudyImage* image, std::uint64_t draw) {
    return SplitMix64(
        mix64(mix64(std::stoull(image->key.substr(0, 16), nullptr, 16) + seed) + draw));
  };
  const auto expect = [&](double time, const StudyImage* image, std::uint64_t draw) {
    next.emplace(time - std::log1p(-random(image, draw).uniform()) /
                            (pixels_of_image(*image) * specimen.area_of_pixel(*image)),
                 image, draw);
  };
  for (const StudyImage& image : specimen.members) {
    if (image.left_out.empty()) expect(0, &image, 0);
  }
  std::vector<StudyPoint> points;
  while (points.size() < count) {
    const auto [time, image, draw] = next.top();
    next.pop();
    points.push_back({&specimen, image, points.size(), draw, mix64(random(image, draw).next())});
    expect(time, image, draw + 1);
  }
  return points;
}

class StudyCounting {
 public:
  explicit StudyCounting(Study& study) : study_(study) {
    for (Condition& condition : study.conditions) {
      for (Specimen& specimen : condition.specimens) {
        if (specimen.images > 0) specimens_.push_back(&specimen);
      }
    }
  }

  void run() {
    const std::size_t wanted = study_.options.points;
    if (wanted > 0 && wanted < specimens_.size())
      throw Error(Errc::usage, "<points> must be at least the number of specimens, "_spelled +
                                   format_count(specimens_.size()));
    read();
    draw(wanted);
    take_answers();
    if (wanted > 0) extend(wanted);
    study_.count.drawn = record_.points.size();
    const auto lacking = static_cast<std::size_t>(
        std::ranges::count_if(specimens_, [](const Specimen* one) { return one->points.empty(); }));
    study_.count.corrects = lacking == 0 && std::ranges::any_of(named_.points, [](const auto& one) {
                              return one.named.has_value();
                            });
    if (study_.count.corrects) {
      for (Condition& condition : study_.conditions) correct(condition);
      warn_of_few_points();
    } else if (!named_.points.empty()) {
      tell_warning({"unfinished_count",
                    "no area fraction is corrected, since the count has not reached " +
                        count_of(lacking > 0 ? lacking : specimens_.size(), "specimen"),
                    {"name more points; for new images, first draw them with {}", {{"points"}}}});
    }
    advise();
  }

 private:
  void read() {
    record_ = {study_.model().classes, study_.options.seed};
    if (const auto workbook = std::filesystem::path(table_).replace_extension(".xlsx");
        exists(workbook))
      throw Error(Errc::usage, "a study reads its points only from " + table_.string() +
                                   "; rename " + workbook.string() + " to that, or move it away");
    if (!exists(table_)) return;
    PointRecord earlier = read_point_record(table_);
    // Another model may have measured the same images since.
    const bool has_same_classes = std::ranges::is_permutation(earlier.classes, record_.classes);
    if (has_same_classes) earlier.classes = record_.classes;
    named_ = read_point_table(read_file(table_, kMostPointBytes), table_, earlier);
    if (named_.points.empty() && study_.options.points > 0) return;
    if (!named_.points.empty() && !has_same_classes)
      throw Error(Errc::bad_input, "the points of this study were named with the classes " +
                                       join(earlier.classes, ", ") + ", but this model has " +
                                       join(record_.classes, ", ") + "; begin a new study");
    warn_of_unused({{"seed", record_.seed != StudyOptions().seed && record_.seed != earlier.seed}},
                   "a count keeps the seed with which it began");
    record_ = std::move(earlier);
    if (!named_.points.empty()) std::ranges::for_each(named_.notes, tell_note);
  }

  // Calls work(image, points) for each image that has any.
  template <class Work>
  void by_image(const Work& work) {
    std::map<const StudyImage*, std::vector<StudyPoint*>> all;
    for (StudyPoint& point : points_) all[point.image].push_back(&point);
    for (const auto& [image, points] : all) {
      throw_if_stopped();
      work(*image, points);
    }
  }

  // The specimens take turns, each time in another order.
  void draw(std::size_t wanted) {
    std::map<std::string, std::size_t> named;
    for (std::size_t i = 0; i < named_.points.size(); ++i) ++named[record_.points[i].key];
    for (Specimen* specimen : specimens_) {
      std::size_t known = 0;
      for (const StudyImage& image : specimen->members) known += named[image.key];
      const std::size_t count =
          std::max(known, (wanted + specimens_.size() - 1) / specimens_.size());
      std::ranges::move(earliest_points(*specimen, count, record_.seed),
                        std::back_inserter(points_));
    }
    std::ranges::sort(points_, {},
                      [](const StudyPoint& one) { return std::pair(one.turn, mix64(one.word)); });
    by_image([&](const StudyImage& image, const std::vector<StudyPoint*>& points) {
      const LabelImage map = study_.results[image.result].map_of(image);
      const PixelsOfMap pixels(map);
      for (StudyPoint* one : points) {
        one->pixel = pixels.at(static_cast<std::int64_t>(
            reduce64(one->word, static_cast<std::uint64_t>(pixels_of_image(image)))));
        one->drawn = drawn_point(image.name, image.place, map, one->pixel);
        one->drawn.result = study_.options.results[image.result];
        one->drawn.key = image.key;
        one->drawn.draw = one->draw;
      }
    });
  }

  // The points after a gap are no even sample of their specimen, so they wait until it is closed.
  void take_answers() {
    const auto identity = [](const DrawnPoint& one) {
      return std::tuple(one.key, one.draw, one.x, one.y);
    };
    std::map<decltype(identity({})), std::size_t> rows;
    for (std::size_t i = 0; i < named_.points.size(); ++i) rows[identity(record_.points[i])] = i;
    for (StudyPoint& one : points_) {
      const auto found = rows.find(identity(one.drawn));
      if (found == rows.end()) continue;
      one.row = found->second;
      if (one.specimen->points.size() != one.turn) continue;
      one.specimen->points.push_back({one.drawn.predicted, named_.points[found->second].named});
      ++study_.count.named;
      if (!one.specimen->points.back().named) ++study_.count.unclear;
    }
    if (study_.count.named < named_.points.size())
      (2 * study_.count.named < named_.points.size() ? tell_warning : tell_note)(
          {"unused_points",
           "the images or their specimens have changed, so only " +
               format_count(study_.count.named) + " of " +
               count_of(named_.points.size(), "named point") + " count",
           {"to use more of them, draw further ones with {}", {{"points"}}}});
  }

  // At any moment, the record has all rows of the table.
  void extend(std::size_t wanted) {
    const std::size_t kept = named_.points.size();
    NamedRows table(table_, {"point", "x", "y", "class"});
    std::erase_if(table.rows, [&](const NamedRows::Row& row) {
      return number_in_cell(table.cell(row, "point")) > static_cast<double>(kept);
    });
    if (exists(table_)) table.write(table_);
    record_.points.resize(kept);
    for (StudyPoint& one : std::span(points_).first(wanted)) {
      if (one.row) continue;
      one.row = record_.points.size();
      record_.points.push_back(one.drawn);
      NamedRows::Row& row = table.add_row();
      table.cell(row, "point") = std::to_string(record_.points.size());
      table.cell(row, "x") = std::to_string(one.drawn.x);
      table.cell(row, "y") = std::to_string(one.drawn.y);
    }
    ShownImages(PlaceKind::study, study_.options.folder)
        .add(page_of_table(table_).filename(), {study_.marks()});
    write_point_sheet(table_, record_, pictures(), "Then run the same study again.");
    table.write(table_);
    if (record_.points.size() > kept)
      tell_status("look at the points in " + page_of_table(table_).string() +
                  ", write their classes into " + table_.string() + ", and run this again");
  }

  std::vector<std::string> pictures() {
    std::vector<std::string> all(record_.points.size());
    by_image([&](const StudyImage& image, const std::vector<StudyPoint*>& points) {
      Image picture = study_.results[image.result].picture_of(image);
      const std::int64_t width = picture.width(), height = picture.height();
      if (2 * width < image.width)
        tell_note_once(
            "the page of points shows large images at less than half of their resolution");
      const DecodedSource pixels{std::move(picture), {}};
      for (const StudyPoint* one : points) {
        const Box shown{(2 * one->pixel.x + 1) * width / (2 * image.width),
                        (2 * one->pixel.y + 1) * height / (2 * image.height), 1, 1};
        if (const auto row = one->row)
          all[*row] = picture_of_point(pixels, shown, study_.model().shrink, *row);
      }
    });
    return all;
  }

  void correct(Condition& condition) const {
    std::vector<CountedSpecimen> counted;
    for (const Specimen& one : condition.specimens) {
      if (one.images == 0) continue;
      counted.push_back({CountedClasses().shares_of(one.areas), one.points});
      counted.back().mapped.resize(named_.classes.size());  // with "other"
    }
    if (counted.empty()) return;
    const std::vector<SpecimenValues> by_class = corrected_by_points(counted, counted_);
    for (std::size_t m = 0; m < study_.measures.size() && !study_.measures[m].is_of_regions();
         ++m) {
      SpecimenValues& own = condition.values[m] = by_class[study_.measures[m].number];
      for (std::ptrdiff_t i = 0; i < std::ssize(condition.specimens); ++i) {
        if (condition.specimens.begin()[i].images > 0) continue;
        for (std::vector<double>* list : {&own.values, &own.unpooled})
          list->insert(list->begin() + i, NAN);
      }
    }
  }

  // The points that each specimen of the condition needs for one area fraction. The count's own
  // uncertainty falls with the root of its points. Before it, the share of wrong pixels in the
  // model's test is the variance of a point. A count without any model is the limit.
  double points_for(const Condition& condition, const SpecimenValues& shares) const {
    constexpr double kWithoutMistakes = 3.7;
    const double margin = study_.options.margin / 100;
    double fewest = HUGE_VAL, counted = 0;  // the second in specimens, less what is left out
    for (const Specimen& one : condition.specimens) {
      if (one.images == 0) continue;
      fewest = std::min(fewest, static_cast<double>(one.points.size()));
      const std::vector<double> all = CountedClasses().shares_of(one.areas);
      for (std::size_t c = 0; c < all.size(); ++c) counted += counted_.has(c) ? all[c] : 0;
    }
    const double share = mean_of_specimens(shares).value;
    if (std::isnan(share) || counted == 0) return 0;
    const Json& verdict = study_.model().verdict;
    const bool is_tested = json_get_or(verdict, "complete_images", 0, "the verdict") > 0 &&
                           verdict.value("grade", "") != "unknown";
    const double wrong = is_tested ? 1 - json_get<double>(verdict, "accuracy", "the verdict") : 1;
    const double half = (shares.sampling.low + shares.sampling.high) / 2;
    const double of_variance = std::pow(kNormalQuantile / margin, 2) / counted;
    return std::max(kWithoutMistakes / margin / counted,
                    std::min(share * (1 - share) * of_variance,
                             study_.count.corrects ? fewest * std::pow(half / margin, 2)
                                                   : wrong * of_variance));
  }

  void advise() {
    constexpr std::size_t kRoundedTo = 10, kFirstOfCondition = 150;
    double each = 1;
    for (const Condition& condition : study_.conditions) {
      for (std::size_t m = 0; m < study_.measures.size(); ++m) {
        if (is_counted(m)) each = std::max(each, points_for(condition, condition.values[m]));
      }
    }
    StudyCount& count = study_.count;
    const auto all = static_cast<std::size_t>(
        std::llround(each * static_cast<double>(specimens_.size()) / kRoundedTo));
    count.needed = std::max(kRoundedTo * all, specimens_.size());
    const std::size_t first =
        std::max(kFirstOfCondition * study_.conditions.size(), specimens_.size());
    count.next = 2 * count.named < first ? std::min(first, count.needed) : count.needed;
  }

  bool is_counted(std::size_t m) const {
    const auto is_reported_share = [](const StudyMeasure& one) {
      return one.is_reported && !one.is_of_regions();
    };
    return !study_.measures[m].is_of_regions() &&
           (study_.measures[m].is_reported ||
            std::ranges::none_of(study_.measures, is_reported_share));
  }

  // A class of which the maps have almost nothing loses little without points.
  void warn_of_few_points() const {
    const double margin = study_.options.margin / 100;
    for (const Condition& condition : study_.conditions) {
      for (std::size_t m = 0; m < study_.measures.size(); ++m) {
        if (!is_counted(m)) continue;
        const std::size_t number = study_.measures[m].number;
        std::size_t hits = 0;
        double most = 0;
        for (const Specimen& one : condition.specimens) {
          hits += static_cast<std::size_t>(std::ranges::count_if(
              one.points,
              [&](const CountedPoint& point) { return point.named && point.predicted == number; }));
          most = std::fmax(most, one.mapped[m]);
        }
        const Interval& reach = condition.values[m].sampling;
        if (reach.low + reach.high <= 4 * margin &&
            (static_cast<double>(hits) >= kLeastPointsOfClass || most < margin))
          continue;
        return tell_warning({"few_points",
                             "the points are too few to correct the area fractions well: in " +
                                 in_quotes(condition.name) + ", the map of " +
                                 in_quotes(study_.model().classes[number]) + " has " +
                                 count_of(hits, "point") + ", and its mean is uncertain by \u00b1" +
                                 format_fixed(50 * (reach.low + reach.high), 1) +
                                 " percentage points",
                             {"draw more with {}", {{"points"}}}});
      }
    }
  }

  Study& study_;
  const CountedClasses counted_ = study_.counted();
  const std::filesystem::path table_ = study_.options.folder / kStudyPoints;
  std::vector<Specimen*> specimens_;  // those with a measured image
  PointRecord record_;
  NamedPoints named_;
  std::vector<StudyPoint> points_;
};

}  // namespace

void count_study(Study& study) {
  if (study.has_maps()) return StudyCounting(study).run();
  if (study.options.points > 0)
    throw Error(
        Errc::usage,
        "<points> corrects maps of pixels, but this model makes none; leave it out"_spelled);
}

}  // namespace frag::trainer::studies
