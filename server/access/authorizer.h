// SPDX-License-Identifier: Apache-2.0
//
// Authorizes requests by bearer token. Valid tokens are the join token that fragagg was started
// with and those in the token file.
//
// A worker shows its token once, when it joins, and gets a session, "TOKEN.NAME.TAG". TOKEN is the
// coordinator's token for this worker. NAME is the name of the token that the worker showed (empty:
// the join token). TAG is HMAC-SHA-256(key of the state directory, TOKEN ":" digest of the shown
// token). So no session is stored, revoking a token ends its sessions, and no session can be
// made from the digests in the token file. If no token is required, a session is just TOKEN.
//
// Thread-safe.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/http/message.h"
#include "server/access/token_file.h"

namespace frag {

// HttpError 401 for a session that is unknown or has ended.
http::HttpError no_session();

class Authorizer {
 public:
  // If `join_token` is empty, there is none. Sessions are valid with the `key` that made them.
  // Errors as read_tokens().
  Authorizer(const std::string& join_token, std::filesystem::path file, std::string key);

  // True if no token is required: every request is allowed.
  bool open();

  // HttpError 401 if the request has no valid token, 403 if its token has none of `roles`.
  void require(const http::Request& request, Roles roles);
  // True if require(request, kAnyRole) would not throw.
  bool may_read(const http::Request& request);

  // The name of the request's token. HttpError 401 if it has none, even if no token is required.
  std::string name_of(const http::Request& request);

  // True if a valid token has this name and one of `roles`.
  bool knows(const std::string& name, Roles roles);

  // The request's token; nullopt if it has no valid token or no token is required.
  std::optional<Token> shown(const http::Request& request);
  // The same, or else the token that the worker of the request's session has joined with.
  std::optional<Token> behind(const http::Request& request);
  // Digest of the request's token; empty if it has no valid token or no token is required.
  std::string shown_digest(const http::Request& request);
  // True if `digest` belongs to a valid token.
  bool holds(const std::string& digest);

  // The session of a worker that joins with this request. Call require() first.
  std::string session(const http::Request& request, const std::string& worker_token);
  // The coordinator's token from the request's session. HttpError 401 if the session is invalid or
  // its token was revoked, 403 if that token has none of `roles`.
  std::string worker_token(const http::Request& request, Roles roles = kAnyRole);

  // The client that the request counts for: its token or session if valid, otherwise its address.
  std::string client_of(const http::Request& request);

 private:
  // Identifies a state of the token file.
  struct Version {
    ino_t inode = 0;
    std::int64_t changed_ns = 0;
    off_t bytes = -1;  // -1: there is no file
    bool operator==(const Version&) const = default;
  };

  Version version() const;
  void refresh();
  void know(std::vector<Token> tokens);
  std::optional<Token> find(const std::string& token);
  std::optional<Token> named(const std::string& name);
  std::string tag_of(const std::string& worker_token, const Token& shown) const;

  const std::filesystem::path file_;
  const std::string key_;
  const std::optional<Token> join_;  // has no name

  std::mutex mutex_;  // guards all below
  Version read_;      // version of the file that the tokens below come from
  // The last reading error, already printed; empty if the file was read.
  std::string trouble_;
  bool open_ = true;
  std::vector<Token> tokens_;         // including the join token
  std::vector<std::string> digests_;  // of tokens_, in the same order
};

}  // namespace frag
