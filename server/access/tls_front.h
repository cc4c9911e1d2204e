// SPDX-License-Identifier: Apache-2.0
//
// nginx in front of a server, for TLS. It serves as the same user, or as `nobody` if that is
// root, and ends with this object or its thread.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "libfrag/base/child_process.h"
#include "libfrag/base/facilities.h"
#include "server/access/public_address.h"

namespace frag {

// On 127.0.0.1.
struct InnerPorts {
  int server = 0;
  int mirror = 0;              // 0: there is none
  bool is_for_people = false;  // a request without TLS is sent on to the address with it
};

class TlsFront {
 public:
  // Returns when it listens. `folder` is that of tls_folder_in(). Errors as require_running().
  TlsFront(const std::filesystem::path& folder, const PublicAddress& address, InnerPorts inner);
  ~TlsFront();
  TlsFront(const TlsFront&) = delete;
  TlsFront& operator=(const TlsFront&) = delete;

  // Errc::unavailable, with what nginx has printed, if it has ended.
  void require_running();

 private:
  std::optional<ChildProcess> nginx_;
};

}  // namespace frag
