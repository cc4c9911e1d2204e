// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/trainer_commands.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/cli/outline.h"
#include "libfrag/cli/spec.h"

namespace frag::cli {
namespace {

struct TrainerCommand {
  std::string_view name;
  const char* summary;  // its line in the help
  bool is_for_programs = false;
};

constexpr TrainerCommand kTrainerCommands[] = {
    {"auto", "Learn classes, areas or objects from images, and test the model"},
    {"fit", "Train a model on this machine"},
    {"sweep", "Train a grid or random search of settings and rank the runs"},
    {"probe", "Fit the last layer of a pretrained network, for few images"},
    {"embed", "Compute and keep what a pretrained network sees in each fragment"},
    {"eval", "Test a model on labelled images, and compare it with a baseline"},
    {"export", "Export a model for Python, QuPath, Fiji and others"},
    {"predict", "Classify new images, map their areas or count their objects"},
    {"measure", "Measure the objects of numbered masks from another program"},
    {"serve", "Keep a model open, and answer the requests of a program on standard input", true},
    {"study", "Compare specimens and conditions, with plots and a report"},
    {"count", "Correct area fractions by a point count, with intervals"},
    {"sort", "Offer the images that are worth a label, and propose classes for the others"},
    {"paint", "Show at once which classes your strokes would give to an image"},
    {"report", "Write a run's report as a single HTML page"},
    {"models", "List the available models"},
    {"worker", "Take part in an aggregator's job until it ends"},
    {"task", "Run one leased task from files, without contacting the aggregator"},
    {"boinc", "Run one leased task as a work unit of BOINC, whose client starts this", true},
    {"simulate", "Simulate a job in virtual time to choose its settings"},
    {"submit", "Submit a job to an aggregator"},
    {"up", "Run a job on this machine, with its own servers and workers"},
    {"lead", "Make one classifier from the images of several sites, which keep them"},
    {"site", "Take part in a federated job with images that stay on this machine"},
    {"doctor", "Show what networks are computed on; frag doctor includes this"},
    {"status", "Show a job's rounds and workers, and fetch its newest weights"},
    {"job", "List, pause, resume, stop or remove jobs"},
};

}  // namespace

std::string name_of_trainer(int argc, char** argv) {
  return argc > 0 && std::string_view(argv[0]) == "frag" ? "frag" : "fragtrain";
}

Command& add_trainer_command(Command& program, const std::string& name, std::string example) {
  const auto* found = std::ranges::find(kTrainerCommands, name, &TrainerCommand::name);
  if (found == std::end(kTrainerCommands))
    throw Error(Errc::internal, name + " is missing from the table of fragtrain's commands");
  constexpr std::string_view kWritten = "fragtrain ";
  const std::string spoken = program.spec().name + " ";
  for (std::size_t at = 0; (at = example.find(kWritten, at)) != std::string::npos;
       at += spoken.size())
    example.replace(at, kWritten.size(), spoken);
  Command& command = program.command(name, found->summary, example);
  if (found->is_for_programs) command.for_programs();
  return command;
}

void pass_on_trainer_commands(
    Command& program, const std::vector<std::string>& kept,
    const std::function<std::string(std::string_view command)>& find_program) {
  for (const TrainerCommand& one : kTrainerCommands) {
    if (!std::ranges::contains(kept, one.name))
      add_trainer_command(program, std::string(one.name), "")
          .pass_on(std::bind_front(find_program, one.name));
  }
}

void outline_trainer_commands(Command& program, const Json& outline) {
  for (const TrainerCommand& one : kTrainerCommands) {
    const std::string name(one.name);
    if (const auto member = outline.find(name); member != outline.end())
      take_outline(add_trainer_command(program, name, member->at("example")), *member);
  }
}

void group_training_commands(Command& program) {
  program.group_commands("to label images; frag workbench has a page for both", {"sort", "paint"});
  program.group_commands("to train with your own settings",
                         {"fit", "probe", "embed", "sweep", "models"});
  program.group_commands("for distributed training in rounds",
                         {"up", "simulate", "submit", "worker", "status", "job", "task"});
  program.group_commands("for federated learning across sites", {"lead", "site"});
}

}  // namespace frag::cli
