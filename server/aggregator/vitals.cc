// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/vitals.h"

#include <chrono>
#include <vector>

#include "libfrag/base/text.h"
#include "server/health.h"

namespace frag::aggregator {
namespace {

constexpr std::chrono::minutes kRefusalsMatterFor{5};

Json warnings_of(const Vitals& vitals) {
  Json warnings = Json::object();
  const auto refused = vitals.connections.last_refused;
  if (refused && http::Connections::Clock::now() - *refused < kRefusalsMatterFor) {
    warnings["connections"] = "connections were refused in the last five minutes (" +
                              format_count(vitals.connections.refused) +
                              " since the start); raise --threads or --connections-per-address";
  }
  if (!vitals.stranded.empty()) warnings["job"] = "the job is stranded: " + vitals.stranded;
  if (vitals.workers.at("failing") > 0)
    warnings["workers"] = "some workers fail; frag status --grid says why";
  if (vitals.sites.is_stuck)
    warnings["sites"] = "the newest sum of the sites has failed; frag status says why";
  return warnings;
}

}  // namespace

http::Response health_of(const Vitals& vitals) {
  return health_answer(FRAG_VERSION, vitals.trouble, warnings_of(vitals));
}

void append_vitals(http::MetricsText& out, const Vitals& vitals) {
  out.add("fragagg_trouble", "1 while jobs cannot continue, for example because the disk is full.",
          vitals.trouble.empty() ? 0 : 1);
  out.add("fragagg_job_stranded", "1 while the open job has no workers, or gets no results.",
          vitals.stranded.empty() ? 0 : 1);
  out.add("fragagg_connections", "Open connections.", vitals.connections.open);
  out.add("fragagg_connections_refused_total",
          "Connections and requests refused by limits, with status 503.",
          vitals.connections.refused);
  out.add("fragagg_waiting", "Polls, downloads and joins in progress.", vitals.room.seated);
  out.add("fragagg_come_back_total", "Those that were told when to come back, with status 429.",
          vitals.room.sent_away);
  std::vector<http::MetricsText::Sample> workers;
  workers.reserve(vitals.workers.size());
  for (const auto& [state, count] : vitals.workers) workers.push_back({{{"state", state}}, count});
  out.add("fragagg_grid_workers", "Workers of the last day, by state, whatever job runs.", workers);
  const SumCounts& sites = vitals.sites;
  if (sites.job == 0) return;
  const auto sums = [&](const char* state, std::int64_t count) {
    return http::MetricsText::Sample({{"job_id", std::to_string(sites.job)}, {"state", state}},
                                     count);
  };
  out.add("fragagg_site_sums", "Sums of the newest job of sites, by state.",
          std::vector{sums("done", sites.done), sums("open", sites.open),
                      sums("refused", sites.refused)});
  out.add("fragagg_sites_stuck", "1 while its newest sum was refused or cannot be stored.",
          sites.is_stuck ? 1 : 0);
}

}  // namespace frag::aggregator
