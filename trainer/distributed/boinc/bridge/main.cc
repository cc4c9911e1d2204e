// SPDX-License-Identifier: Apache-2.0
//
// fragboinc: carries an aggregator's tasks to the hosts of a BOINC project.
#include <chrono>
#include <cstdio>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/connection_options.h"
#include "libfrag/cli/program.h"
#include "trainer/distributed/boinc/bridge/app_version.h"
#include "trainer/distributed/boinc/bridge/boinc_project.h"
#include "trainer/distributed/boinc/bridge/bridge.h"
#include "trainer/distributed/boinc/bridge/pack.h"
#include "trainer/distributed/boinc/bridge/prepare.h"

namespace frag::bridge {
namespace {

constexpr std::chrono::seconds kPause{1};
constexpr std::int64_t kDay = 24 * 3600;

struct Arguments {
  std::string project;
  ApplicationOptions application;
  BridgeOptions bridge;
  std::int64_t deadline = kDay;  // seconds
  std::string file;
  std::vector<std::string> words;
  bool json = false;
};
using Shared = std::shared_ptr<Arguments>;

void add_project(cli::Command& command, const Shared& arguments) {
  command.option("--project", arguments->project, "Folder of the BOINC project")
      .value_name("DIR")
      .required();
}

void run(const Arguments& arguments) {
  const Folder folder = open_folder(arguments.project);
  const auto lock = FileLock::try_lock(folder.lock());
  if (!lock) throw Error(Errc::refused, "another fragboinc already runs for " + arguments.project);
  std::fputs(note_on_credit(folder.project).c_str(), stderr);
  BoincProject project(folder, arguments.deadline);
  Bridge bridge(project, folder, arguments.bridge);
  std::string trouble;
  bool busy = false;
  do {
    try {
      busy = bridge.pass();
      if (!trouble.empty()) std::printf("it works again\n");
      trouble.clear();
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) return;
      if (error.code() != Errc::unavailable && error.code() != Errc::io) throw;
      if (trouble != error.what()) std::printf("retrying every second: %s\n", error.what());
      trouble = error.what();
      busy = false;
    }
  } while (!wait_for_stop(busy ? std::chrono::seconds(0) : kPause));
}

void print_status(const Arguments& arguments) {
  const State state = read_state(open_folder(arguments.project).state());
  const auto state_of = [](const Unit& unit) {
    return unit.over ? "over" : unit.created ? "open" : "being made";
  };
  if (arguments.json) {
    Json units = Json::array();
    for (const Unit& unit : state.units) {
      units.push_back({{"unit", unit.name},
                       {"task", unit.task},
                       {"job", unit.job},
                       {"round", unit.round},
                       {"state", state_of(unit)}});
    }
    std::printf("%s\n", Json{{"units", units}}.dump(1).c_str());
    return;
  }
  if (state.units.empty()) std::printf("no work units are open\n");
  if (state.units.empty()) return;
  trainer::TextTable table({"unit", "task", "job", "round", "state"});
  for (const Unit& unit : state.units) {
    table.add({unit.name, unit.task, std::to_string(unit.job), std::to_string(unit.round),
               state_of(unit)});
  }
  std::printf("%s", table.text().c_str());
}

void add_prepare(cli::Command& program, const Shared& arguments) {
  cli::Command& command =
      program.command("prepare", "Add templates, scripts and the application to a BOINC project",
                      "fragboinc prepare --project ~/projects/frag");
  add_project(command, arguments);
  command
      .option("--application", arguments->application.packed,
              "Folder from `fragboinc pack`; may be repeated (default: pack this machine's "
              "fragtrain)")
      .value_name("DIR")
      .one_value_each();
  command.flag("--installed", arguments->application.installed,
               "Pack nothing; hosts without a packed application run their own fragtrain");
  command.action([arguments] {
    std::printf("%s", prepare_project(arguments->project, arguments->application).c_str());
    std::fputs(note_on_credit(arguments->project).c_str(), stderr);
  });
}

void add_pack(cli::Command& program, const Shared& arguments) {
  cli::Command& command = program.command(
      "pack", "Make an application of this machine's fragtrain, for a project on another machine",
      "fragboinc pack -o application");
  command.option("-o,--output", arguments->file, "New folder for the application")
      .value_name("DIR")
      .required();
  command.action([arguments] {
    if (std::filesystem::exists(arguments->file))
      throw Error(Errc::usage, arguments->file + " exists; remove it or name another folder");
    const std::filesystem::path version = pack_application(arguments->file);
    std::printf("%s: %s\n", version.c_str(), format_bytes(bytes_of_app_version(version)).c_str());
  });
}

void add_run(cli::Command& program, const Shared& arguments) {
  BridgeOptions& bridge = arguments->bridge;
  cli::Command& command =
      program.command("run", "Make work units of tasks, and results of finished units",
                      "fragboinc run --project ~/projects/frag --aggregator http://127.0.0.1:8090 "
                      "--mirror http://lab-server:8080");
  add_project(command, arguments);
  command.option("--aggregator", bridge.aggregator, "Address of fragagg")
      .value_name("URL")
      .required();
  command
      .option("--mirror", bridge.mirrors,
              "Mirror of the dataset that the hosts can reach, instead of the job's; may be "
              "repeated")
      .value_name("URL")
      .one_value_each();
  command.option("--most", bridge.most, "Most tasks to take at once; 0: all of a round")
      .range(0, 100000);
  command
      .option("--deadline", arguments->deadline,
              "Seconds until a host that does not report loses its unit to another one")
      .range(60, 365 * kDay);
  command.option("--token", bridge.token, "Token of the aggregator with the role worker")
      .value_name("TOKEN")
      .environment("FRAG_TOKEN");
  cli::add_connection_options(command);
  command.action([arguments] { run(*arguments); });
}

void add_status(cli::Command& program, const Shared& arguments) {
  cli::Command& command = program.command("status", "List the open work units",
                                          "fragboinc status --project ~/projects/frag");
  add_project(command, arguments);
  command.flag("--json", arguments->json, "Print JSON");
  command.action([arguments] { print_status(*arguments); });
}

void add_check(cli::Command& program, const Shared& arguments) {
  cli::Command& command =
      program.command("check", "Check an uploaded result; the project's validator calls this",
                      "fragboinc check --project ~/projects/frag upload/3f/frag_1_0_r1_0");
  add_project(command, arguments);
  command.argument("file", arguments->file, "The uploaded file").required();
  command.action(
      [arguments] { check_result_file(open_folder(arguments->project), arguments->file); });
}

// The assimilator forgets a unit once its script has ended, so a full disk must not end it.
void insist(const std::function<void()>& collect) {
  while (true) {
    try {
      return collect();
    } catch (const Error& error) {
      if (error.code() != Errc::io) throw;
      std::fprintf(stderr, "fragboinc: trying again in 10 s: %s\n", error.what());
    }
    if (wait_for_stop(std::chrono::seconds(10))) throw_if_stopped();
  }
}

// The assimilator passes `WU_ID FILE`, or `--error REASON WU_NAME WU_ID BATCH`.
void add_collect(cli::Command& program, const Shared& arguments) {
  cli::Command& command = program.command(
      "collect", "Take over a finished work unit; the project's assimilator calls this",
      "fragboinc collect --project ~/projects/frag 17 upload/3f/frag_1_0_r1_0");
  add_project(command, arguments);
  std::string& reason = arguments->file;
  const cli::Option error =
      command.option("--error", reason, "Why the unit failed").value_name("N");
  command.argument("words", arguments->words, "WU_ID FILE; with --error: WU_NAME WU_ID BATCH")
      .required();
  command.action([arguments, error] {
    const Folder folder = open_folder(arguments->project);
    const std::vector<std::string>& words = arguments->words;
    if (error.given()) return insist([&] { collect_failure(folder, words.front()); });
    if (words.size() != 2) throw Error(Errc::usage, "expected WU_ID FILE");
    insist([&] { collect_result(folder, words.back()); });
  });
}

int run(int argc, char** argv) {
  cli::Command program("fragboinc",
                       "Let the volunteers of a BOINC project do the tasks of an aggregator.",
                       "fragboinc prepare --project ~/projects/frag\n"
                       "  fragboinc run --project ~/projects/frag --aggregator "
                       "http://127.0.0.1:8090 --mirror http://lab-server:8080");
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  const auto arguments = std::make_shared<Arguments>();
  add_prepare(program, arguments);
  add_pack(program, arguments);
  add_run(program, arguments);
  add_status(program, arguments);
  add_check(program, arguments);
  add_collect(program, arguments);
  return cli::run_program(program, argc, argv);
}

}  // namespace
}  // namespace frag::bridge

int main(int argc, char** argv) {
  return frag::bridge::run(argc, argv);
}
