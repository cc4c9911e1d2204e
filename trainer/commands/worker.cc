// SPDX-License-Identifier: Apache-2.0
#include <unistd.h>

#include <array>
#include <memory>

#include "trainer/commands/commands.h"
#include "trainer/jobs/worker/helper.h"
#include "trainer/jobs/worker/task_memory.h"
#include "trainer/jobs/worker/worker.h"
#include "trainer/ranks/group.h"

namespace frag::trainer {
namespace {

struct WorkerArguments {
  WorkerOptions worker;
  TaskSources sources;
  int threads = 0;
  std::string device = "auto";
  std::string keep;
  bool evaluate = false;
  bool distributed = false;
};

// HOST-PID, which is unique among the workers of one machine.
std::string default_name() {
  std::array<char, 256> host{};
  if (::gethostname(host.data(), host.size() - 1) != 0) host[0] = '\0';
  return std::string(host[0] == '\0' ? "worker" : host.data()) + "-" + std::to_string(::getpid());
}

void run(WorkerArguments arguments) {
  use_compute(arguments.threads, arguments.device);
  const std::unique_ptr<Group> group = join_group(arguments.distributed, command_as_typed());
  if (group && group->rank() > 0) return help_worker(*group);
  WorkerOptions& worker = arguments.worker;
  worker.mirrors = arguments.sources.mirrors;
  worker.data = arguments.sources.data;
  worker.modules = arguments.sources.modules;
  worker.keep = arguments.keep;
  if (!worker.name.empty() && worker.keep.empty()) {
    worker.keep = usual_memory_folder(worker.aggregator, worker.name);
  }
  if (worker.name.empty()) worker.name = default_name();
  if (arguments.evaluate) return run_evaluator(worker);
  run_worker(worker);
  if (group) dismiss_helpers(*group);
}

}  // namespace

void add_worker(cli::Command& program) {
  cli::Command& command = add_learning_command(
      program, "worker",
      "fragtrain worker --aggregator http://lab-server:8090 --mirror http://nearby:8080");
  const auto arguments = std::make_shared<WorkerArguments>();
  WorkerOptions& worker = arguments->worker;
  add_aggregator(command, worker.aggregator);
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
  add_token(command, worker.token, "the role worker (for --evaluate: evaluate)");
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace frag::trainer
