// SPDX-License-Identifier: Apache-2.0
#include "trainer/report/figures.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "libfrag/report/drawing.h"
#include "libfrag/report/html.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer {
namespace {

constexpr const char *kBlue = "#0072b2", *kOrange = "#d55e00";
constexpr std::size_t kNameWidth = 28;
constexpr double kLetter = 7;  // a generous width, in pixels

std::string fill_of(const char* colour, double opacity) {
  return std::string("fill=\"") + colour + "\" fill-opacity=\"" + format_fixed(opacity, 3) + "\"";
}

Figure confusion_figure(const Verdict& verdict) {
  std::size_t letters = 0, digits = 0;
  for (const ClassVerdict& one : verdict.classes) {
    letters = std::max(letters, text_width(short_name(one.name, kNameWidth)));
    digits = std::max(digits, format_count(one.items).size());
  }
  const auto classes = static_cast<double>(verdict.classes.size());
  const double cell = std::max({26.0, 160 / classes, kLetter * static_cast<double>(digits + 1)});
  const double names = kLetter * static_cast<double>(letters), left = 34 + names, top = 8;
  const double edge = cell * classes;
  Drawing drawing;
  for (std::size_t row = 0; row < verdict.classes.size(); ++row) {
    const ClassVerdict& one = verdict.classes[row];
    std::vector<std::size_t> counts(verdict.classes.size());
    counts[row] = one.items;
    for (const Mistake& mistake : one.mistakes) {
      counts[row] -= mistake.count;
      counts[mistake.predicted] += mistake.count;
    }
    const double along = cell * static_cast<double>(row);
    for (std::size_t column = 0; column < counts.size(); ++column) {
      const double x = left + cell * static_cast<double>(column);
      const double share =
          static_cast<double>(counts[column]) / std::max(1.0, static_cast<double>(one.items));
      drawing.rectangle(x, top + along, cell,
                        fill_of(row == column ? kBlue : kOrange, 0.6 * share) + " stroke=\"#ccc\"");
      drawing.text(x + cell / 2, top + along + cell / 2 + 4, "middle",
                   format_count(counts[column]));
    }
    const std::string name = short_name(one.name, kNameWidth);
    drawing.text(left - 6, top + along + cell / 2 + 4, "end", name);
    drawing.text(left + along + cell / 2 + 4, top + edge + 12, "end", name, -45);
  }
  const double bottom = top + edge + 34 + names * std::sqrt(0.5);
  drawing.text(16, top + edge / 2, "middle", "True class", -90);
  drawing.text(left + edge / 2, bottom, "middle", "Predicted class");
  return drawing.finish(
      "confusion.svg",
      "Confusion matrix of " + count_of(verdict.items, verdict.unit) +
          ". Blue is right, orange wrong; the darker, the larger the share of its row.",
      left + edge + 8, bottom + 10);
}

Figure roc_figure(const Trial& trial, std::uint32_t label, const Estimate& area) {
  constexpr double kLeftEdge = 52, kTopEdge = 44, kSide = 220;
  constexpr std::size_t kThresholds = 300;
  constexpr int kSteps = 5;
  const auto place = [](double specificity, double sensitivity) {
    return Drawing::point(kLeftEdge + kSide * (1 - specificity),
                          kTopEdge + kSide * (1 - sensitivity));
  };
  const std::vector<Rates> curve = roc_curve(trial, label, kThresholds);
  std::vector<std::string> line, band;
  for (const auto& [sensitivity, specificity] : curve) {
    line.push_back(place(specificity.value, sensitivity.value));
    band.push_back(place(specificity.interval.high, sensitivity.interval.high));
  }
  band.push_back(line.back());
  for (std::size_t i = curve.size(); i-- > 0;)
    band.push_back(place(curve[i].specificity.interval.low, curve[i].sensitivity.interval.low));
  band.push_back(line.front());
  Drawing drawing;
  drawing.line(band, fill_of(kBlue, 0.15));
  drawing.line({place(1, 0), place(0, 1)}, R"(stroke="#888" stroke-dasharray="4 4")");
  drawing.rectangle(kLeftEdge, kTopEdge, kSide, R"(fill="none" stroke="black")");
  drawing.line(line, std::string(R"(fill="none" stroke-width="2" stroke=")") + kBlue + "\"");
  for (int i = 0; i <= kSteps; ++i) {
    const double share = static_cast<double>(i) / kSteps;
    drawing.text(kLeftEdge + kSide * share, kTopEdge + kSide + 16, "middle",
                 format_fixed(share, 1));
    drawing.text(kLeftEdge - 6, kTopEdge + kSide * (1 - share) + 4, "end", format_fixed(share, 1));
  }
  const double middle = kLeftEdge + kSide / 2;
  drawing.text(middle, 16, "middle", short_name(trial.classes[label], kNameWidth));
  drawing.text(middle, 34, "middle",
               "AUC " + format_fixed(area.value, 3) + " (95\u00a0% CI " +
                   format_fixed(area.interval.low, 3) + " to " +
                   format_fixed(area.interval.high, 3) + ")");
  drawing.text(middle, kTopEdge + kSide + 36, "middle", "1 \u2212 specificity");
  drawing.text(16, kTopEdge + kSide / 2, "middle", "Sensitivity", -90);
  return drawing.finish("roc-" + std::to_string(label + 1) + ".svg",
                        "ROC curve of " + trial.classes[label] + ", per " + trial.unit + ".",
                        kLeftEdge + kSide + 16, kTopEdge + kSide + 46);
}

}  // namespace

std::vector<Figure> draw_figures(const Verdict& verdict, const Trial* trial) {
  std::vector<Figure> figures;
  if (!verdict.accuracy) return figures;
  if (verdict.classes.size() <= kMostMatrixClasses) figures.push_back(confusion_figure(verdict));
  if (trial == nullptr) return figures;
  std::vector<std::pair<Estimate, std::uint32_t>> areas;
  for (std::uint32_t c = 0; c < verdict.classes.size(); ++c) {
    if (const auto& area = verdict.classes[c].roc_auc) areas.emplace_back(*area, c);
  }
  std::ranges::stable_sort(areas, {}, [](const auto& one) { return one.first.value; });
  areas.resize(std::min(areas.size(), kMostCurves));
  std::ranges::sort(areas, {}, [](const auto& one) { return one.second; });
  for (const auto& [area, label] : areas) figures.push_back(roc_figure(*trial, label, area));
  return figures;
}

}  // namespace frag::trainer
