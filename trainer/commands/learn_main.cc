// SPDX-License-Identifier: Apache-2.0
//
// fragtrain-learn: the subcommands of fragtrain that compute. fragtrain starts it, so users see
// only one program.
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <optional>

#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"
#include "libfrag/base/processors.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/connection_options.h"
#include "libfrag/cli/outline.h"
#include "libfrag/cli/program.h"
#include "libfrag/export/threads.h"
#include "trainer/api/checked_call.h"
#include "trainer/commands/commands.h"
#include "trainer/nn/compute.h"
#include "trainer/nn/data_parallel/group.h"
#include "trainer/nn/data_parallel/neighbours.h"

namespace frag::trainer {
namespace {

char** g_arguments = nullptr;

}  // namespace

std::string command_as_typed() {
  std::vector<std::string> words;
  for (char** word = g_arguments; *word != nullptr; ++word) words.push_back(shell_word(*word));
  return join(words, " ");
}

void start_afresh() {
  std::fflush(nullptr);
  ::execv((own_folder() / "fragtrain-learn").c_str(), g_arguments);
  throw_errno("start afresh", own_folder() / "fragtrain-learn");
}

std::string command_to_resume() {
  std::string line;
  for (char** word = g_arguments; *word != nullptr; ++word) {
    const std::string text = *word;
    if (text != "--force" && text != "--resume") line += shell_word(text) + " ";
  }
  return line + "--resume";
}

void use_compute(int threads, const std::string& device) {
  keep_freed_memory();
  static std::optional<ThreadLimit> rendering;
  rendering.emplace(0);
  set_compute_threads(threads);
  Group* group = Group::current();
  set_compute_device(device, group == nullptr ? 0 : local_rank(*group));
}

void set_action(cli::Command& command, std::function<void()> action) {
  command.action([action = std::move(action)] { with_errors_of_libfrag(action); });
}

void add_weights(cli::Command& command, std::string& weights) {
  command
      .argument("weights", weights,
                "The model: the folder of auto or of a run (its last epoch), or a weights file "
                "such as RUN/best.safetensors")
      .required();
}

void add_dataset(cli::Command& command, std::vector<std::string>& places) {
  command
      .argument("dataset", places,
                "Dataset folder, WebDataset tars (folder, files or brace pattern), or mirrors "
                "(http://HOST:PORT) in order of preference")
      .required();
  cli::add_connection_options(command);
}

cli::Option add_distributed(cli::Command& command, bool& distributed) {
  return command.flag(
      "--distributed", distributed,
      "Train together with the other processes that mpirun, srun or torchrun started; "
      "they give the weights of a single process, up to rounding");
}

std::unique_ptr<Group> join_group(bool distributed, const std::string& advice) {
  if (!distributed) return nullptr;
  auto group = std::make_unique<Group>(rank_place(environment), advice);
  share_processors(ranks_on_same_processors(*group));
  return group;
}

void add_compute(cli::Command& command, int& threads, std::string& device) {
  command.option("--threads", threads, "Threads to compute with; 0: one per core").range(0, 1024);
  add_device(command, device);
}

void add_device(cli::Command& command, std::string& device) {
  command
      .option("--device", device,
              "Device to compute on: cpu, cuda, cuda:1, or auto (a GPU if one is usable)")
      .value_name("DEVICE");
}

void add_sources(cli::Command& command, TaskSources& sources) {
  const cli::Option data =
      command
          .option("--data", sources.data,
                  "Your own dataset (folder or WebDataset tars) to train on instead of mirrors. "
                  "Its images stay on this machine. It sends only weight changes, network buffers "
                  "(such as batch norm statistics), numbers of fragments and steps, seconds, loss, "
                  "accuracy and the worker's name")
          .value_name("PLACE");
  command
      .option("--mirror", sources.mirrors,
              "Mirror (http://HOST:PORT) or folder with a copy of the dataset, tried before the "
              "job's mirrors; may be repeated")
      .value_name("URL")
      .one_value_each()
      .excludes(data);
  command
      .option("--module", sources.modules,
              "TorchScript file (.pt) that jobs may run on this machine; a job names it by its "
              "SHA-256; may be repeated")
      .value_name("FILE")
      .one_value_each();
}

}  // namespace frag::trainer

int main(int argc, char** argv) {
  frag::trainer::g_arguments = argv;
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // a pipe must show each line at once
  frag::cli::Command program(frag::cli::name_of_trainer(argc, argv),
                             "The subcommands of fragtrain that compute.",
                             "frag fit gels.frag --epochs 10 -o run");
  frag::trainer::add_auto(program);
  frag::trainer::add_fit(program);
  frag::trainer::add_sweep(program);
  frag::trainer::add_probe(program);
  frag::trainer::add_embed(program);
  frag::trainer::add_eval(program);
  frag::trainer::add_export(program);
  frag::trainer::add_predict(program);
  frag::trainer::add_serve(program);
  frag::trainer::add_sort(program);
  frag::trainer::add_paint(program);
  frag::trainer::add_report(program);
  frag::trainer::add_worker(program);
  frag::trainer::add_task(program);
  frag::trainer::add_boinc(program);
  frag::trainer::add_simulate(program);
  frag::trainer::add_submit(program);
  frag::trainer::add_up(program);
  frag::trainer::add_lead(program);
  frag::trainer::add_site(program);
  frag::trainer::add_models(program);
  frag::trainer::add_doctor(program);
  const int status = frag::cli::run_helper(program, argc, argv);
#ifndef FRAG_SANITIZED  // leaks are sought at a regular exit
  // LibTorch's destructors would take a fifth of a second to unregister its operators. So no object
  // with static storage may rely on its destructor.
  std::fflush(nullptr);
  std::quick_exit(status);
#endif
  return status;
}
