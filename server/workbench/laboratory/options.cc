// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/laboratory/options.h"

#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "server/workbench/project.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

fs::path existing_path(const std::string& path, const char* option) {
  if (path.empty()) return {};
  if (!fs::exists(path)) throw Error(Errc::not_found, option + (" " + path) + " does not exist");
  return fs::canonical(path);
}

}  // namespace

LaboratoryOptions::LaboratoryOptions(const Json& json)
    : state((fs::weakly_canonical(fs::absolute(json.at("state").get<fs::path>())) / "")
                .parent_path()),
      address(json.at("address")),
      device(json.at("device")),
      encoder(json.at("encoder")),
      port(json.at("port")),
      tls_port(json.at("tls_port")),
      is_behind_proxy(json.at("behind_proxy")),
      certificate(json.at("certificate").get<std::string>()),
      key(json.at("key").get<std::string>()),
      grid(existing_path(json.at("grid"), "--grid")),
      quota(json.at("quota")) {
  check_device(device);
  if (fs::exists(encoder)) encoder = fs::canonical(encoder);
  // These stay as they are named, because renewing a certificate often replaces a link.
  if (!existing_path(certificate, "--certificate").empty()) certificate = fs::absolute(certificate);
  if (!existing_path(key, "--key").empty()) key = fs::absolute(key);
  for (const Json& one : json.at("programs")) programs.push_back(existing_path(one, "--programs"));
  std::set<std::string> names;
  for (const Json& one : json.at("offers")) {
    const fs::path& folder = offers.emplace_back(existing_path(one, "--offer"));
    const auto refuse = [&](const std::string& problem) {
      throw Error(Errc::usage, "--offer " + folder.string() + " " + problem);
    };
    if (!fs::is_directory(folder)) refuse("is no folder");
    if (is_within(state, folder) || is_within(folder, state))
      refuse("overlaps --state, so people would see each other's projects; offer another folder");
    if (folder.filename().string().starts_with('.')) refuse("is hidden; rename it");
    if (!names.insert(folder.filename()).second)
      refuse("has the name of another offered folder; offer a folder above or below it");
  }
}

}  // namespace frag::workbench
