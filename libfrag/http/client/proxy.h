// SPDX-License-Identifier: Apache-2.0
//
// Exceptions and errors of the proxies that libcurl takes from the environment. Private to http/.
#pragma once

#include <curl/curl.h>

#include <string>

namespace frag::http {

inline constexpr const char* kProxyLoginAdvice =
    "put your login into https_proxy and http_proxy, as in http://USER:PASSWORD@PROXY:PORT";

// Returns loopback and $no_proxy as a list for CURLOPT_NOPROXY, which also applies to redirects.
std::string hosts_without_proxy();

// If a transfer has failed because the proxy opened no tunnel to `host`, throws Errc::refused, or
// Errc::unavailable if the failure may be temporary. The message begins with `what`.
void throw_if_proxy_failed(CURL* easy, const std::string& what, const std::string& host);

}  // namespace frag::http
