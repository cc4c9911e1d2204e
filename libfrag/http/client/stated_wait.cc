// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/stated_wait.h"

#include <curl/curl.h>

#include <algorithm>
#include <cmath>
#include <string_view>

#include "libfrag/base/text.h"

namespace frag::http {
namespace {

std::optional<double> amount_in(std::string_view text) {
  const auto number = parse_number(trimmed(text));
  return number && std::isfinite(*number) && *number >= 0 ? number : std::nullopt;
}

// From seconds, a date, or seconds or milliseconds since 1970.
std::optional<double> seconds_until(const std::string& text, double now) {
  constexpr double kLeastTime = 1e9, kLeastMilliseconds = 1e12;  // both are in 2001
  if (const auto number = amount_in(text)) {
    if (*number < kLeastTime) return number;
    return (*number < kLeastMilliseconds ? *number : *number / 1000) - now;
  }
  const std::time_t date = curl_getdate(text.c_str(), nullptr);
  if (date < 0) return std::nullopt;
  return static_cast<double>(date) - now;
}

// `"hour";r=9;t=900, "minute";r=0;t=20`: the last end of a window that is used up, else the first
// end of any. Earlier drafts of the standard write `limit=60, remaining=0, reset=20`.
std::optional<double> seconds_of_policies(const std::string& field) {
  std::optional<double> used_up, any;
  for (const std::string& policy : split_text(field, ',')) {
    std::optional<double> remaining, end;
    for (const std::string& parameter : split_text(policy, ';')) {
      const std::size_t equals = parameter.find('=');
      if (equals == std::string::npos) continue;
      const std::string name(trimmed(parameter.substr(0, equals)));
      if (name == "r") remaining = amount_in(parameter.substr(equals + 1));
      if (name == "t" || name == "reset") end = amount_in(parameter.substr(equals + 1));
    }
    if (!end) continue;
    any = std::min(*end, any.value_or(*end));
    if (remaining == 0.0) used_up = std::max(*end, used_up.value_or(0));
  }
  return used_up ? used_up : any;
}

}  // namespace

std::optional<std::chrono::seconds> stated_wait(const std::map<std::string, std::string>& headers,
                                                std::time_t now) {
  constexpr double kMostSeconds = 1e8;  // fits every clock
  const std::time_t date = curl_getdate(header_of(headers, "date").c_str(), nullptr);
  const auto then = static_cast<double>(date < 0 ? now : date);
  auto wait = seconds_until(header_of(headers, "retry-after"), then);
  if (!wait) wait = seconds_of_policies(header_of(headers, "ratelimit"));
  for (const char* name : {"ratelimit-reset", "x-ratelimit-reset", "x-rate-limit-reset"}) {
    if (!wait) wait = seconds_until(header_of(headers, name), then);
  }
  if (!wait) return std::nullopt;
  return std::chrono::seconds(
      static_cast<std::int64_t>(std::ceil(std::clamp(*wait, 0.0, kMostSeconds))));
}

std::string header_of(const std::map<std::string, std::string>& headers, const char* name) {
  const auto found = headers.find(name);
  return found == headers.end() ? "" : found->second;
}

}  // namespace frag::http
