// SPDX-License-Identifier: Apache-2.0
//
// The protocol version that all programs of a grid must share, and how they state it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libfrag/base/json.h"

namespace frag {

// Raise this only if messages or arithmetic change. python/worker/fragworker/web.py repeats it.
inline constexpr std::int64_t kProtocol = 2;

struct Release {
  std::string name;           // such as "0.8.0"; empty if the sender states none
  std::int64_t protocol = 1;  // 1 also if the sender states none
};

// Returns this program's User-Agent header, as in "libfrag/0.8.0 protocol/2".
std::string own_user_agent();
// Parses the release and protocol in a User-Agent header; nullopt if it is not from libfrag.
std::optional<Release> release_of_agent(std::string_view user_agent);

// with_release() adds our keys "release" and "protocol"; release_in() reads those of a sender.
Json with_release(Json message);
Release release_in(const Json& message);

// Throws Errc::refused if the peer's `release` has another protocol than ours. The message says how
// to upgrade the older program; `other` and `own` name the two, as in "the aggregator".
void require_same_protocol(const Release& release, const std::string& other,
                           const std::string& own);

}  // namespace frag
