// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/sites/tls_front.h"

#include <unistd.h>

#include <chrono>

#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/http/server/server.h"

namespace frag::aggregator {
namespace {

// Paths are relative to its folder. server/aggregator/nginx.conf explains the settings of the
// proxy.
constexpr const char* kNginxStart = R"(# Written by fragagg centre at each start.
daemon off;
master_process off;
pid nginx.pid;
error_log stderr error;
events {}
http {
  access_log off;
  client_body_temp_path temp;
  proxy_temp_path temp;
  fastcgi_temp_path temp;
  scgi_temp_path temp;
  uwsgi_temp_path temp;
  server {
    ssl_certificate certificate.pem;
    ssl_certificate_key key.pem;
    ssl_protocols TLSv1.2 TLSv1.3;
    client_max_body_size 0;
    proxy_http_version 1.1;
    proxy_set_header Host $host;
    proxy_set_header X-Forwarded-For $remote_addr;
    proxy_request_buffering off;
    proxy_buffering off;
    proxy_buffer_size 256k;
    proxy_buffers 4 256k;
    client_body_buffer_size 256k;
    proxy_read_timeout 120s;
)";

std::string nginx_settings(const PublicAddress& address, int inner_port) {
  const std::string port = std::to_string(address.port);
  const bool is_local = http::is_loopback(address.host);
  std::string text = kNginxStart;
  text += "    listen " + std::string(is_local ? "127.0.0.1:" : "") + port + " ssl;\n";
  if (is_local && address.host != "127.0.0.1" && address.host != "localhost")
    text += "    listen " + address.text() + " ssl;\n";
  if (!is_local && std::filesystem::exists("/proc/net/if_inet6"))
    text += "    listen [::]:" + port + " ssl;\n";
  return text + "    location / { proxy_pass http://127.0.0.1:" + std::to_string(inner_port) +
         "; }\n  }\n}\n";
}

}  // namespace

std::string find_nginx() {
  for (const std::string& folder : split_text(environment("PATH") + ":/usr/sbin", ':')) {
    const std::filesystem::path file = std::filesystem::path(folder) / "nginx";
    if (file.is_absolute() && ::access(file.c_str(), X_OK) == 0) return file;
  }
  throw Error(Errc::not_found,
              "nginx is not installed, and fragagg needs it for TLS; install the Debian package "
              "nginx-light, or nginx from conda-forge");
}

TlsFront::TlsFront(const std::filesystem::path& folder, const PublicAddress& address,
                   int inner_port) {
  const std::filesystem::path full = std::filesystem::absolute(folder);
  write_file_atomic(full / "nginx.conf", nginx_settings(address, inner_port));
  std::filesystem::remove(full / "nginx.pid");
  nginx_.emplace(ending_with_this_thread(
                     {find_nginx(), "-p", full.string() + "/", "-c", "nginx.conf", "-e", "stderr"}),
                 full, full / "nginx.log");
  // It writes this file when it has its ports.
  while (!std::filesystem::exists(full / "nginx.pid")) {
    require_running();
    if (wait_for_stop(std::chrono::milliseconds(10))) throw_if_stopped();
  }
}

void TlsFront::require_running() {
  if (!nginx_->status()) return;
  const std::string said = nginx_->output();
  throw Error(Errc::unavailable,
              "nginx has ended; is its port free, and may this user listen there? It says: " +
                  said.substr(0, said.find('\n')));
}

}  // namespace frag::aggregator
