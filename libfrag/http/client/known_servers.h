// SPDX-License-Identifier: Apache-2.0
//
// The tokens and certificates that this process has for private servers, from the file
// $FRAG_MIRROR_TOKENS and from an invitation. Every request looks up its URL here, so a token goes
// only to its own server, whichever addresses a job names. Thread-safe.
#pragma once

#include <string>
#include <vector>

#include "libfrag/http/server_access.h"

namespace frag::http {

// Replaces the known servers with `invited` and those in the file $FRAG_MIRROR_TOKENS, which it
// reads again. Errors as read_mirror_tokens(); Errc::bad_input for an invalid address.
void know_servers(const std::vector<ServerAccess>& invited);

// Returns the credentials known for the URL's scheme, host, port and longest matching path; empty
// ones if none match. $FRAG_MIRROR_TOKENS wins over the invitation. Errors as know_servers().
ServerAccess known_server(const std::string& url);

// Whether requests to `url` may carry a token, a password or a key. `token` is the client's own
// bearer token, or empty. Errors as know_servers().
bool sends_credentials(const std::string& url, const std::string& token);

}  // namespace frag::http
