// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/laboratory/commands.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <optional>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/own_folder.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/http/invitation.h"
#include "libfrag/http/server/server.h"
#include "server/access/tls_front.h"
#include "server/confinement.h"
#include "server/listen.h"
#include "server/workbench/laboratory/laboratory.h"
#include "server/workbench/laboratory/project_process.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

std::string url_of(const PublicAddress& address) {
  constexpr int kUsualPort = 443;
  const std::string text = address.text();
  return "https://" + (address.port == kUsualPort ? text.substr(0, text.rfind(':')) : text) + "/";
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
    if (!is_within(options.state, fs::weakly_canonical(place))) continue;
    throw Error(Errc::usage, "every project can read " + place.string() +
                                 ", so --state must not lie in it; choose another folder");
  }
  const fs::path& state = options.state;
  if (is_foreign_folder(state, kLaboratoryFile))
    throw Error(Errc::usage, state.string() + " has other files; give --state a new folder");
  if (::geteuid() == 0)
    tell_warning("people's files are decoded as root; better run this as a user of its own");
}

void prepare_state(const LaboratoryOptions& options, const PublicAddress& address) {
  write_json(options.state / kLaboratoryFile, {{"address", url_of(address)}});
  start_token_file(options.state / kPeopleFile);
  if (!fs::exists(options.state / "key")) write_file_atomic(options.state / "key", random_hex(32));
  if (options.grid.empty()) return void(fs::remove(options.invitation()));
  if (!http::read_invitation(options.grid).of_grid)
    throw Error(Errc::usage,
                "--grid needs an owner's invitation, from fragagg invite --role submit");
  write_file_atomic(options.invitation(), read_file(options.grid));
}

// Returns the folder for nginx.
fs::path prepare_certificate(const LaboratoryOptions& options, const PublicAddress& address) {
  const bool is_given = !options.certificate.empty();
  fs::path folder = is_given ? options.state / "tls-given" : tls_folder_in(options.state);
  if (is_given ||
      (fs::exists(folder / "address") && read_file(folder / "address") != address.text()))
    remove_tree(folder);
  if (!is_given) {
    prepare_tls(folder, address);
    tell_note(
        "browsers warn of this certificate, because it signs itself; give your own with "
        "--certificate and --key");
    return folder;
  }
  make_folders(folder);
  fs::create_symlink(options.certificate, folder / "certificate.pem");
  fs::create_symlink(options.key, folder / "key.pem");
  return folder;
}

void serve_laboratory(LaboratoryOptions options) {
  PublicAddress address = parse_public_address(options.address);
  if (options.is_behind_proxy && options.address == address.host) address.port = 443;
  if (options.tls_port != 0) address.tls_port = options.tls_port;
  if (!options.is_behind_proxy) find_nginx();
  std::ranges::copy(places_of_programs(), std::back_inserter(options.programs));
  require_safe_place(options);
  make_folders(options.state);
  const auto lock = FileLock::try_lock(options.state, {.target = LockTarget::folder});
  if (!lock) throw Error(Errc::refused, "a laboratory already runs on " + options.state.string());
  prepare_state(options, address);

  raise_file_limit();
  Laboratory laboratory(options);
  http::ServerOptions listen;
  listen.port = options.port;
  listen.threads = 128;
  const http::Server server(listen,
                            [&](http::Request& request) { return laboratory.handle(request); });
  std::optional<TlsFront> front;
  if (options.is_behind_proxy) {
    std::cout << "Let your proxy pass " << url_of(address) << " on to " << server.url() << "\n";
  } else {
    front.emplace(prepare_certificate(options, address), address,
                  InnerPorts{.server = server.port(), .is_for_people = true});
  }
  std::cout << "The laboratory's workbench is at " << url_of(address)
            << "\nMake a link for each person: frag laboratory invite NAME --state "
            << options.state.string() << std::endl;
  while (!wait_for_stop(std::chrono::seconds(1))) {
    if (front) front->require_running();
  }
}

void invite_person(const fs::path& state, const std::string& name, bool renews) {
  const std::vector<Token> known = read_tokens(state / kPeopleFile).value_or(std::vector<Token>());
  if (!renews && std::ranges::count(known, name, &Token::name) > 0)
    throw Error(Errc::refused, name + " has a link; --renew makes a new one, and ends the old one");
  const auto address =
      json_get<std::string>(read_json(state / kLaboratoryFile), "address", kLaboratoryFile);
  const std::string token = renew_token(state / kPeopleFile, name, kMember);
  tell_status("send this link to " + name + " as you would a password; it cannot be printed again");
  std::cout << address << "#" << token << "\n";
}

void revoke_person(const fs::path& state, const std::string& name) {
  const std::vector<Token> known = read_tokens(state / kPeopleFile).value_or(std::vector<Token>());
  if (std::ranges::count(known, name, &Token::name) == 0)
    throw Error(Errc::not_found, name + " has no link; frag laboratory list shows all links");
  revoke_token(state / kPeopleFile, name);
  std::cout << "The link of " << name
            << " no longer works. Their projects stay, and a new link of that name opens them.\n";
}

void list_laboratory(const fs::path& state, bool as_json) {
  Json all{{"people", Json::array()}, {"projects", Json::array()}};
  trainer::TextTable people({"person", "link made"}), projects({"project", "name", "members"});
  for (const Token& token : read_tokens(state / kPeopleFile).value_or(std::vector<Token>())) {
    all["people"].push_back({{"name", token.name}, {"added", token.added}});
    people.add({token.name, token.added});
  }
  std::error_code absent;
  for (const fs::directory_entry& entry : fs::directory_iterator(state / "projects", absent)) {
    if (!fs::exists(entry.path() / kProjectRecord)) continue;
    Json& record = all["projects"].emplace_back(read_json(entry.path() / kProjectRecord));
    record["project"] = entry.path().filename();
    projects.add({record["project"].get<std::string>(), record["name"].get<std::string>(),
                  join(record["members"].get<std::vector<std::string>>(), ", ")});
  }
  std::cout << (as_json ? json_text(all, 2) + "\n" : people.text() + "\n" + projects.text());
}

}  // namespace

void run_laboratory(const Json& asked) {
  ::umask(0077);  // images and tokens are not for other users
  if (asked.at("do") == "serve") return serve_laboratory(LaboratoryOptions(asked));
  const auto state = asked.at("state").get<fs::path>();
  if (!fs::exists(state / kLaboratoryFile)) {
    throw Error(Errc::not_found, state.string() +
                                     " is no laboratory yet; first start frag laboratory --state " +
                                     state.string() + " --address HOST:PORT");
  }
  if (asked.at("do") == "list") return list_laboratory(state, asked.at("json"));
  asked.at("do") == "invite" ? invite_person(state, asked.at("name"), asked.at("renew"))
                             : revoke_person(state, asked.at("name"));
}

}  // namespace frag::workbench
