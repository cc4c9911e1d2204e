// SPDX-License-Identifier: Apache-2.0
//
// Parses what the requests of several endpoints share. Errors are HttpError and Errc::bad_input.
#pragma once

#include <cstdint>

#include "libfrag/http/message.h"
#include "libfrag/rounds/messages.h"

namespace frag::aggregator {

// The default limit in bytes for a JSON body, which is read into memory.
inline constexpr std::uint64_t kJsonLimit = 4096;

Json read_json(const http::Request& request, std::uint64_t limit = kJsonLimit);
// Parses the request's JSON body, of at most kJsonLimit bytes; returns {} if there is no body.
Json read_optional_json(const http::Request& request);

// Returns the route's parameter `name` as an integer. HttpError 404 if it is none, or negative.
std::int64_t number_in_path(const http::Request& request, const char* name);

// Returns "system" and "device" of `body`, with the User-Agent's release appended to the system.
rounds::Machine machine_in(const http::Request& request, const Json& body);

// Returns a response that says, in JSON and in Upload-Offset, how much of an upload has arrived.
http::Response with_offset(int status, std::uint64_t offset);

// Throws HttpError 409 if the User-Agent is libfrag with another protocol; other clients pass.
// `address` is the aggregator's TLS address for the advice to upgrade, and may be empty.
void require_protocol_of(const http::Request& request, const std::string& address);

}  // namespace frag::aggregator
