// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/vitals.h"

#include <algorithm>
#include <ctime>

#include "libfrag/http/server/metrics.h"
#include "server/health.h"
#include "server/laboratory/state/people.h"
#include "server/workbench/files/offered_folders.h"

namespace frag::workbench {

void Vitals::set_certificate(const CertificateFacts& facts) {
  const std::lock_guard lock(mutex_);
  certificate_ = facts;
}

std::string Vitals::trouble() const {
  for (const Projects::Shared& project : projects_.all()) {
    if (!problem_of_record(project->folder()).empty() && exists(project->folder()))
      return "the record of a project is broken; frag laboratory check says which";
  }
  return projects_.lack_of_room();
}

Json Vitals::warnings() const {
  Json warnings = Json::object();
  {
    const std::lock_guard lock(mutex_);
    const std::string problem = certificate_ ? certificate_->problem(std::time(nullptr)) : "";
    if (!problem.empty()) warnings["certificate"] = problem;
  }
  const std::vector<std::filesystem::path>& offers = services_.options.offers;
  const auto here = std::ranges::count_if(answering(offers, kGlance), std::not_fn(is_away));
  if (const auto away = std::ssize(offers) - here; away > 0) {
    warnings["folders"] = "offered folders are away, empty or silent (" + std::to_string(away) +
                          "); projects with their images wait for them";
  }
  if (queue_.has_grid_trouble())
    warnings["grid"] = "the grid does not answer, so it may keep images and weights";
  if (encoders_.lacks_one())
    warnings["encoder"] = "an encoder cannot be downloaded; the server's output says why";
  if (std::ranges::any_of(projects_.all(), &HostedProject::has_withdrawal_trouble))
    warnings["withdrawal"] =
        "a project cannot carry out a withdrawal; the server's output says why";
  return warnings;
}

http::Response Vitals::health() const {
  return health_answer(FRAG_VERSION, trouble(), warnings());
}

http::Response Vitals::metrics() const {
  http::MetricsText out;
  const auto add = [&out](const std::string& name, const char* help, const auto& value) {
    out.add("frag_laboratory_" + name, help, value);
  };
  using Samples = std::vector<http::MetricsText::Sample>;
  const LaboratoryOptions& options = services_.options;
  add("build_info", "Version of frag.", Samples{{{{"version", FRAG_VERSION}}, 1}});
  add("trouble", "1 while /healthz fails.", trouble().empty() ? 0 : 1);
  add("warnings", "Warnings of /healthz.", warnings().size());
  add("people", "People with a link.", people_of(options.state).size());
  add("projects", "Projects.", projects_.all().size());
  const Json tasks = queue_.describe("");
  const auto waiting =
      std::ranges::count_if(tasks, [](const Json& one) { return one["waiting"] == true; });
  add("tasks", "Tasks, by state.",
      Samples{{{{"state", "running"}}, std::ssize(tasks) - waiting},
              {{{"state", "waiting"}}, waiting}});
  add("withdrawals_total", "Withdrawals in the log.", services_.log.withdrawal_count());
  add("used_bytes", "Bytes of all projects.", projects_.used());
  add("free_bytes", "Free bytes on the disk of the state folder.",
      std::filesystem::space(options.state).available);
  const std::lock_guard lock(mutex_);
  if (certificate_)
    add("certificate_end_seconds", "When the certificate ends, since 1970.", certificate_->ends);
  return http::Response::text(out.text(), http::kMetricsType);
}

}  // namespace frag::workbench
