// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/sites/centre.h"

#include <algorithm>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/http/invitation.h"
#include "libfrag/secure_aggregation/messages.h"
#include "server/access/token_file.h"
#include "server/aggregator/state_directory.h"

namespace frag::aggregator {
namespace {

namespace fs = std::filesystem;

// Returns what became of it.
std::string invite(const fs::path& state, const fs::path& file, http::Invitation invitation,
                   Role role) {
  const std::vector<Token> tokens =
      read_tokens(token_file_in(state)).value_or(std::vector<Token>());
  const auto token = std::ranges::find(tokens, invitation.name, &Token::name);
  if (token != tokens.end()) {
    if ((token->roles & role) == 0) {
      throw Error(Errc::usage, "the token " + invitation.name +
                                   " has other roles; revoke it, or choose another name");
    }
    return fs::exists(file) ? file.string()
                            : "invited before; for a new file, revoke its token first";
  }
  if (fs::exists(file)) return "revoked; to invite it again, remove " + file.string();
  make_folders(file.parent_path());
  invitation.token = add_token(token_file_in(state), invitation.name, role);
  write_file_atomic(file, json_text(to_json(invitation), 2) + "\n");
  return file.string();
}

}  // namespace

std::vector<std::string> prepare_centre(const fs::path& state, const PublicAddress& address,
                                        const std::vector<std::string>& sites) {
  for (const std::string& site : sites) {
    if (http::is_plain_name(site) && site != sums::kLead) continue;
    throw Error(Errc::usage, in_quotes(site) +
                                 " cannot name a site; use 1 to 64 letters, digits, - and _, but "
                                 "not \"lead\"");
  }
  const std::string certificate = prepare_tls(tls_folder_in(state), address);
  std::vector<std::string> lines;
  const auto add = [&](const std::string& name, const fs::path& file, const PublicAddress& to,
                       Role role) {
    lines.push_back(name + ": " +
                    invite(state, file, {name, "https://" + to.text(), certificate, ""}, role));
  };
  for (const std::string& site : sites)
    add(site, state / "invitations" / (site + ".json"), address, kSite);
  add(sums::kLead, state / "lead.json", {"127.0.0.1", address.tls_port}, kSubmit);
  return lines;
}

void update_lead_address(const fs::path& state, const PublicAddress& address) {
  const fs::path file = state / "lead.json";
  if (!fs::exists(file)) return;
  http::Invitation lead = http::read_invitation(file);
  const std::string here = "https://127.0.0.1:", now = here + std::to_string(address.tls_port);
  if (lead.address == now || !lead.address.starts_with(here)) return;
  lead.address = now;
  write_file_atomic(file, json_text(to_json(lead), 2) + "\n");
}

}  // namespace frag::aggregator
