// SPDX-License-Identifier: Apache-2.0
//
// Passes a request on to another of our servers on this machine, with CivetWeb's client. Both
// bodies are streamed. Thread-safe.
#pragma once

#include <string>

#include "libfrag/http/message.h"

namespace frag::http {

// Sends the method, path, query and body of `request` to 127.0.0.1, with `headers` instead of its
// own. HttpError 411 for a body without a length, and 503 if that server does not answer.
Response relay(const Request& request, int port, const HeaderLines& headers);

// The whole body, also of a response that is streamed.
std::string body_of(const Response& response);

}  // namespace frag::http
