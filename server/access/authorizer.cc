// SPDX-License-Identifier: Apache-2.0
#include "server/access/authorizer.h"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/signature.h"
#include "libfrag/base/text.h"
#include "libfrag/http/bearer.h"

namespace frag {
namespace {

using http::HttpError;
using http::Request;

constexpr std::int64_t kNanoseconds = 1'000'000'000;

// Splits "TOKEN.NAME.TAG"; empty if `bearer` is not a session.
std::vector<std::string> session_parts(const std::string& bearer) {
  std::vector<std::string> parts = split_text(bearer, '.');
  if (parts.size() != 3) parts.clear();
  return parts;
}

void require_role(const Token& token, Roles roles) {
  if ((token.roles & roles) != 0) return;
  throw HttpError(403, "token " + token.name + " has the role " + roles_text(token.roles) +
                           "; this request needs the role " +
                           join(split_text(roles_text(roles), ','), " or "));
}

}  // namespace

HttpError no_session() {
  return {401,
          "this is not a valid worker session; join first (a session ends when its worker joins "
          "again or its token is revoked)"};
}

Authorizer::Authorizer(const std::string& join_token, std::filesystem::path file, std::string key)
    : file_(std::move(file)),
      key_(std::move(key)),
      join_(join_token.empty() ? std::nullopt
                               : std::optional<Token>({"", kAnyRole, sha256_hex(join_token), ""})) {
  read_ = version();
  const auto tokens = read_tokens(file_);
  know(tokens.value_or(std::vector<Token>()));
  open_ = !join_ && !tokens;
}

std::string Authorizer::tag_of(const std::string& worker_token, const Token& shown) const {
  return hmac_sha256_hex(key_, worker_token + ":" + shown.sha256);
}

void Authorizer::know(std::vector<Token> tokens) {
  tokens_ = std::move(tokens);
  if (join_) tokens_.push_back(*join_);
  digests_.clear();
  for (const Token& one : tokens_) digests_.push_back(one.sha256);
}

Authorizer::Version Authorizer::version() const {
  struct stat status {};
  if (::stat(file_.c_str(), &status) != 0) return {};
  return {status.st_ino, status.st_mtim.tv_sec * kNanoseconds + status.st_mtim.tv_nsec,
          status.st_size};
}

// If the file cannot be read, the previous tokens stay valid, and the next call tries again: the
// file may revoke a token. If the file was removed, its tokens end, but tokens are still required.
void Authorizer::refresh() {
  const Version now = version();
  if (now == read_) return;
  try {
    know(read_tokens(file_).value_or(std::vector<Token>()));
    open_ = false;
    read_ = now;
    trouble_.clear();
  } catch (const Error& error) {
    if (trouble_ != error.what())
      tell_status(error.what() + std::string("; the previous tokens stay valid"));
    trouble_ = error.what();
  }
}

bool Authorizer::open() {
  const std::lock_guard lock(mutex_);
  refresh();
  return open_;
}

std::optional<Token> Authorizer::find(const std::string& token) {
  const std::lock_guard lock(mutex_);
  refresh();
  const auto at = http::find_token(digests_, token);
  return at ? std::optional(tokens_[*at]) : std::nullopt;
}

std::optional<Token> Authorizer::named(const std::string& name) {
  const std::lock_guard lock(mutex_);
  refresh();
  const auto found = std::find_if(tokens_.begin(), tokens_.end(),
                                  [&](const Token& one) { return one.name == name; });
  return found == tokens_.end() ? std::nullopt : std::optional(*found);
}

void Authorizer::require(const Request& request, Roles roles) {
  if (open()) return;
  const std::string shown = request.bearer_token();
  const auto token = find(shown);
  if (!token)
    throw HttpError(401, shown.empty()
                             ? "this aggregator requires a token: send Authorization: Bearer TOKEN"
                             : "this token is not valid: it is wrong or was revoked");
  require_role(*token, roles);
}

bool Authorizer::may_read(const Request& request) {
  if (open()) return true;
  const auto token = find(request.bearer_token());
  return token && (token->roles & kAnyRole) != 0;
}

std::string Authorizer::name_of(const Request& request) {
  const auto token = find(request.bearer_token());
  if (!token || token->name.empty()) throw HttpError(401, "this needs the token of an invitation");
  return token->name;
}

bool Authorizer::knows(const std::string& name, Roles roles) {
  const auto token = named(name);
  return token && (token->roles & roles) != 0;
}

std::optional<Token> Authorizer::shown(const Request& request) {
  return open() ? std::nullopt : find(request.bearer_token());
}

std::optional<Token> Authorizer::behind(const Request& request) {
  if (open()) return std::nullopt;
  const std::string bearer = request.bearer_token();
  if (auto token = find(bearer)) return token;
  const std::vector<std::string> parts = session_parts(bearer);
  const auto joined = parts.empty() ? std::nullopt : named(parts[1]);
  return joined && http::equal_secrets(parts[2], tag_of(parts[0], *joined)) ? joined : std::nullopt;
}

std::string Authorizer::shown_digest(const Request& request) {
  const auto token = shown(request);
  return token ? token->sha256 : "";
}

bool Authorizer::holds(const std::string& digest) {
  const std::lock_guard lock(mutex_);
  refresh();
  return std::find(digests_.begin(), digests_.end(), digest) != digests_.end();
}

std::string Authorizer::session(const Request& request, const std::string& worker_token) {
  const auto shown = open() ? std::nullopt : find(request.bearer_token());
  return shown ? worker_token + "." + shown->name + "." + tag_of(worker_token, *shown)
               : worker_token;
}

std::string Authorizer::worker_token(const Request& request, Roles roles) {
  const std::string bearer = request.bearer_token();
  const std::vector<std::string> parts = session_parts(bearer);
  if (open()) return parts.empty() ? bearer : parts[0];
  const auto joined = parts.empty() ? std::nullopt : behind(request);
  if (!joined) throw no_session();
  require_role(*joined, roles);
  return parts[0];
}

std::string Authorizer::client_of(const Request& request) {
  return behind(request) ? sha256_hex(request.bearer_token()) : request.remote;
}

}  // namespace frag
