// SPDX-License-Identifier: Apache-2.0
//
// Counts what each owner keeps here, and holds it to the quota: copies of datasets, and the weights
// and results of jobs. Until a job ends, it counts with at least the room for which it was
// admitted, so that later requests cannot take that away.
#include <algorithm>

#include "libfrag/base/text.h"
#include "libfrag/rounds/job_room.h"
#include "server/aggregator/service.h"

namespace frag::aggregator {
namespace {

constexpr const char* kWayOutOfQuota =
    "remove old jobs with frag job remove, or ask the operator for a larger --quota";

}  // namespace

std::map<std::string, std::uint64_t> Service::bytes_of_owners() const {
  StateDirectory::Stored stored = directory_.stored();
  std::map<std::int64_t, std::uint64_t> weights_of_jobs = std::move(stored.in_queue);
  for (const auto& [version, bytes] : stored.of_versions) {
    if (const auto weights = coordinator_.weights(version)) weights_of_jobs[weights->job] += bytes;
  }
  std::map<std::string, std::uint64_t> used = hosted_.bytes_by_owner();
  for (const std::int64_t number : coordinator_.numbers().kept) {
    const rounds::JobRecord& job = coordinator_.job(number);
    const auto newest = coordinator_.weights(job.weights);
    const std::uint64_t admitted =
        job.state == rounds::JobState::finished
            ? 0
            : bytes_to_keep(job.spec, newest ? newest->bytes : job.first_bytes);
    used[job.owner] += std::max(weights_of_jobs[number] + stored.results_of_jobs[number], admitted);
  }
  return used;
}

std::uint64_t Service::bytes_of_owner(const std::string& owner) const {
  return bytes_of_owners()[owner];
}

// A quota of 0 forbids images and computed results, but has always allowed jobs on mirrors.
std::uint64_t Service::quota_of(const rounds::JobSpec& spec) const {
  return options_.quota == 0 && !spec.compute ? kUsualQuota : options_.quota;
}

void Service::require_quota(std::uint64_t quota, std::uint64_t used, std::uint64_t more) {
  if (used + more <= quota) return;
  throw http::HttpError(413, "this needs " + format_bytes(more) + ", but " + format_bytes(used) +
                                 " of your quota of " + format_bytes(quota) + " are in use; " +
                                 kWayOutOfQuota);
}

void Service::require_room(const rounds::JobSpec& spec, const rounds::Submitter& by,
                           std::uint64_t bytes) {
  const CopyName copy{by.name, spec.dataset};
  if (spec.hosted && !(by.invited && hosted_.is_complete(copy)))
    throw http::HttpError(409, "you have no complete copy of this dataset here; send it first");
  if (!by.invited && !spec.compute) return;
  try {
    require_quota(quota_of(spec), bytes_of_owner(by.name), bytes_to_keep(spec, bytes));
  } catch (const http::HttpError&) {
    if (spec.hosted && jobs_on(copy).empty()) hosted_.remove(copy);
    throw;
  }
}

void Service::require_room_for_weights(std::int64_t number, std::uint64_t bytes) {
  const rounds::JobRecord& job = coordinator_.job(number);
  if (!job.invited || job.state != rounds::JobState::awaiting_weights) return;
  try {
    require_quota(quota_of(job.spec), bytes_of_owner(job.owner),
                  bytes_to_keep(job.spec, bytes) - bytes_to_keep(job.spec, 0));
  } catch (const http::HttpError& error) {
    stop_now(number, error.what());
    forget_job(number);
    throw;
  }
}

std::string Service::beyond_quota(const rounds::JobRecord& job) const {
  if (!job.invited || job.spec.compute) return {};
  if (bytes_of_owner(job.owner) <= quota_of(job.spec)) return {};
  return "because the quota of " + format_bytes(quota_of(job.spec)) +
         " is used up; lower keep or keep_weights, " + kWayOutOfQuota;
}

}  // namespace frag::aggregator
