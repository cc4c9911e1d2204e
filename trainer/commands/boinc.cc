// SPDX-License-Identifier: Apache-2.0
#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <memory>

#include "libfrag/base/file_lock.h"
#include "libfrag/base/stop.h"
#include "trainer/commands/commands.h"
#include "trainer/distributed/boinc/absent_library.h"
#include "trainer/distributed/boinc/client_link.h"
#include "trainer/distributed/boinc/slot.h"
#include "trainer/grid/local_training/file_task.h"

namespace frag::trainer {
namespace {

constexpr std::chrono::minutes kPause{5};  // before a client tries again

// The client sends this file to the project with the result.
void write_messages_to(const std::filesystem::path& path) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  if (file < 0) throw_errno("open", path.string());
  ::dup2(file, STDOUT_FILENO);
  ::dup2(file, STDERR_FILENO);
  ::close(file);
}

void do_work_unit(const boinc::Slot& slot, const TaskSources& sources) {
  boinc::ClientLink client(slot);
  // A program whose client was killed needs a moment to notice it.
  const FileLock lock = FileLock::wait(slot.folder() / "boinc_lockfile");
  throw_if_stopped();
  const FileTask task{
      .lease = slot.file("task.json"),
      .weights = slot.file("start.safetensors"),
      .output = slot.file("result.safetensors"),
      .checkpoint = slot.folder() / "checkpoint.safetensors",
      .sources = {.mirrors = sources.mirrors, .data = sources.data, .who = ""},
      .modules = sources.modules,
      .keep = "",
  };
  // A client that died before it saw the end of the task starts the program again.
  if (std::filesystem::exists(task.output)) {
    std::filesystem::remove(task.checkpoint);
    std::printf("result.safetensors exists; the task is already done\n");
    return;
  }
  const DoneTask done = do_file_task(task, [&](const TaskProgress& progress) {
    const auto all = static_cast<double>(progress.all);
    client.report(static_cast<double>(progress.steps) / all,
                  static_cast<double>(progress.saved) / all);
    client.wait_while_suspended();
  });
  std::printf("%s\n", format_task(done.result).c_str());
}

void run(const TaskSources& sources) {
  const boinc::Slot slot(".");
  if (!slot.project().empty()) {
    write_messages_to(slot.folder() / "stderr.txt");
    // Debian's client may write only below its own folder.
    ::setenv("XDG_CACHE_HOME", (slot.project() / "cache").c_str(), 1);
  }
  boinc::explain_calls_of_absent_libraries();
  use_compute(slot.threads());
  try {
    do_work_unit(slot, sources);
    slot.finish(0);
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) return;  // the client will start the program again
    if (error.code() != Errc::unavailable) {
      slot.finish(exit_status(error.code()));
      throw;
    }
    std::fprintf(stderr, "fragtrain: %s\n", error.what());
    slot.postpone(kPause, error.what());
  }
}

}  // namespace

void add_boinc(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "boinc",
      "fragtrain boinc\n"
      "\n"
      "Reads task.json and start.safetensors in the working directory and writes\n"
      "result.safetensors. fragboinc makes such work units; see fragboinc --help.");
  const auto sources = std::make_shared<TaskSources>();
  add_sources(command, *sources);
  set_action(command, [sources] { run(*sources); });
}

}  // namespace frag::trainer
