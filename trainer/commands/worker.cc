// SPDX-License-Identifier: Apache-2.0
#include <memory>

#include "trainer/commands/aggregator_access.h"
#include "trainer/commands/commands.h"
#include "trainer/jobs/worker/helper.h"
#include "trainer/jobs/worker/lease_checks.h"
#include "trainer/jobs/worker/network_learner.h"
#include "trainer/jobs/worker/worker.h"
#include "trainer/network/compute.h"
#include "trainer/ranks/group.h"

namespace frag::trainer {
namespace {

struct WorkerArguments {
  AggregatorAccess aggregator;
  WorkerOptions worker;
  TaskSources sources;
  int threads = 0;
  std::string device = "auto";
  std::string keep;
  bool evaluate = false;
  bool distributed = false;
};

void run(WorkerArguments arguments) {
  arguments.aggregator.open();
  const std::unique_ptr<Group> group = join_group(arguments.distributed, command_as_typed());
  use_compute(arguments.threads, arguments.device);
  print_device();
  if (group && group->rank() > 0) return help_worker(*group);
  WorkerOptions& worker = arguments.worker;
  worker.aggregator = arguments.aggregator.url;
  worker.token = arguments.aggregator.token;
  worker.mirrors = arguments.sources.mirrors;
  worker.data = arguments.sources.data;
  worker.keep = arguments.keep;
  NetworkLearner learner(read_modules(arguments.sources.modules));
  if (arguments.evaluate) return run_evaluator(with_defaults(worker), learner);
  run_worker(with_defaults(worker), learner);
  if (group) dismiss_helpers(*group);
}

}  // namespace

void add_worker(cli::Command& program) {
  cli::Command& command = add_learning_command(
      program, "worker",
      "fragtrain worker --aggregator http://lab-server:8090 --mirror http://nearby:8080");
  const auto arguments = std::make_shared<WorkerArguments>();
  WorkerOptions& worker = arguments->worker;
  add_aggregator(command, arguments->aggregator, "the role worker (for --evaluate: evaluate)");
  add_sources(command, arguments->sources);
  const cli::Option name = command.option("--name", worker.name, "Name in the aggregator's lists")
                               .value_name("NAME")
                               .default_text("HOST-PID");
  // Needs a name, because later processes find the state by it.
  command
      .option("--keep", arguments->keep,
              "Folder for state kept between tasks; needs --name, and is ignored with --evaluate")
      .value_name("DIR")
      .needs(name)
      .default_text("with --name a folder in $XDG_STATE_HOME/fragtrain, otherwise memory");
  const cli::Option evaluate =
      command.flag("--evaluate", arguments->evaluate,
                   "Evaluate the job's weights on its holdout instead of training");
  add_distributed(command, arguments->distributed).excludes(evaluate);
  add_compute(command, arguments->threads, arguments->device);
  command
      .option("--throttle", worker.throttle,
              "Largest share of the time to spend on training; less keeps a desktop responsive")
      .range(0.01, 1.0)
      .excludes(evaluate);
  command.main_options({"--aggregator", "--token", "--data", "--name", "--threads", "--device"});
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace frag::trainer
