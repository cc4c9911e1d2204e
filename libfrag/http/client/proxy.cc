// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/proxy.h"

#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"

namespace frag::http {

std::string hosts_without_proxy() {
  std::string own = environment("no_proxy");
  if (own.empty()) own = environment("NO_PROXY");
  // A star counts only alone. libcurl 8 stops at a blank between names, so ours come first.
  return own == "*" ? own : "localhost,127.0.0.0/8,::1," + own;
}

void throw_if_proxy_failed(CURL* easy, const std::string& what, const std::string& host) {
  long status = 0, socks = CURLPX_OK;
  curl_easy_getinfo(easy, CURLINFO_HTTP_CONNECTCODE, &status);
  curl_easy_getinfo(easy, CURLINFO_PROXY_ERROR, &socks);
  // Tinyproxy answers a wrong password with 401.
  const bool wants_login =
      status == 401 || status == 407 || socks == CURLPX_NO_AUTH || socks == CURLPX_USER_REJECTED;
  if (status < 300 && !wants_login && socks != CURLPX_REPLY_NOT_ALLOWED) return;
  const std::string code = status == 0 ? " (SOCKS)" : " (HTTP " + std::to_string(status) + ")";
  if (wants_login) {
    throw Error(Errc::refused,
                what + ": the proxy requires a valid login" + code + "; " + kProxyLoginAdvice);
  }
  if (status >= 500 || status == 408 || status == 429)
    throw Error(Errc::unavailable, what + ": the proxy does not reach " + host + code);
  const bool is_usual_port = !host.contains(':') || host.ends_with(']') || host.ends_with(":443");
  throw Error(Errc::refused,
              what + ": the proxy refuses to connect to " + host + code +
                  "; ask its operator to allow that, or add the host to no_proxy if it needs none" +
                  (is_usual_port ? "" : ". Many proxies allow only servers on port 443"));
}

}  // namespace frag::http
