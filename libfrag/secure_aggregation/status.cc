// SPDX-License-Identifier: Apache-2.0
#include "libfrag/secure_aggregation/status.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/text.h"

namespace frag::sums {
namespace {

constexpr std::size_t kMissedInARow = 3;

// A site's fate in each sum that has a total.
class Attendance {
 public:
  Attendance(const JobRecord& record, const std::string& site) {
    for (const Sum& sum : record.sums) {
      if (sum.stage != Stage::done) continue;
      titles_.push_back(sum.question.title);
      fates_.push_back(fate_of(sum, record.job.terms, site));
    }
  }

  std::size_t sums() const { return fates_.size(); }
  std::size_t counted() const {
    return static_cast<std::size_t>(std::ranges::count(fates_, "counted"));
  }

  // "late: round 2 to round 4; absent: test"
  std::string missed() const {
    std::vector<std::string> runs;
    for (std::size_t first = 0, end = 0; first < sums(); first = end) {
      while (end < sums() && fates_[end] == fates_[first]) ++end;
      if (fates_[first] == "counted") continue;
      runs.push_back(fates_[first] + ": " + titles_[first] +
                     (end - first > 1 ? " to " + titles_[end - 1] : ""));
    }
    return join(runs, "; ");
  }

  bool is_left_out() const {
    const auto last = std::find(fates_.rbegin(), fates_.rend(), "counted");
    return (sums() > 0 && 2 * counted() <= sums()) ||
           static_cast<std::size_t>(last - fates_.rbegin()) >= kMissedInARow;
  }

 private:
  std::vector<std::string> titles_, fates_;
};

// Infinite if the site is not among them.
double seconds_since(const std::map<std::string, double>& times, const std::string& site,
                     double now) {
  const auto found = times.find(site);
  return found == times.end() ? HUGE_VAL : now - found->second;
}

// A site asks for its turn every 20 seconds, except while it computes.
const char* state_of_site(const JobRecord& record, const std::string& site, bool declines,
                          double now) {
  constexpr double kBetweenTurns = 25, kGone = 3.5 * kPulseSeconds;
  const double asked = seconds_since(record.heard, site, now);
  const double pulse = seconds_since(record.pulses, site, now);
  if (record.outcome) return "ended";
  if (declines && pulse > kGone) return "declined";  // else it has started again
  if (std::min(asked, pulse) > kGone) {
    if (std::isfinite(pulse)) return "gone";
    return std::isfinite(asked) ? "silent" : "not seen";
  }
  const bool is_awaited =
      !record.sums.empty() && fate_of(record.sums.back(), record.job.terms, site) == "awaited";
  return is_awaited || declines || asked > kBetweenTurns ? "computing" : "waiting";
}

Json site_status(const JobRecord& record, const std::string& site, double now) {
  const Attendance attendance(record, site);
  std::string identity, declines;
  std::uint64_t bytes = 0;
  for (const Sum& sum : record.sums) {
    if (const auto keys = sum.of(Stage::keys).find(site); keys != sum.of(Stage::keys).end()) {
      identity = keys->second.at("identity");
      declines.clear();
    }
    if (const auto part = sum.of(Stage::parts).find(site); part != sum.of(Stage::parts).end()) {
      bytes += part->second.at("bytes").get<std::uint64_t>();
      declines.clear();
    }
    if (sum.declined.contains(site)) declines = sum.declined.at(site);
  }
  const double heard =
      std::min(seconds_since(record.heard, site, now), seconds_since(record.pulses, site, now));
  return {{"name", site},
          {"state", state_of_site(record, site, !declines.empty(), now)},
          {"counted", attendance.counted()},
          {"missed", attendance.missed()},
          {"declines", declines},
          {"bytes", bytes},
          {"heard", std::isfinite(heard) ? Json(std::floor(heard)) : Json()},
          {"fingerprint", identity.empty() ? "" : fingerprint_of(key_from_hex(identity))}};
}

}  // namespace

Json status_of(const Sum& sum, const Terms& terms, Notes notes) {
  Json json{{"id", sum.id},
            {"title", sum.question.title},
            {"stage", name_of(sum.stage)},
            {"reason", sum.reason},
            {"total", sum.total},
            {"seconds", sum.is_over() ? Json(sum.ended - sum.opened) : Json()},
            {"sites", Json::object()},
            {"declined", sum.declined}};
  for (const std::string& site : terms.sites) json["sites"][site] = fate_of(sum, terms, site);
  if (notes == Notes::hidden) return json;
  json["notes"] = Json::object();
  for (const auto& [site, part] : sum.of(Stage::parts)) json["notes"][site] = part.at("note");
  return json;
}

Json status_of(const JobRecord& record, double now, Notes notes) {
  const Terms& terms = record.job.terms;
  Json sites = Json::array(), sums = Json::array(), warnings = Json::array();
  for (const Sum& sum : record.sums) sums.push_back(status_of(sum, terms, notes));
  for (const std::string& site : terms.sites) {
    sites.push_back(site_status(record, site, now));
    const Attendance attendance(record, site);
    if (!attendance.is_left_out()) continue;
    const bool declines = sites.back()["declines"] != "";
    warnings.push_back("the quorum leaves out " + site + ": it counts in " +
                       format_count(attendance.counted()) + " of " +
                       count_of(attendance.sums(), "sum") + ", and no other site stands in for it" +
                       (declines ? "" : "; if it is slow, raise wait_s"));
  }
  const auto done = std::ranges::count(record.sums, Stage::done, &Sum::stage);
  return {{"job", record.number},
          {"name", record.job.name},
          {"state", record.outcome ? "finished" : "open"},
          {"secure", terms.secure},
          {"quorum", terms.quorum},
          {"done", done},
          {"sites", std::move(sites)},
          {"sums", std::move(sums)},
          {"warnings", std::move(warnings)}};
}

}  // namespace frag::sums
