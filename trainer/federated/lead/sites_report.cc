// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/lead/sites_report.h"

#include <algorithm>

#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/help.h"
#include "libfrag/report/html.h"
#include "trainer/distributed/client/sites/sites_table.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/report/charts.h"
#include "trainer/report/report.h"

namespace frag::trainer {
namespace {

using Cells = std::vector<std::string>;

constexpr const char* kComparisonNote =
    "Each site has tested on its own held-out groups. For \"joint\" and \"alone\", both models "
    "choose among that site's classes only.";

// Classes, groups, accuracy, joint, alone, and the word for both.
Cells cells_of_site(const SiteResult& site) {
  if (!site.score)
    return {"", "", "", "", "", site.has_tested ? "too few groups to test" : "has missed the test"};
  const SiteScore& score = *site.score;
  Cells cells{format_count(score.classes), format_count(score.groups),
              percent_text(score.accuracy)};
  const Cells compared =
      score.comparison ? Cells{percent_text(score.comparison->joint),
                               percent_text(score.comparison->alone), score.comparison->word()}
                       : Cells{"", "", "not compared"};
  cells.insert(cells.end(), compared.begin(), compared.end());
  return cells;
}

std::string each_site_part(const SitesResult& result) {
  std::vector<Cells> rows;
  std::vector<ChartBar> bars;
  if (const auto& all = result.verdict.accuracy)
    bars.push_back({"All sites", all->value, all->interval});
  for (const SiteResult& site : result.sites) {
    rows.push_back(cells_of_site(site));
    rows.back().insert(rows.back().begin(), html_text(site.name));
    if (site.score)
      bars.push_back({short_name(site.name, 12), site.score->accuracy, site.score->interval});
  }
  const Cells headings{"Site",   "#Classes", "#Groups",           "#Accuracy",
                       "#Joint", "#Alone",   "The joint model is"};
  const char* const caption = "Balanced accuracy of the joint model, with 95\u00a0% intervals.";
  return "<h2>Each site</h2>\n" + html_table(kComparisonNote, headings, rows) +
         (bars.empty() ? "" : html_share_chart(caption, bars));
}

// A site measures the weights that a round begins with.
std::string curves_part(const SitesResult& result) {
  std::vector<double> places;
  std::vector<ChartLine> lines;
  for (const SiteResult& site : result.sites) lines.push_back({site.name, {}});
  double round = 0;
  for (const Json& sum : result.status.at("sums")) {
    if (sum.at("stage") != "done") continue;
    std::vector<std::optional<double>> values;
    for (const ChartLine& line : lines) {
      const Json value = sum.at("notes").value(line.name, Json::object()).value("accuracy", Json());
      values.push_back(value.is_number() ? std::optional(value.get<double>()) : std::nullopt);
    }
    const double place = round++;
    if (std::ranges::none_of(values, [](const auto& one) { return one.has_value(); })) continue;
    places.push_back(place);
    for (std::size_t i = 0; i < lines.size(); ++i) lines[i].values.push_back(values[i]);
  }
  if (places.size() < 2) return "";
  std::string html = "<h2>Rounds</h2>\n";
  for (auto first = lines.begin(); first != lines.end();) {
    const auto end = first + std::min<std::ptrdiff_t>(kMostChartLines, lines.end() - first);
    html += html_line_chart("Balanced accuracy on each site's held-out groups.", places,
                            {first, end}, ChartRange::share, "round");
    first = end;
  }
  return html;
}

std::string attendance_part(const Json& status) {
  const bool is_secure = status.at("secure") == true;
  std::vector<Cells> rows;
  for (const Json& site : status.at("sites")) {
    const auto text = [&](const char* key) { return html_text(site.at(key).get<std::string>()); };
    rows.push_back({text("name"),
                    format_count(site.at("counted")) + " of " + format_count(status.at("done")),
                    format_bytes(site.at("bytes")), text("missed")});
    if (is_secure) rows.back().push_back("<code>" + text("fingerprint") + "</code>");
  }
  Cells headings{"Site", "#Counted", "#Sent", "Missed"};
  if (is_secure) headings.emplace_back("Key");
  return "<h2>Attendance</h2>\n" +
         html_table(is_secure ? "The sums were secure: the centre has learned only their totals."
                              : "The sums were plain: the centre could read each site's part.",
                    headings, rows);
}

}  // namespace

Json sites_json(const SitesResult& result) {
  Json sites = Json::array();
  for (const SiteResult& site : result.sites) {
    sites.push_back({{"name", site.name}, {"joint_is", cells_of_site(site).back()}});
    sites.back().update(to_json(site.score));
  }
  return sites;
}

std::string format_sites_result(const SitesResult& result) {
  TextTable table(
      {"site", "classes", "groups", "accuracy", "joint", "alone", "the joint model is"});
  for (const SiteResult& site : result.sites) {
    Cells cells = cells_of_site(site);
    cells.insert(cells.begin(), site.name);
    table.add(std::move(cells));
  }
  std::string text = format_verdict(result.verdict) + "\n" +
                     cli::wrapped(kComparisonNote, kTerminalWidth, 0, 0) + "\n" + table.text() +
                     "\n" + format_attendance(result.status);
  for (const std::string& warning : result.warnings)
    text += cli::wrapped("warning: " + warning, kTerminalWidth, 2, 0) + "\n";
  return text;
}

std::string sites_report(const SitesResult& result, const ModelCard& card,
                         const std::vector<Choice>& choices) {
  return write_report(
      {.title = result.name,
       .card = card,
       .record = {.choices = to_json(choices), .day = day_of(std::time(nullptr))},
       .verdict = &result.verdict,
       .warnings = result.warnings,
       .more = each_site_part(result) + curves_part(result) + attendance_part(result.status)});
}

}  // namespace frag::trainer
