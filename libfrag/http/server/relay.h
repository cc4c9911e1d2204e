// SPDX-License-Identifier: Apache-2.0
//
// Passes a request on to another of our servers on this machine, with CivetWeb's client. Both
// bodies are streamed. Thread-safe.
#pragma once

#include <string>

#include "libfrag/http/message.h"

namespace frag::http {

// Forwards `request` to 127.0.0.1:`port` with `headers` instead of its own, and returns the
// streamed answer. HttpError 411 for a body without a length, and 503 if no server answers.
Response relay(const Request& request, int port, const HeaderLines& headers);

// Returns the whole body of `response`, reading its stream to the end if it has one.
std::string body_of(const Response& response);

}  // namespace frag::http
