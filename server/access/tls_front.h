// SPDX-License-Identifier: Apache-2.0
//
// Runs nginx as a TLS proxy in front of a server. nginx serves as the same user, or as `nobody`
// instead of root, and ends with this object or with the thread that made it.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "libfrag/base/child_process.h"
#include "libfrag/base/facilities.h"
#include "server/access/public_address.h"

namespace frag {

// The ports on 127.0.0.1 to which nginx forwards requests.
struct InnerPorts {
  int server = 0;
  int mirror = 0;              // gets /v1/batches; 0: there is no mirror
  bool is_for_people = false;  // redirect plain HTTP requests to HTTPS, instead of refusing them
};

class TlsFront {
 public:
  // Starts nginx in `folder`, from tls_folder_in(), and waits until it listens. Errc::unavailable.
  TlsFront(const std::filesystem::path& folder, const PublicAddress& address, InnerPorts inner);
  ~TlsFront();
  TlsFront(const TlsFront&) = delete;
  TlsFront& operator=(const TlsFront&) = delete;

  // Throws Errc::unavailable, with nginx's error message, if nginx has ended.
  void require_running();

 private:
  std::optional<ChildProcess> nginx_;
};

}  // namespace frag
