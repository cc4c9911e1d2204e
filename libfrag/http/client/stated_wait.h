// SPDX-License-Identifier: Apache-2.0
//
// Reads how long a server asks its clients to wait before a retry. Pure functions.
#pragma once

#include <chrono>
#include <ctime>
#include <map>
#include <optional>
#include <string>

namespace frag::http {

// Returns the wait in Retry-After, RateLimit, RateLimit-Reset or X-RateLimit-Reset, tried in this
// order. Dates count from the header Date, or else from `now`. Keys of `headers` are lower case.
std::optional<std::chrono::seconds> stated_wait(const std::map<std::string, std::string>& headers,
                                                std::time_t now);

// Returns the value of the header `name`, given in lower case; empty if it is missing.
std::string header_of(const std::map<std::string, std::string>& headers, const char* name);

}  // namespace frag::http
