// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/state/options.h"

#include <unistd.h>

#include <algorithm>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/user_cache.h"
#include "server/laboratory/state/shares.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

fs::path existing_path(const std::string& path, const char* option) {
  if (path.empty()) return {};
  if (!fs::exists(path)) throw Error(Errc::not_found, option + (" " + path) + " does not exist");
  return fs::canonical(path);
}

// A network share may be missing after a reboot, but a folder that is new to it is a mistake.
fs::path offered_folder(const fs::path& state, const std::string& path) {
  const fs::path file = state / kLaboratoryFile,
                 named = (fs::absolute(path).lexically_normal() / "").parent_path();
  const Json before = fs::exists(file) ? read_json(file).value("offers", Json()) : Json();
  if (answering({named}).empty()) {
    if (std::ranges::contains(before, Json(named))) return named;
    throw Error(Errc::unavailable,
                "--offer " + path + " does not answer; mend its share, or start without it");
  }
  const fs::path folder = full_folder(path);
  std::error_code away;
  if (!fs::exists(folder, away) && std::ranges::contains(before, Json(folder))) return folder;
  if (!fs::is_directory(existing_path(path, "--offer")))
    throw Error(Errc::usage, "--offer " + folder.string() + " is no folder");
  return folder;
}

}  // namespace

fs::path full_folder(const fs::path& path) {
  std::error_code away;
  const fs::path full = fs::absolute(path), real = fs::weakly_canonical(full, away);
  return ((away ? full.lexically_normal() : real) / "").parent_path();
}

std::string secret_of(const fs::path& state, const std::string& purpose) {
  return sha256_hex(purpose + "\n" + read_file(state / "key"));
}

fs::path default_log_folder(const fs::path& state) {
  if (user_state_home().empty()) return full_folder(state) / "records";
  const std::string name = secret_of(state, "records of " + full_folder(state).string());
  return user_state_home() / "libfrag/laboratories" / name.substr(0, 16);
}

fs::path records_of(const fs::path& state) {
  const Json stored = read_json(state / kLaboratoryFile);
  return stored.contains("records")
             ? fs::path(json_get<std::string>(stored, "records", kLaboratoryFile))
             : default_log_folder(state);
}

LaboratoryOptions::LaboratoryOptions(const Json& json)
    : state(full_folder(json.at("state").get<fs::path>())),
      address(json.at("address")),
      device(json.at("device")),
      encoder(json.at("encoder")),
      port(json.at("port")),
      tls_port(json.at("tls_port")),
      is_behind_proxy(json.at("behind_proxy")),
      certificate(json.at("certificate").get<std::string>()),
      key(json.at("key").get<std::string>()),
      grid(existing_path(json.at("grid"), "--grid")),
      records(json.at("records") == "" ? "" : full_folder(json.at("records").get<fs::path>())),
      quota(json.at("quota")),
      min_free(json.at("min_free")),
      disk(json.at("disk")),
      task_minutes(json.at("task_minutes")),
      task_memory(json.at("task_memory")) {
  if (task_memory == 0)
    task_memory = static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES) * ::getpagesize() / 2);
  asks_for_gpus = !device.empty() && device != "cpu";
  if (device.empty()) device = "auto";
  check_device(device);
  if (fs::exists(encoder)) encoder = fs::canonical(encoder);
  // These stay as they are named, because renewing a certificate often replaces a link.
  if (!existing_path(certificate, "--certificate").empty()) certificate = fs::absolute(certificate);
  if (!existing_path(key, "--key").empty()) key = fs::absolute(key);
  for (const Json& one : json.at("programs")) programs.push_back(existing_path(one, "--programs"));
  std::set<std::string> names;
  for (const Json& one : json.at("offers")) {
    const fs::path& folder = offers.emplace_back(offered_folder(state, one));
    const auto refuse = [&](const std::string& problem) {
      throw Error(Errc::usage, "--offer " + folder.string() + " " + problem);
    };
    if (!records.empty() && is_within(records, folder)) refuse("has --records in it; move those");
    if (is_within(state, folder) || is_within(folder, state))
      refuse("overlaps --state, so people would see each other's projects; offer another folder");
    if (folder.filename().string().starts_with('.')) refuse("is hidden; rename it");
    if (!names.insert(folder.filename()).second)
      refuse("has the name of another offered folder; offer a folder above or below it");
  }
}

}  // namespace frag::workbench
