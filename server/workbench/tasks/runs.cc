// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/tasks/runs.h"

#include "libfrag/base/programs.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/message.h"

namespace frag::workbench {

std::size_t Runs::start(const std::vector<std::string>& command) {
  const std::lock_guard lock(mutex_);
  if (!runs_.empty() && !runs_.back().process->status())
    throw http::HttpError(409, "another step is still running; wait for it, or stop it");
  std::vector<std::string> words = command;
  words.front() = installed_program(words.front());
  words.insert(words.begin(),
               {"env", "-u", "FRAG_SPELLING"});  // these steps show a terminal's words
  const std::size_t number = runs_.size();
  runs_.push_back({command, std::make_unique<ChildProcess>(words, folder_,
                                                           logs_.path() / std::to_string(number))});
  return number;
}

Runs::Run& Runs::find(std::size_t number) {
  if (number >= runs_.size()) throw http::HttpError(404, "there is no such run");
  return runs_[number];
}

Json Runs::describe(std::size_t number) {
  const std::lock_guard lock(mutex_);
  Run& run = find(number);
  const std::optional<int> status = run.process->status();
  return {{"run", number},
          {"command", run.command},
          {"status", status ? Json(*status) : Json(nullptr)},
          {"output", printable(run.process->output())}};
}

void Runs::stop(std::size_t number) {
  const std::lock_guard lock(mutex_);
  find(number).process->stop();
}

}  // namespace frag::workbench
