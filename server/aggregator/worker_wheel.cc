// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/worker_wheel.h"

#include "libfrag/base/digest.h"

namespace frag::aggregator {

http::Response wheel_answer(const http::Request& request) {
  const http::WebFile wheel = worker_wheel_files().front();
  if (request.captures.at("name") != wheel.name) {
    throw http::HttpError(404, "this aggregator has " + std::string(wheel.name) +
                                   "; its page shows the command that installs it");
  }
  return http::Response::text(std::string(wheel.text), "application/zip");
}

std::string path_of_wheel() {
  static const http::WebFile wheel = worker_wheel_files().front();
  static const std::string digest = sha256_hex(wheel.text);
  return "/worker/" + std::string(wheel.name) + "#sha256=" + digest;
}

std::string command_to_install_worker(const std::string& address) {
  return "python -m pip install --trusted-host \"" + address + "\" \"https://" + address +
         path_of_wheel() + "\"";
}

}  // namespace frag::aggregator
