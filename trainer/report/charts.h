// SPDX-License-Identifier: Apache-2.0
//
// Charts as inline SVG: they scale with the page and follow its colours. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "trainer/evaluation/metrics/bootstrap.h"
#include "trainer/evaluation/metrics/calibration.h"

namespace frag::trainer {

// CSS that the charts need in addition to kReportStyle.
extern const char* const kChartStyle;

// One line of a chart; missing values leave a gap.
struct ChartLine {
  std::string name;
  std::vector<std::optional<double>> values;  // one per place of the chart
};

// The range of the vertical axis.
enum class ChartRange {
  share,      // 0 to 1
  from_zero,  // 0 to a round number above the largest value
};

// The number of lines that can be distinguished in one chart.
inline constexpr std::size_t kMostChartLines = 8;

// A figure with its caption. `places` are the ascending values of the horizontal axis, `counted` is
// its label; at most kMostChartLines lines. All texts are plain text.
std::string html_line_chart(const std::string& caption, const std::vector<double>& places,
                            const std::vector<ChartLine>& lines, ChartRange range,
                            const std::string& counted = "epoch");

// Accuracy compared with confidence, bin by bin: a point on the diagonal means that both agree.
std::string html_calibration_chart(const std::string& caption, const Calibration& calibration);

// A share from 0 to 1, with a short name.
struct ChartBar {
  std::string name;
  double share = 0;
  std::optional<Interval> interval;
};

// Horizontal bars on a scale of percent; the first one stands out.
std::string html_share_chart(const std::string& caption, const std::vector<ChartBar>& bars);

}  // namespace frag::trainer
