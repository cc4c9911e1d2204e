// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <cstdio>
#include <memory>
#include <optional>

#include "trainer/commands/commands.h"
#include "trainer/jobs/link/aggregator_link.h"
#include "trainer/jobs/link/retry_policy.h"

namespace frag::trainer {
namespace {

struct ControlArguments {
  std::string aggregator;
  std::string token;
  std::optional<std::int64_t> job;  // absent: the newest
  std::string reason;
};

struct ControlVerb {
  const char* name;
  const char* help;
};

constexpr std::array kControlVerbs{
    ControlVerb{"pause", "Stop handing out tasks; results of running tasks still count"},
    ControlVerb{"resume", "Resume a job that was paused, by hand or by its own rules"},
    ControlVerb{"stop", "End a job for good; its newest weights are the result"},
};

void run(const ControlArguments& arguments, const std::string& verb) {
  AggregatorLink link(arguments.aggregator, arguments.token);
  const std::int64_t job = arguments.job ? *arguments.job : link.status().job;
  const std::string state =
      RetryPolicy(link.url()).persist([&] { return link.control(job, verb, arguments.reason); });
  std::printf("job %lld: %s\n", static_cast<long long>(job), state.c_str());
}

}  // namespace

void add_control(cli::Command& program) {
  cli::Command& control = program.command(
      "job", "Pause, resume or stop a job",
      "fragtrain job pause --aggregator http://127.0.0.1:8090 --reason \"power cut at noon\"");
  for (const auto& [name, help] : kControlVerbs) {
    cli::Command& command = control.command(
        name, help, std::string("fragtrain job ") + name + " --aggregator http://127.0.0.1:8090");
    const auto arguments = std::make_shared<ControlArguments>();
    add_aggregator(command, arguments->aggregator);
    add_job(command, arguments->job);
    command.option("--reason", arguments->reason, "Reason to show in the job's status")
        .value_name("TEXT");
    add_token(command, arguments->token, "the role submit");
    command.action([arguments, verb = std::string(name)] { run(*arguments, verb); });
  }
}

}  // namespace frag::trainer
