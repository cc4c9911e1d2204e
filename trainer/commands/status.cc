// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>
#include <optional>

#include "libfrag/base/file.h"
#include "libfrag/cli/connection_options.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/commands/commands.h"
#include "trainer/jobs/link/aggregator_link.h"
#include "trainer/jobs/link/retry_policy.h"
#include "trainer/jobs/watching/job_table.h"
#include "trainer/jobs/watching/job_watch.h"
#include "trainer/sites/link/sites_link.h"
#include "trainer/sites/link/sites_table.h"

namespace frag::trainer {
namespace {

struct StatusArguments {
  std::string aggregator;
  std::string token;
  std::string weights;              // file to write; empty: none
  std::optional<std::int64_t> job;  // absent: the newest
  bool json = false;
  bool watch = false;
  std::string invitation;
};

// Other programs would not know that the moving averages are the result.
std::string for_use(std::string version) {
  rounds::WeightsFile file = rounds::parse_weights(std::move(version));
  if (!rounds::has_averages(file.layout)) return std::move(file.file);
  return rounds::write_weights(rounds::trained_network(rounds::read_weights(file)));
}

void show_sites(const StatusArguments& arguments) {
  const Json status = SitesLink(sums::read_invitation(arguments.invitation)).status();
  std::fputs((arguments.json ? json_text(status, 2) + "\n" : format_sites(status)).c_str(), stdout);
}

void run(const StatusArguments& arguments) {
  if (!arguments.invitation.empty()) return show_sites(arguments);
  if (arguments.aggregator.empty())
    throw cli::MissingError("--aggregator is required; for a job of sites, give --invitation");
  AggregatorLink link(arguments.aggregator, arguments.token);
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
  cli::Command& command = program.command(
      "status", "Show a job's rounds and workers, and fetch its newest weights",
      "fragtrain status --aggregator http://127.0.0.1:8090 --weights newest.safetensors\n"
      "  fragtrain status --aggregator http://127.0.0.1:8090 --watch\n"
      "  fragtrain status --invitation centre/lead.json");
  const auto arguments = std::make_shared<StatusArguments>();
  const cli::Option aggregator = command
                                     .option("--aggregator", arguments->aggregator,
                                             "Address of the aggregator (http://HOST:PORT)")
                                     .value_name("URL");
  cli::Option invitation = command
                               .option("--invitation", arguments->invitation,
                                       "Show the job of sites at this invitation's centre")
                               .value_name("FILE")
                               .excludes(aggregator);
  cli::add_connection_options(command);
  invitation.excludes(add_job(command, arguments->job));
  const cli::Option weights =
      command.option("--weights", arguments->weights, "Write the job's newest weights to this file")
          .value_name("FILE");
  command
      .flag("--watch", arguments->watch,
            "Follow the job until it ends; on a terminal the status is updated in place, otherwise "
            "each change adds a line")
      .excludes(weights)
      .excludes(invitation);
  invitation.excludes(weights);
  command.flag("--json", arguments->json, "Print JSON; with --watch, one line per change");
  add_token(command, arguments->token, "any role");
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag::trainer
