// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/simulation/trade_table.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <optional>
#include <span>

#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "trainer/grid/simulation/recommendation.h"
#include "trainer/report/charts.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kBarCells = 30;
// Wide enough for a table of twelve columns.
constexpr char kPageStyle[] = "body { max-width: 74rem; }\n";

std::string accuracy_text(const std::optional<double>& accuracy) {
  return accuracy ? format_fixed(*accuracy, 4) : "-";
}

std::string quorum_text(const SimulatedJob& job) {
  if (!job.has_quorum) return "none";
  return std::to_string(job.needed) + " of " + std::to_string(job.nodes);
}

std::string passes_text(const SimulatedJob& job) {
  return job.passes == 1 ? "1 pass" : std::to_string(job.passes) + " passes";
}

// Whether not all jobs have the same value.
template <class Value>
bool varies(const std::vector<SimulatedJob>& jobs, Value SimulatedJob::*value) {
  return std::ranges::any_of(
      jobs, [&](const SimulatedJob& job) { return job.*value != jobs.front().*value; });
}

// variant_text() for a column headed "job": "8 of 10, mean, 3 passes".
std::string short_text(const SimulatedJob& job, const std::vector<SimulatedJob>& jobs) {
  std::string text = quorum_text(job);
  if (varies(jobs, &SimulatedJob::rule)) text += ", " + job.rule;
  if (varies(jobs, &SimulatedJob::passes)) text += ", " + passes_text(job);
  return text;
}

double longest(const std::vector<SimulatedJob>& jobs) {
  double seconds = 0;
  for (const SimulatedJob& job : jobs) seconds = std::max(seconds, job.outcome.seconds);
  return seconds;
}

std::string bar(double share) {
  std::string text;
  const auto cells = static_cast<std::size_t>(std::lround(share * static_cast<double>(kBarCells)));
  for (std::size_t i = 0; i < std::max<std::size_t>(1, cells); ++i) text += "\u2588";
  return text;
}

// The jobs that a chart shows; the caption says so if these are not all.
std::span<const SimulatedJob> drawn_of(const std::vector<SimulatedJob>& jobs) {
  return std::span(jobs).first(std::min(jobs.size(), kMostChartLines));
}

std::string caption_of(const std::string& what, const std::vector<SimulatedJob>& jobs) {
  if (jobs.size() <= kMostChartLines) return what;
  return what + ", for the first " + std::to_string(kMostChartLines) + " of " +
         std::to_string(jobs.size()) + " jobs";
}

// Accuracy per round; a job may have fewer rounds than another.
std::string accuracy_chart(const std::vector<SimulatedJob>& jobs) {
  std::vector<double> places;
  for (const SimulatedJob& job : jobs) {
    for (const rounds::Measurement& one : job.outcome.status.measurements) {
      places.push_back(static_cast<double>(one.round));
    }
  }
  std::sort(places.begin(), places.end());
  places.erase(std::unique(places.begin(), places.end()), places.end());
  if (places.empty()) return "";
  std::vector<ChartLine> lines;
  for (const SimulatedJob& job : drawn_of(jobs)) {
    ChartLine line{short_text(job, jobs), std::vector<std::optional<double>>(places.size())};
    for (const rounds::Measurement& one : job.outcome.status.measurements) {
      const auto place =
          std::lower_bound(places.begin(), places.end(), static_cast<double>(one.round));
      line.values[static_cast<std::size_t>(place - places.begin())] = one.accuracy;
    }
    lines.push_back(std::move(line));
  }
  return html_line_chart(caption_of("Accuracy by round", jobs), places, lines, ChartRange::share,
                         "round");
}

struct TimeUnit {
  std::string name;
  double seconds;
};

// The largest unit of which the longest job takes at least three.
TimeUnit time_unit_of(const std::vector<SimulatedJob>& jobs) {
  double longest = 0;
  for (const SimulatedJob& job : jobs) {
    if (!job.round_ends.empty()) longest = std::max(longest, job.round_ends.back());
  }
  for (const TimeUnit& unit : {TimeUnit{"hours", 3600}, TimeUnit{"minutes", 60}}) {
    if (longest >= 3 * unit.seconds) return unit;
  }
  return {"seconds", 1};
}

std::string time_chart(const std::vector<SimulatedJob>& jobs) {
  std::size_t most = 0;
  for (const SimulatedJob& job : jobs) most = std::max(most, job.round_ends.size());
  std::vector<double> places;
  for (std::size_t round = 1; round <= most; ++round) places.push_back(static_cast<double>(round));
  if (places.empty()) return "";
  const TimeUnit unit = time_unit_of(jobs);
  std::vector<ChartLine> lines;
  for (const SimulatedJob& job : drawn_of(jobs)) {
    ChartLine line{short_text(job, jobs), std::vector<std::optional<double>>(most)};
    for (std::size_t r = 0; r < job.round_ends.size(); ++r)
      line.values[r] = job.round_ends[r] / unit.seconds;
    lines.push_back(std::move(line));
  }
  return html_line_chart(caption_of("Virtual " + unit.name + " until a round has closed", jobs),
                         places, lines, ChartRange::from_zero, "round");
}

bool measured(const std::vector<SimulatedJob>& jobs) {
  return std::any_of(jobs.begin(), jobs.end(),
                     [](const SimulatedJob& job) { return last_accuracy(job).has_value(); });
}

struct Cell {
  std::string name;
  std::string text;
};

// A row per job. Faults that no job has are left out.
using Rows = std::vector<std::vector<Cell>>;

Rows rows_of(const std::vector<SimulatedJob>& jobs) {
  const bool with_accuracy = measured(jobs);
  rounds::RoundTotals sums;
  std::int64_t vanished = 0;
  for (const SimulatedJob& job : jobs) {
    const rounds::RoundTotals totals = rounds::totals_of(job.outcome.status);
    sums.refused += totals.refused;
    sums.reissued += totals.reissued;
    vanished += job.outcome.vanished;
  }
  Rows rows;
  for (const SimulatedJob& job : jobs) {
    const rounds::RoundTotals totals = rounds::totals_of(job.outcome.status);
    std::vector<Cell>& row = rows.emplace_back();
    const auto add = [&row](const char* name, std::string text) {
      row.push_back({name, std::move(text)});
    };
    add("quorum", short_text(job, jobs));
    add("rounds", std::to_string(totals.closed));
    add("time", format_seconds(job.outcome.seconds));
    if (with_accuracy) add("accuracy", accuracy_text(last_accuracy(job)));
    if (with_accuracy) add("best", accuracy_text(best_accuracy(job)));
    add("taken", std::to_string(totals.taken));
    add("late", std::to_string(totals.late));
    if (sums.refused > 0) add("refused", std::to_string(totals.refused));
    if (sums.reissued > 0) add("reissued", std::to_string(totals.reissued));
    if (vanished > 0) add("vanished", std::to_string(job.outcome.vanished));
    add("received", format_bytes(totals.received));
    add("sent", format_bytes(totals.sent));
  }
  return rows;
}

// Applies `make` to each cell of a row.
template <class Make>
std::vector<std::string> made_of(const std::vector<Cell>& row, const Make& make) {
  std::vector<std::string> made;
  for (const Cell& cell : row) made.push_back(make(cell));
  return made;
}

// "#Results taken": a column of numbers. A page has room to say what they count.
std::string page_heading(const Cell& cell) {
  std::string heading = cell.name == "time"   ? "virtual time"
                        : cell.name == "best" ? "best accuracy"
                        : cell.name == "taken" || cell.name == "late" || cell.name == "refused"
                            ? "results " + cell.name
                            : cell.name;
  heading.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(heading.front())));
  return cell.name == "quorum" ? heading : "#" + heading;
}

// The times of the jobs side by side.
std::string bars(const std::vector<SimulatedJob>& jobs) {
  std::size_t widest = 0;
  for (const SimulatedJob& job : jobs) widest = std::max(widest, short_text(job, jobs).size());
  std::string text;
  for (const SimulatedJob& job : jobs) {
    std::string name = short_text(job, jobs);
    name.resize(widest, ' ');
    text += name + "  " + bar(job.outcome.seconds / longest(jobs)) + " " +
            format_seconds(job.outcome.seconds);
    if (const auto accuracy = last_accuracy(job)) text += ", accuracy " + accuracy_text(accuracy);
    text += "\n";
  }
  return text;
}

}  // namespace

std::optional<double> last_accuracy(const SimulatedJob& job) {
  const auto& measurements = job.outcome.status.measurements;
  return measurements.empty() ? std::nullopt : std::optional(measurements.back().accuracy);
}

std::optional<double> best_accuracy(const SimulatedJob& job) {
  std::optional<double> best;
  for (const rounds::Measurement& one : job.outcome.status.measurements) {
    best = std::max(best.value_or(0), one.accuracy);
  }
  return best;
}

std::string variant_text(const SimulatedJob& job, const std::vector<SimulatedJob>& jobs) {
  std::vector<std::string> parts;
  if (varies(jobs, &SimulatedJob::needed) && job.has_quorum)
    parts.push_back("quorum " + quorum_text(job));
  if (varies(jobs, &SimulatedJob::rule)) parts.push_back("rule " + job.rule);
  if (varies(jobs, &SimulatedJob::passes)) parts.push_back(passes_text(job));
  return parts.empty() ? "quorum " + quorum_text(job) : join(parts, ", ");
}

std::string format_trade(const std::vector<SimulatedJob>& jobs) {
  const Rows rows = rows_of(jobs);
  TextTable table(made_of(rows.front(), [](const Cell& cell) { return cell.name; }));
  for (const auto& row : rows) table.add(made_of(row, [](const Cell& cell) { return cell.text; }));
  return table.text() + "\n" + bars(jobs);
}

std::string trade_page(const std::string& title, const std::vector<SimulatedJob>& jobs) {
  const Rows rows = rows_of(jobs);
  std::vector<std::vector<std::string>> cells;
  for (const auto& row : rows)
    cells.push_back(made_of(row, [](const Cell& cell) { return html_text(cell.text); }));
  std::string header = "<h1>" + html_text(title) +
                       "</h1>\n<p class=\"soft\">Simulated: workers are events in virtual time" +
                       (measured(jobs) ? "; what they train and what is averaged is real" : "") +
                       ".</p>\n";
  const std::string verdict = format_recommendation(jobs);
  if (!verdict.empty()) header += "<p class=\"verdict\">" + html_text(verdict) + "</p>\n";
  return html_page(title, std::string(kChartStyle) + kPageStyle, header,
                   html_table("Costs and results; the aggregator received and sent these bytes",
                              made_of(rows.front(), page_heading), cells) +
                       "<div class=\"pair\">" + accuracy_chart(jobs) + time_chart(jobs) +
                       "</div>\n");
}

Json trade_json(const std::vector<SimulatedJob>& jobs) {
  Json list = Json::array();
  for (const SimulatedJob& job : jobs) {
    const rounds::RoundTotals totals = rounds::totals_of(job.outcome.status);
    const Json status = to_json(job.outcome.status);
    Json entry{{"needed", job.needed},
               {"nodes", job.nodes},
               {"rule", job.rule},
               {"passes", job.passes},
               {"rounds", totals.closed},
               {"seconds", job.outcome.seconds},
               {"taken", totals.taken},
               {"late", totals.late},
               {"refused", totals.refused},
               {"reissued", totals.reissued},
               {"vanished", job.outcome.vanished},
               {"received", totals.received},
               {"sent", totals.sent},
               {"round_ends", job.round_ends},
               {"history", status["history"]},
               {"measurements", status["measurements"]}};
    if (const auto accuracy = last_accuracy(job)) entry["accuracy"] = *accuracy;
    if (const auto best = best_accuracy(job)) entry["best"] = *best;
    list.push_back(std::move(entry));
  }
  return list;
}

}  // namespace frag::trainer
