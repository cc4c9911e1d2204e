// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/own_mirror.h"

#include <pwd.h>
#include <unistd.h>

#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"

namespace frag::aggregator {
namespace {

constexpr char kPrefixOfMirror[] = "fragagg-mirror";
constexpr std::size_t kLongestComplaint = 300;

// If the aggregator and its mirror are killed together, images remain in the earlier folder.
void replace_recorded_folder(const std::filesystem::path& record,
                             const std::filesystem::path& folder) {
  const std::filesystem::path earlier = exists(record) ? read_file(record) : "";
  std::error_code gone;
  if (earlier.filename().string().starts_with(kPrefixOfMirror)) remove_tree(earlier, gone);
  write_file_atomic(record, folder.string());
}

// 0 until the line is complete.
int announced_port(const std::string& output) {
  constexpr std::string_view kBefore = "listening on http://127.0.0.1:";
  const std::size_t line = output.find(kBefore), end = output.find('\n', line);
  if (end == std::string::npos) return 0;
  const std::size_t first = line + kBefore.size();
  return static_cast<int>(parse_integer(output.substr(first, end - first)).value_or(0));
}

}  // namespace

OwnMirror::OwnMirror(const std::filesystem::path& state, std::string aggregator,
                     std::size_t cache_mib, int port)
    : program_(installed_program("fragd")),
      aggregator_(std::move(aggregator)),
      cache_mib_(cache_mib),
      log_(absolute(state) / "mirror" / "fragd.log"),
      port_(port) {
  start();
  while ((port_ = announced_port(fragd_->output())) == 0) {
    if (fragd_->status()) {
      throw Error(Errc::unavailable,
                  "fragd does not start: " + one_line(fragd_->output(), kLongestComplaint));
    }
    if (wait_for_stop(std::chrono::milliseconds(10))) throw_if_stopped();
  }
}

void OwnMirror::start() {
  started_ = std::chrono::steady_clock::now();
  fragd_.reset();
  folder_ = std::make_unique<TemporaryFolder>(kPrefixOfMirror);
  const std::string folder = absolute(folder_->path());
  make_folders(log_.parent_path());
  replace_recorded_folder(log_.parent_path() / "folder", folder);
  const passwd* user = ::geteuid() == 0 ? ::getpwnam("nobody") : nullptr;
  if (user != nullptr && ::chown(folder.c_str(), user->pw_uid, user->pw_gid) != 0)
    throw_errno("hand over", folder);

  std::vector<std::string> command{"env"};
  for (const char* name : {"FRAG_TOKEN", "FRAG_MIRROR_TOKENS", "FRAG_CERT", "FRAG_KEY",
                           "FRAG_LIMIT_RATE", "SSL_CERT_FILE"})
    command.insert(command.end(), {"-u", name});
  for (const char* name : {"HOME=", "TMPDIR=", "XDG_CACHE_HOME=", "XDG_STATE_HOME="})
    command.push_back(name + folder);
  command.insert(command.end(), {"no_proxy=*", program_, "--copies-of", aggregator_, "--port",
                                 std::to_string(port_), "--connections-per-address", "0", "--cache",
                                 std::to_string(cache_mib_)});
  fragd_ = std::make_unique<ChildProcess>(ending_with_this_thread(command), folder, log_);
}

std::string OwnMirror::revive() {
  constexpr std::chrono::seconds kLeastPause{5};
  if (std::chrono::steady_clock::now() < started_ + kLeastPause) return "";
  try {
    const std::optional<int> status = fragd_ ? fragd_->status() : std::nullopt;
    if (fragd_ && !status && exists(folder_->path())) return "";
    std::string line = "fragd is started again";
    if (status && exists(log_)) {
      line += "; it has ended with status " + std::to_string(*status) + ", after " +
              one_line(fragd_->output(), kLongestComplaint);
    }
    start();
    return line;
  } catch (const std::exception& error) {
    return std::string("cannot start fragd again, retrying: ") + error.what();
  }
}

}  // namespace frag::aggregator
