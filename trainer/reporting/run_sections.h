// SPDX-License-Identifier: Apache-2.0
//
// The sections of a run's page, as HTML. Internal to trainer/runs/reporting.
#pragma once

#include <string>

#include "trainer/reporting/run_report.h"

namespace frag::trainer {

// CSS that the sections need in addition to kReportStyle and kChartStyle.
extern const char* const kRunStyle;

// The network, its training settings, and the course of the training.
std::string settings_section(const RunReport& report);
std::string curves_section(const RunRecord& record);

// The measurements; requires `report.measured` and `report.catalog`.
std::string measures_section(const RunReport& report);
std::string confusion_section(const RunReport& report);
std::string hardest_section(const RunReport& report);
std::string sources_section(const RunReport& report);

// A share or a mean as pages show it, with three decimals; with_interval adds the interval, if any,
// in a lighter colour.
std::string measure_text(double value);
std::string with_interval(double value, const std::optional<Interval>& interval);

}  // namespace frag::trainer
