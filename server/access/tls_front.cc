// SPDX-License-Identifier: Apache-2.0
#include "server/access/tls_front.h"

#include <grp.h>
#include <pwd.h>
#include <unistd.h>

#include <chrono>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/http/server/server.h"

namespace frag {
namespace {

// Paths are relative to its folder. server/aggregator/nginx.conf explains the settings of the
// proxy. It must not buffer in files, since the user `nobody` cannot enter that folder.
constexpr const char* kNginxStart = R"(# Written at each start.
daemon off;
pid nginx.pid;
error_log stderr notice;
events { worker_connections 4096; }
http {
  error_log stderr error;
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
    location @plain {
      default_type application/problem+json;
      return 400 '{"status": 400, "detail": "this port needs https; give --invitation FILE"}';
    }
)";

// The default of nginx names a group of the system that it was built on.
std::string nginx_user() {
  if (::geteuid() != 0) return "";
  const passwd* user = ::getpwnam("nobody");
  const group* its_group = user == nullptr ? nullptr : ::getgrgid(user->pw_gid);
  if (its_group != nullptr)
    return std::string("user ") + user->pw_name + " " + its_group->gr_name + ";\n";
  throw Error(Errc::usage,
              "nginx must not serve as root, and the user \"nobody\" or its group does not exist; "
              "create them, or run this as an ordinary user");
}

// Without -e, which 1.18 lacks, nginx may first complain about its built-in log. That is harmless.
std::string nginx_complaint(const std::string& log) {
  for (const std::string& line : split_text(log, '\n')) {
    if (!line.empty() && !line.contains("[notice]") && !line.contains(", client: ") &&
        !line.contains("could not open error log"))
      return line;
  }
  return "";
}

std::string nginx_settings(const PublicAddress& address, InnerPorts inner) {
  const std::string port = std::to_string(address.tls_port);
  const bool is_local = http::is_loopback(address.host);
  std::string text = kNginxStart;
  text += "    listen " + std::string(is_local ? "127.0.0.1:" : "") + port + " ssl;\n";
  if (is_local && address.host != "127.0.0.1" && address.host != "localhost")
    text += "    listen " + PublicAddress{address.host, address.tls_port}.text() + " ssl;\n";
  if (!is_local && std::filesystem::exists("/proc/net/if_inet6"))
    text += "    listen [::]:" + port + " ssl;\n";
  const auto pass = [](const std::string& paths, int to) {
    return "    location " + paths + " { proxy_pass http://127.0.0.1:" + std::to_string(to) +
           "; }\n";
  };
  text += inner.is_for_people ? "    error_page 497 =302 https://" + address.text() + "/;\n"
                              : "    error_page 497 = @plain;\n";
  if (inner.mirror != 0) text += pass("= /v1/batches", inner.mirror);
  return text + pass("/", inner.server) + "  }\n}\n" + nginx_user();
}

}  // namespace

TlsFront::TlsFront(const std::filesystem::path& folder, const PublicAddress& address,
                   InnerPorts inner) {
  const std::filesystem::path full = std::filesystem::absolute(folder);
  write_file_atomic(full / "nginx.conf", nginx_settings(address, inner));
  nginx_.emplace(
      ending_with_this_thread({find_nginx(), "-p", full.string() + "/", "-c", "nginx.conf"}), full,
      full / "nginx.log");
  // From then on, it has its ports and misses no signal.
  while (nginx_->output().find("start worker process ") == std::string::npos) {
    require_running();
    if (wait_for_stop(std::chrono::milliseconds(10))) throw_if_stopped();
  }
}

TlsFront::~TlsFront() {
  nginx_->stop();
  if (nginx_->status() != 0) nginx_->kill_group();  // its worker would keep the port
}

void TlsFront::require_running() {
  const std::optional<int> status = nginx_->status();
  if (!status) return;
  const std::string said = nginx_complaint(nginx_->output());
  std::string text = "nginx has ended with status " + std::to_string(*status);
  if (!said.contains("bind()")) {
    text += "; run the same command to resume";
  } else if (!said.contains("(13:")) {
    text += "; is its port free? End the program that has it, or forward it to --tls-port PORT";
  } else {
    text +=
        "; this user may not listen on that port, so forward it to --tls-port 8443, or run as root";
  }
  throw Error(Errc::unavailable, text + (said.empty() ? "" : ". It says: " + said));
}

}  // namespace frag
