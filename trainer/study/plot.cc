// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/plot.h"

#include <algorithm>
#include <array>
#include <numbers>
#include <ranges>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/report/drawing.h"
#include "trainer/study/wording.h"

namespace frag::trainer::studies {

namespace {

// Of a panel, in pixels.
constexpr double kAxisLeft = 84, kAxisTop = 34, kAxisHeight = 220, kPanelHeight = 326;
constexpr double kWidthOfLetter = 7;
constexpr std::size_t kLongestLabel = 32;

double width_of_label(const std::string& text) {
  return kWidthOfLetter * static_cast<double>(std::min(text_width(text), kLongestLabel) + 1);
}

// Okabe and Ito's colours, with the strongest first.
std::string colour_of_points(std::size_t number) {
  constexpr std::array kColours{"#0072b2", "#d55e00", "#009e73", "#cc79a7",
                                "#e69f00", "#56b4e9", "#555555", "#999933"};
  return kColours.at(number % kColours.size());
}

std::string filled(std::size_t colour, const char* opacity) {
  return "fill=\"" + colour_of_points(colour) + "\" fill-opacity=\"" + opacity + "\"";
}

// Where the levels of a factor stand. On a numeric axis, near ones get less room.
struct LevelAxis {
  LevelAxis(const Factor& factor, const std::string& scale, double of_level) : room(of_level) {
    constexpr double kLongestAxis = 560, kLeastRoom = 0.25;
    for (const Factor::Level& level : factor.levels) {
      if (scale.empty()) room = std::max(room, width_of_label(level.name));
      places.push_back(scale.empty()    ? static_cast<double>(places.size())
                       : scale == "log" ? std::log10(level.quantity)
                                        : level.quantity);
    }
    std::vector<double> sorted = places;
    std::erase(sorted, -HUGE_VAL);
    std::ranges::sort(sorted);
    if (sorted.empty()) sorted = {0};
    const double span = sorted.back() - sorted.front();
    if (std::ranges::contains(places, -HUGE_VAL)) {  // 0 stands apart, a usual step to the left
      sorted.insert(
          sorted.begin(),
          sorted.front() - (span > 0 ? 1.3 * span / static_cast<double>(sorted.size() - 1) : 1));
      has_gap = true;
    }
    double least = HUGE_VAL;
    for (std::size_t i = 1; i < sorted.size(); ++i) {
      if (sorted[i] > sorted[i - 1]) least = std::min(least, sorted[i] - sorted[i - 1]);
    }
    double factor_of_pixels = room / least;
    if (!scale.empty() && factor_of_pixels * (sorted.back() - sorted.front()) > kLongestAxis) {
      factor_of_pixels = kLongestAxis / (sorted.back() - sorted.front());
      room = std::max(kLeastRoom * room, factor_of_pixels * least);
    }
    for (double& place : places)
      place = room / 2 + (std::max(place, sorted.front()) - sorted.front()) * factor_of_pixels;
    width = std::ranges::max(places) + room / 2;
  }

  std::vector<double> places;  // by level
  double room, width = 0;
  bool has_gap = false;
};

class StudyPlot {
 public:
  explicit StudyPlot(const Study& study) : study_(study) {}

  Figure draw(const std::string& name, const MeasureKind& panels) && {
    constexpr double kWidestPlot = 1060, kGap = 16;
    const double width = kAxisLeft + axis_.width + kGap;
    const std::size_t fitting =
        std::max<std::size_t>(1, static_cast<std::size_t>(kWidestPlot / width));
    const std::size_t rows = (panels.size() + fitting - 1) / fitting,
                      across = (panels.size() + rows - 1) / rows;
    const double top = draw_legend(width * static_cast<double>(across));
    std::vector<std::string> titles;
    for (std::size_t i = 0; i < panels.size(); ++i) {
      const StudyMeasure& measure = study_.measures[panels[i]];
      const std::size_t row = i / across;
      left_ = width * static_cast<double>(i % across) + kAxisLeft;
      bottom_ = top + kPanelHeight * static_cast<double>(row) + kAxisTop + kAxisHeight;
      const std::string of_class = study_.class_name_if_needed(measure);
      titles.push_back(title_of_measure(study_, measure) +
                       (of_class.empty() ? "" : " for " + of_class));
      if (panels.size() > 1) {
        drawing_.letter(left_ - kAxisLeft + 8, bottom_ - kAxisHeight - 14, letter_of_panel(i));
        titles.back().insert(0, "(" + letter_of_panel(i) + ") ");
      }
      draw_scale(panels[i]);
      draw_levels();
      join_pairs(panels[i]);
      for (std::size_t c = 0; c < study_.conditions.size(); ++c) draw_condition(c, panels[i]);
    }
    return drawing_.finish(
        name,
        join(titles, ". ") + ". " + explanation(!study_.measures[panels.front()].is_of_regions()),
        width * static_cast<double>(across), top + kPanelHeight * static_cast<double>(rows));
  }

 private:
  std::string explanation(bool has_shares) const {
    std::string text = "Each point is a specimen, and n is their number. ";
    if (study_.options.show_images)
      text =
          "Each large point is a specimen, and n is their number. The faint points behind it are "
          "its images" +
          std::string(has_shares && study_.count.corrects
                          ? ", which the point count has not corrected. "
                          : ". ");
    if (has_shares && study_.count.corrects)
      text +=
          "A point count has corrected the area fractions, and their intervals include its "
          "uncertainty. ";
    if (study_.options.axis == "log") text += "The horizontal axis is logarithmic. ";
    if (has_joined_) text += "Grey lines join the same specimen. ";
    return text +
           "The bars show the mean and, from three specimens on, its 95 % confidence interval.";
  }

  double y_of(double value) const { return bottom_ - kAxisHeight * value / most_; }

  void line(double x, double y, double to_x, double to_y, int thickness = 1) {
    drawing_.line({Drawing::point(x, y), Drawing::point(to_x, to_y)},
                  R"(stroke="black" stroke-width=")" + std::to_string(thickness) + "\"");
  }

  // Returns its height.
  double draw_legend(double width) {
    constexpr double kLine = 20, kLeft = 24;
    if (series_ == nullptr) return 0;
    double x = kLeft + width_of_label(series_->title + ":"), y = kLine;
    drawing_.text(kLeft, y, "start", elided(series_->title, kLongestLabel) + ":");
    for (std::size_t i = 0; i < series_->levels.size(); ++i) {
      const std::string& name = series_->levels[i].name;
      if (x + 14 + width_of_label(name) > width) std::tie(x, y) = std::pair(kLeft, y + kLine);
      drawing_.circle(x + 4, y - 4, 4, filled(i, "1"), name);
      drawing_.text(x + 12, y, "start", elided(name, kLongestLabel));
      x += 20 + width_of_label(name);
    }
    return y + 4;
  }

  double largest_of(std::size_t m) const {
    double largest = 0;
    for (const StudyEstimate& mean : study_.measures[m].means)
      largest = std::max(largest, mean.interval.value_or(Interval{0, 0}).high);
    for (const Condition& one : study_.conditions) {
      for (const double value : one.values[m].values) largest = std::fmax(largest, value);
      for (const Specimen& specimen : one.specimens) {
        for (const StudyImage& image : specimen.members)
          largest = std::fmax(largest, study_.options.show_images ? image.values[m] : 0);
      }
    }
    return largest;
  }

  // From 0 to a round number, in at most five steps.
  void draw_scale(std::size_t m) {
    const StudyMeasure& measure = study_.measures[m];
    double largest = largest_of(m);
    largest = largest > 0 ? largest * shown_factor(measure) : 1;
    const double exponent = std::floor(std::log10(largest / 5)), power = std::pow(10, exponent),
                 room = largest / 5 / power;
    const double step = power * (room > 5 ? 10 : room > 2 ? 5 : room > 1 ? 2 : 1);
    const int steps = static_cast<int>(std::ceil(largest / step));
    most_ = step * steps / shown_factor(measure);
    for (int i = 0; i <= steps; ++i) {
      const double y = bottom_ - kAxisHeight * i / steps;
      line(left_ - 4, y, left_, y);
      drawing_.text(left_ - 7, y + 4, "end",
                    step >= 1e6 && i > 0
                        ? format_fixed(step * i / 1e6, 0) + "\u00d710\u2076"
                        : with_decimals(step * i, std::max(0, -static_cast<int>(exponent) -
                                                                  (room > 5 ? 1 : 0))));
    }
    line(left_, bottom_, left_, bottom_ - kAxisHeight);
    draw_title(title_of_measure(study_, measure), left_ - (step >= 1e3 ? 56 : 44));
    drawing_.text(left_ + axis_.width / 2, bottom_ - kAxisHeight - 14, "middle",
                  elided(study_.class_name_if_needed(measure), kLongestLabel));
  }

  // Along the vertical axis, and in two lines if it is longer than that.
  void draw_title(const std::string& title, double x) {
    constexpr std::size_t kLongestLine = 40;
    const auto draw = [&](const std::string& text, double at) {
      drawing_.text(at, bottom_ - kAxisHeight / 2, "middle", elided(text, kLongestLine), -90);
    };
    const std::size_t gap = title.find(' ', title.size() / 2 - 4);
    if (text_width(title) <= kLongestLabel || gap == std::string::npos) return draw(title, x);
    draw(title.substr(0, gap), x - 15);
    draw(title.substr(gap + 1), x);
  }

  // On a numeric axis, a label that would cover its neighbour is left out.
  void draw_levels() {
    const bool is_numeric = !study_.options.axis.empty();
    const double gap = axis_.has_gap ? axis_.room : 0;
    line(left_, bottom_, left_ + gap, bottom_);
    line(left_ + gap + (axis_.has_gap ? 6 : 0), bottom_, left_ + axis_.width, bottom_);
    const bool states_unit = factor_.title.contains('(');
    const bool has_other_unit = states_unit && !factor_.title.contains("(" + factor_.unit + ")");
    double last = -HUGE_VAL;
    for (std::size_t i = 0; i < factor_.levels.size(); ++i) {
      const Factor::Level& level = factor_.levels[i];
      const std::string label = is_numeric && !has_other_unit
                                    ? shortest_text(static_cast<float>(level.quantity))
                                    : level.name;
      const double x = left_ + axis_.places[i];
      line(x, bottom_, x, bottom_ + 4);
      if (is_numeric && std::abs(x - last) < width_of_label(label)) continue;
      drawing_.text(last = x, bottom_ + 18, "middle", elided(label, kLongestLabel));
    }
    const bool adds_unit = is_numeric && !factor_.unit.empty() && !states_unit;
    drawing_.text(left_ + axis_.width / 2, bottom_ + 56, "middle",
                  factor_.title + (adds_unit ? " (" + factor_.unit + ")" : ""));
  }

  std::size_t series_of(const Condition& one) const {
    return series_ == nullptr ? 0 : one.levels[1 - study_.across()];
  }
  // `share` is from 0 to 1 across the room of the condition.
  double x_within(const Condition& one, double share) const {
    return left_ + axis_.places[one.levels[study_.across()]] +
           axis_.room * ((static_cast<double>(series_of(one)) + share) / series_count_ - 0.5) *
               (series_ == nullptr ? 1 : 0.85);
  }
  double x_of(const Condition& one, std::size_t specimen) const {
    return x_within(one, 0.15 + 0.43 * (static_cast<double>(specimen) + 0.5) /
                                    static_cast<double>(one.specimens.size()));
  }

  // A line leads from each specimen to itself in the next condition along the axis.
  void join_pairs(std::size_t m) {
    for (const Condition& one : study_.conditions) {
      std::vector<std::size_t> levels = one.levels;
      ++levels[study_.across()];
      const auto next = std::ranges::find(study_.conditions, levels, &Condition::levels);
      if (next == study_.conditions.end()) continue;
      const std::vector<std::string> own = study_.identities(one),
                                     theirs = study_.identities(*next);
      for (std::size_t i = 0; i < own.size(); ++i) {
        const auto j = static_cast<std::size_t>(std::ranges::find(theirs, own[i]) - theirs.begin());
        const double from = one.values[m].values[i],
                     to = j < theirs.size() ? next->values[m].values[j] : NAN;
        if (std::isnan(from) || std::isnan(to)) continue;
        has_joined_ = true;
        drawing_.line(
            {Drawing::point(x_of(one, i), y_of(from)), Drawing::point(x_of(*next, j), y_of(to))},
            R"(stroke="#bbbbbb")");
      }
    }
  }

  // As in the SuperPlots of Lord et al. (2020), a specimen and its images share their colour.
  void draw_condition(std::size_t c, std::size_t m) {
    const Condition& condition = study_.conditions[c];
    const std::vector<double>& values = condition.values[m].values;
    const bool shows_images = study_.options.show_images;
    const auto colour = [&](std::size_t i) {
      return shows_images && series_ == nullptr ? i : series_of(condition);
    };
    for (std::size_t i = 0; i < values.size() && shows_images; ++i) {
      double turn = 0;
      for (const StudyImage& image : condition.specimens[i].members) {
        turn = std::fmod(turn + std::numbers::phi, 1);
        if (!std::isnan(image.values[m]))
          drawing_.circle(x_of(condition, i) + 10 * (turn - 0.5), y_of(image.values[m]), 2,
                          filled(colour(i), "0.35"), condition.specimens[i].name);
      }
    }
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (!std::isnan(values[i]))
        drawing_.circle(x_of(condition, i), y_of(values[i]), 4,
                        shows_images ? filled(colour(i), "1") + R"( stroke="black")"
                                     : filled(colour(i), "0.75"),
                        condition.specimens[i].name);
    }
    const StudyEstimate& mean = study_.measures[m].means[c];
    const double bar = x_within(condition, 0.74),
                 half = std::min(8.0, axis_.room / series_count_ / 8);
    if (mean.specimens > 0) line(bar - half, y_of(mean.value), bar + half, y_of(mean.value), 2);
    if (const auto& ends = mean.interval) {
      line(bar, y_of(ends->low), bar, y_of(ends->high));
      for (const double end : {ends->low, ends->high})
        line(bar - half / 2, y_of(end), bar + half / 2, y_of(end));
    }
    const bool has_room = axis_.room / series_count_ >= 48;
    drawing_.text(x_within(condition, 0.5), bottom_ + 34, "middle",
                  (has_room ? "n = " : "") + format_count(mean.specimens));
    if (!has_room && c == 0) drawing_.text(left_ - 7, bottom_ + 34, "end", "n =");
  }

  const Study& study_;
  const Factor& factor_ = study_.factors[study_.across()];
  const Factor* const series_ =
      study_.factors.size() > 1 ? &study_.factors[1 - study_.across()] : nullptr;
  const double series_count_ = series_ == nullptr ? 1 : static_cast<double>(series_->levels.size());
  const LevelAxis axis_{factor_, study_.options.axis, std::max(84.0, 56 * series_count_)};
  Drawing drawing_;
  bool has_joined_ = false;
  double left_ = 0, bottom_ = 0, most_ = 1;  // of the panel that is being drawn
};

MeasureKind main_measures(const Study& study) {
  return kinds_of_measures(study) | std::views::join |
         std::views::filter([&](std::size_t m) { return study.measures[m].is_main; }) |
         std::ranges::to<MeasureKind>();
}

}  // namespace

std::string file_of_plot(const Study& study, const MeasureKind& kind) {
  if (kind == kinds_of_measures(study).front() && kind == main_measures(study)) return "plot.svg";
  std::string key = study.measures[kind.front()].key;  // it may have the name of a channel
  std::ranges::replace_if(
      key, [](char one) { return std::string_view("/\\:*?\"<>| ").contains(one); }, '_');
  return "plot-" + key + ".svg";
}

std::vector<Figure> plots_of_study(const Study& study) {
  std::vector<Figure> plots;
  for (const MeasureKind& kind : kinds_of_measures(study))
    plots.push_back(StudyPlot(study).draw(file_of_plot(study, kind), kind));
  if (plots.empty() || plots.front().name != "plot.svg")
    plots.insert(plots.begin(), StudyPlot(study).draw("plot.svg", main_measures(study)));
  return plots;
}

}  // namespace frag::trainer::studies
