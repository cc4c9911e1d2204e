// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/hosting/grid_jobs.h"

#include <map>

#include "libfrag/base/stop.h"
#include "libfrag/http/client/client.h"
#include "libfrag/http/client/url.h"

namespace frag::workbench {
namespace {

class OwnerLink {
 public:
  explicit OwnerLink(const http::Invitation& invited)
      : invited_(invited),
        client_({.bearer_token = invited.token,
                 .cancelled = stop_requested,
                 .authority = invited.certificate}) {}

  // The names of this owner's jobs, by their numbers.
  std::map<std::int64_t, std::string> jobs() {
    const std::string& what = invited_.address;
    std::map<std::int64_t, std::string> names;
    const Json list = client_.get(what + "/v1/jobs").expect_ok(what).json(what);
    for (const Json& job : json_get<Json>(list, "jobs", what)) {
      if (json_get_or<std::string>(job, "owner", "", what) == invited_.name)
        names[json_get<std::int64_t>(job, "job", what)] = json_get<std::string>(job, "name", what);
    }
    return names;
  }

  // Stopping fails for a job that has ended, and removing says if it has not.
  void remove_job(std::int64_t job) {
    const std::string url = invited_.address + "/v1/jobs/" + std::to_string(job);
    client_.post_json(url + "/stop", {{"reason", "its project no longer trains"}});
    if (const http::Answer answer = client_.remove(url); answer.status != 404)
      answer.expect_ok(invited_.address);
  }

  // Returns the jobs that have read it.
  std::vector<std::int64_t> remove_copy(const std::string& id) {
    const std::string& what = invited_.address;
    const http::Answer answer = client_.remove(what + "/v1/data/" + http::percent_encode(id));
    return json_get<std::vector<std::int64_t>>(answer.expect_ok(what).json(what), "jobs", what);
  }

 private:
  const http::Invitation& invited_;
  http::Client client_;
};

}  // namespace

GridJobs::GridJobs(const LaboratoryOptions& options)
    : label_("laboratory " + secret_of(options.state, "jobs").substr(0, 8) + " "),
      invited_(options.grid.empty() ? http::Invitation()
                                    : http::read_invitation(options.invitation())) {}

std::string GridJobs::label_of(const std::string& project) const {
  return label_ + project + ": ";
}

std::set<std::string> GridJobs::projects() const {
  std::set<std::string> ids;
  if (address().empty()) return ids;
  for (const auto& [job, name] : OwnerLink(invited_).jobs()) {
    if (name.starts_with(label_))
      ids.insert(name.substr(label_.size(), name.find(':') - label_.size()));
  }
  return ids;
}

std::vector<std::string> GridJobs::clear(const std::string& project, const Json& copies) const {
  std::set<std::string> others;
  for (const Json& copy : copies) others.insert(copy.at("address").get<std::string>());
  others.erase(address());
  if (address().empty()) return {others.begin(), others.end()};

  OwnerLink link(invited_);
  const auto jobs = link.jobs();
  for (const auto& [job, name] : jobs) {
    if (name.starts_with(label_of(project))) link.remove_job(job);
  }
  for (const Json& copy : copies) {
    if (copy.at("address") != address()) continue;
    for (const std::int64_t job : link.remove_copy(copy.at("id"))) {
      // Those of 0.5.0 have no label.
      if (jobs.contains(job) && !jobs.at(job).starts_with(label_)) link.remove_job(job);
    }
  }
  return {others.begin(), others.end()};
}

}  // namespace frag::workbench
