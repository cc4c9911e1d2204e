// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/serving.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <map>
#include <optional>
#include <thread>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/own_folder.h"
#include "libfrag/base/stop.h"
#include "libfrag/http/invitation.h"
#include "libfrag/http/server/server.h"
#include "server/confinement.h"
#include "server/laboratory/front.h"
#include "server/laboratory/laboratory.h"
#include "server/laboratory/state/backup.h"
#include "server/laboratory/state/people.h"
#include "server/laboratory/state/project_process.h"
#include "server/listen.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

std::string url_of(const PublicAddress& address) {
  constexpr int kDefaultPort = 443;
  const std::string text = address.text();
  return "https://" + (address.port == kDefaultPort ? text.substr(0, text.rfind(':')) : text) + "/";
}

void require_safe_place(const LaboratoryOptions& options) {
  if (!can_confine()) {
    throw Error(Errc::refused,
                "this kernel lacks Landlock, which keeps projects apart; use Linux 5.19 or later "
                "with Landlock enabled, or let each person run frag workbench");
  }
  std::vector<fs::path> places = options.programs;
  if (fs::path(options.encoder).is_absolute()) places.emplace_back(options.encoder);
  for (const fs::path& place : places) {
    const fs::path real = fs::weakly_canonical(place);
    if (!is_within(options.state, real) && !is_within(options.records, real)) continue;
    throw Error(Errc::usage,
                "every project can read " + place.string() +
                    ", so --state and --records must not lie in it; choose another folder");
  }
  const fs::path& state = options.state;
  if (is_foreign_folder(state, kLaboratoryFile))
    throw Error(Errc::usage, state.string() + " has other files; give --state a new folder");
  if (::geteuid() == 0)
    tell_warning(
        "uploaded files would be opened as root, which is unsafe; run this server under an account "
        "of its own");
}

// Where projects can do less than the commands, or more than their confinement promises.
void tell_of_confinement(const LaboratoryOptions& options) {
  const bool has_nvidia = fs::exists("/dev/nvidiactl");
  if (options.asks_for_gpus) {
    tell_note(
        "for CUDA, --device lets projects write below /proc. A flaw in a decoder could then change "
        "settings of this user's other processes" +
        std::string(::geteuid() == 0 ? ", and take over this machine" : ""));
    if (has_nvidia && !fs::exists("/dev/nvidia-uvm"))
      tell_warning(
          "CUDA needs /dev/nvidia-uvm, which is missing; run nvidia-modprobe -u -c 0 "
          "before the server starts");
  } else if (has_nvidia && options.device != "cpu") {
    tell_warning(
        "projects cannot use this machine's NVIDIA GPU, because CUDA must write below /proc; allow "
        "that with --device auto, or give --device cpu");
  }
  if (struct statvfs disk{};
      ::statvfs(options.state.c_str(), &disk) == 0 && (disk.f_flag & ST_NOEXEC) != 0)
    tell_warning(
        "--state is mounted with noexec, so Bio-Formats cannot load its decoders for compressed "
        "files such as CZI; choose another disk");
}

void prepare_state(const LaboratoryOptions& options, const PublicAddress& address) {
  if (!fs::exists(options.state / kLaboratoryFile))
    write_json(options.state / kLaboratoryFile, {{"address", url_of(address)}});
  start_token_file(options.state / kPeopleFile);
  if (!fs::exists(options.state / "key")) write_file_atomic(options.state / "key", random_hex(32));
  if (options.grid.empty()) return void(fs::remove(options.invitation()));
  if (!http::read_invitation(options.grid).of_grid)
    throw Error(Errc::usage,
                "--grid needs an owner's invitation, from fragagg invite --role submit");
  write_file_atomic(options.invitation(), read_file(options.grid));
}

void prepare_records(LaboratoryOptions& options) {
  if (options.records.empty()) {
    std::error_code read_only;
    fs::create_directories(options.records = default_log_folder(options.state), read_only);
    if (read_only) options.records = options.state / "records";
  }
  make_folders(options.records);
  if (!is_within(options.records, options.state)) return;
  tell_warning(
      "the log lies in the state folder, so a restore would bring withdrawn patients back; give "
      "--records a folder elsewhere");
}

// The log follows a laboratory to other records, and a backup brings a copy of it.
void gather_log(const fs::path& state, ActionLog& log) {
  const fs::path before = records_of(state);
  if (read_json(state / kLaboratoryFile).contains("records") && !fs::exists(before / kLogFile) &&
      !fs::exists(log.folder() / kLogFile)) {
    tell_warning(
        "the log in " + before.string() +
        " is missing. If this is a restored state, repeat the withdrawals, revocations "
        "and removals of members since its backup, or end the server and bring the log back");
  }
  for (const fs::path& folder : {before, state}) {
    if (folder != log.folder()) log.take_over(ActionLog(folder));
  }
  if (log.folder() != state) fs::remove(state / kLogFile);
}

// What /healthz says is also told, when it begins and once a day.
class Reminders {
 public:
  void tell_of(const Vitals& vitals) {
    Json all = vitals.warnings();
    if (const std::string trouble = vitals.trouble(); !trouble.empty()) all["trouble"] = trouble;
    std::erase_if(due_, [&](const auto& one) { return !all.contains(one.first); });
    const auto now = std::chrono::steady_clock::now();
    for (const auto& [key, text] : all.items()) {
      if (due_.contains(key) && now < due_[key]) continue;
      tell_warning(text.get<std::string>());
      due_[key] = now + std::chrono::days(1);
    }
  }

 private:
  std::map<std::string, std::chrono::steady_clock::time_point> due_;
};

}  // namespace

void serve_laboratory(LaboratoryOptions options) {
  PublicAddress address = parse_public_address(options.address);
  if (options.is_behind_proxy && options.address == address.host) address.port = 443;
  if (options.tls_port != 0) address.tls_port = options.tls_port;
  if (!options.is_behind_proxy) find_nginx();
  anchor_variables();
  std::ranges::copy(places_of_programs(), std::back_inserter(options.programs));
  require_safe_place(options);
  const fs::path& state = options.state;
  make_folders(state);
  const auto lock = FileLock::try_lock(state, {.target = LockTarget::folder});
  if (!lock) throw Error(Errc::refused, "a laboratory already runs on " + state.string());
  prepare_state(options, address);
  tell_of_confinement(options);

  prepare_records(options);
  const auto of_records = FileLock::try_lock(options.records / "server.lock");
  if (!of_records) {
    throw Error(Errc::refused, "another laboratory runs with the records in " +
                                   options.records.string() + "; give this one other --records");
  }
  ActionLog log(options.records);
  gather_log(state, log);
  mend_links(state, log);
  mend_access(state, log);
  fs::remove(state / kBackupFile);
  write_json(state / kLaboratoryFile, {{"address", url_of(address)},
                                       {"state", state},
                                       {"records", options.records},
                                       {"offers", options.offers},
                                       {"quota", options.quota}});
  log.note(kByServer, "start", {{"version", FRAG_VERSION}});

  raise_file_limit();
  Laboratory laboratory(options, log);
  http::ServerOptions listen;
  listen.port = options.port;
  listen.threads = Laboratory::kThreads;
  const http::Server server(listen,
                            [&](http::Request& request) { return laboratory.handle(request); });
  write_json(state / kOperatorFile,
             {{"state", state}, {"url", server.url()}, {"token", laboratory.operator_token()}});
  std::optional<Front> front;
  if (options.is_behind_proxy) {
    std::cout << "Let your proxy pass " << url_of(address) << " on to " << server.url() << "\n";
  } else {
    laboratory.vitals().set_certificate(front.emplace(options, address, server.port()).facts());
  }
  Reminders reminders;
  reminders.tell_of(laboratory.vitals());
  std::cout << "The laboratory's workbench is at " << url_of(address) << "\nIts log is "
            << (options.records / kLogFile).string()
            << "\nMake a link for each person: frag laboratory invite NAME --state "
            << state.string() << std::endl;
  constexpr int kSecondsBetweenLooks = 30;
  for (int second = 1; !wait_for_stop(std::chrono::seconds(1)); ++second) {
    if (front) {
      front->retry_withdrawals();
      laboratory.vitals().set_certificate(front->facts());
    }
    if (second % kSecondsBetweenLooks == 0) reminders.tell_of(laboratory.vitals());
  }
  // All state is in files, so the server need not wait for a project that even a kill does not end.
  std::thread([] {
    std::this_thread::sleep_for(3 * kPatience);
    tell_warning(
        "a project's process is stuck on a network drive, and will exit when that drive responds");
    std::_Exit(0);
  }).detach();
  laboratory.end_projects();
}

}  // namespace frag::workbench
