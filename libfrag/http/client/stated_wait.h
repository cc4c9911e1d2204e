// SPDX-License-Identifier: Apache-2.0
//
// The headers in which a server says how long to wait. Pure functions.
#pragma once

#include <chrono>
#include <ctime>
#include <map>
#include <optional>
#include <string>

namespace frag::http {

// The wait that Retry-After, RateLimit, RateLimit-Reset or X-RateLimit-Reset states, in this order.
// Points in time count from the header Date, or from `now` if there is none. Names are lower case.
std::optional<std::chrono::seconds> stated_wait(const std::map<std::string, std::string>& headers,
                                                std::time_t now);

// Empty if there is none.
std::string header_of(const std::map<std::string, std::string>& headers, const char* name);

}  // namespace frag::http
