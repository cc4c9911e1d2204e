// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>
#include <optional>

#include "libfrag/base/file.h"
#include "libfrag/weights/adapters.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/commands/aggregator_access.h"
#include "trainer/commands/commands.h"
#include "trainer/commands/job_watch.h"
#include "trainer/distributed/client/aggregator_link.h"
#include "trainer/distributed/client/retry_policy.h"
#include "trainer/distributed/client/sites/sites_link.h"
#include "trainer/distributed/client/sites/sites_table.h"
#include "trainer/distributed/status/job_table.h"

namespace frag::trainer {
namespace {

struct StatusArguments {
  AggregatorAccess aggregator;
  std::string weights;              // file to write; empty: none
  std::optional<std::int64_t> job;  // absent: the one that started last
  bool json = false;
  bool watch = false;
};

// Other programs would not know that the moving averages are the result, or how to apply adapters.
std::string for_use(std::string version) {
  rounds::WeightsFile file = rounds::parse_weights(std::move(version));
  if (!rounds::has_averages(file.layout) && rounds::adapters_in(file.layout).empty())
    return std::move(file.file);
  return rounds::write_weights(rounds::trained_network(rounds::read_weights(file)));
}

void show_sites(const StatusArguments& arguments, const http::Invitation& invitation) {
  if (arguments.job || arguments.watch || !arguments.weights.empty())
    throw Error(Errc::usage,
                "this invitation is for a job of sites; leave out --job, --watch and --weights");
  const Json status = SitesLink(invitation).status();
  std::fputs((arguments.json ? json_text(status, 2) + "\n" : format_sites(status)).c_str(), stdout);
}

void run(StatusArguments arguments) {
  AggregatorAccess& access = arguments.aggregator;
  if (!access.invitation.empty()) {
    const http::Invitation invitation = http::read_invitation(access.invitation);
    if (!invitation.of_grid) return show_sites(arguments, invitation);
  }
  access.open();
  AggregatorLink link(access.url, access.token);
  if (arguments.watch) {
    return watch_job(link, arguments.job, arguments.json ? WatchStyle::json : style_of_output());
  }
  const rounds::JobStatus status = link.status(arguments.job);
  if (!arguments.weights.empty()) {
    if (status.weights < 0)
      throw Error(Errc::not_found, "job " + std::to_string(status.job) + " has no weights yet");
    const auto fetch = [&] { return link.weights(status.weights); };
    write_file_atomic(arguments.weights, for_use(RetryPolicy(link.url()).persist(fetch)));
  }
  if (arguments.json) {
    std::printf("%s\n", rounds::to_json(status).dump(2).c_str());
    return;
  }
  std::fputs(format_job(status).c_str(), stdout);
  if (!arguments.weights.empty()) {
    std::printf("\nweights version %lld: %s\n", static_cast<long long>(status.weights),
                arguments.weights.c_str());
  }
}

}  // namespace

void add_status(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "status",
      "fragtrain status --aggregator http://127.0.0.1:8090 --weights newest.safetensors\n"
      "  fragtrain status --aggregator http://127.0.0.1:8090 --watch\n"
      "  fragtrain status --invitation centre/lead.json");
  const auto arguments = std::make_shared<StatusArguments>();
  add_aggregator(command, arguments->aggregator, "any role");
  add_job(command, arguments->job);
  const cli::Option weights =
      command.option("--weights", arguments->weights, "Write the job's newest weights to this file")
          .value_name("FILE");
  command
      .flag("--watch", arguments->watch,
            "Follow the job until it ends; on a terminal the status is updated in place, otherwise "
            "each change adds a line")
      .excludes(weights);
  command.flag("--json", arguments->json, "Print JSON; with --watch, one line per change");
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag::trainer
