// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/tasks/assistant.h"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <optional>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/stop.h"
#include "server/workbench/tasks/lasting_child.h"

namespace frag::workbench {
namespace {

class SocketPair {
 public:
  SocketPair() {
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends_.data()) != 0)
      throw_errno("create", "a pair of sockets");
  }
  ~SocketPair() {
    ::close(ours());
    ::close(theirs());
  }
  SocketPair(const SocketPair&) = delete;
  SocketPair& operator=(const SocketPair&) = delete;

  int ours() const { return ends_[0]; }
  int theirs() const { return ends_[1]; }

 private:
  std::array<int, 2> ends_{};
};

}  // namespace

class Assistant::Conversation {
 public:
  Conversation(const std::vector<std::string>& command, const std::filesystem::path& folder,
               const std::filesystem::path& log)
      : process_([&] {
          return std::make_unique<ChildProcess>(command, folder, log, sockets_.theirs());
        }) {}

  std::optional<int> status() { return process_->status(); }

  void say(std::string line) const {
    line += '\n';
    if (::send(sockets_.ours(), line.data(), line.size(), MSG_NOSIGNAL) != std::ssize(line))
      throw_errno("write to", "fragtrain");
  }

  // Absent if no whole line has come within a fifth of a second.
  std::optional<std::string> listen() {
    constexpr int kMilliseconds = 200;
    std::array<char, 65'536> buffer{};
    for (std::size_t from = 0; heard_.find('\n', from) == std::string::npos;) {
      pollfd input{sockets_.ours(), POLLIN, 0};
      if (::poll(&input, 1, kMilliseconds) <= 0) return std::nullopt;
      const ssize_t count = ::read(sockets_.ours(), buffer.data(), buffer.size());
      if (count <= 0) return std::nullopt;
      from = heard_.size();
      heard_.append(buffer.data(), static_cast<std::size_t>(count));
    }
    return std::exchange(heard_, {});
  }

 private:
  const SocketPair sockets_;
  LastingChild process_;
  std::string heard_;
};

Assistant::Assistant(std::filesystem::path folder, std::string name)
    : folder_(std::move(folder)), name_(std::move(name)), said_(folder_ / (name_ + ".log")) {}

Assistant::~Assistant() = default;

Json Assistant::ask(const AssistantPlan& plan, const std::string& line) {
  if (line.contains('\n')) throw Error(Errc::bad_input, "a name has a line break; rename it");
  const std::lock_guard lock(mutex_);
  const std::filesystem::path log = folder_ / (name_ + ".log");
  std::string inputs = plan.inputs + Json(plan.command).dump();
  if (!conversation_ || inputs != inputs_) {
    conversation_.reset();
    plan.before_start();
    said_.clear();
    plan.before_question();
    conversation_ =
        std::make_unique<Conversation>(guarded(plan.command, name_ + ".lock"), folder_, log);
    inputs_ = std::move(inputs);
    is_ready_ = false;
  }
  is_ready_ = is_ready_ || conversation_->listen();
  std::optional<std::string> answer;
  if (is_ready_) {
    plan.before_question();
    conversation_->say(line);
    while (!(answer = conversation_->listen()) && !conversation_->status()) throw_if_stopped();
  }
  Json json{{"state", "starting"}};
  json.update(said_.describe());
  if (answer) {
    json = parse_json(*answer, "the answer of fragtrain");
    if (json.contains("error")) throw Error(Errc::bad_input, json["error"].get<std::string>());
    json["state"] = "ready";
    plan.after_answer(json);
  } else if (const std::optional<int> status = conversation_->status()) {
    json.update({{"state", "failed"}, {"problem", said_.why_it_failed(*status)}});
    conversation_.reset();
  }
  json["command"] = plan.command;
  return json;
}

void Assistant::stop() {
  const std::lock_guard lock(mutex_);
  conversation_.reset();
}

void Assistant::stop_if_starting() {
  const std::unique_lock lock(mutex_, std::try_to_lock);  // if it is busy, it is in use
  if (lock && !is_ready_) conversation_.reset();
}

}  // namespace frag::workbench
