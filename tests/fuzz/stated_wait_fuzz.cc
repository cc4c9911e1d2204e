// SPDX-License-Identifier: Apache-2.0
//
// The headers in which a server says how long to wait.
#include "libfrag/http/client/stated_wait.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  for (const char* name : {"retry-after", "ratelimit"}) {
    const auto wait = frag::http::stated_wait({{name, std::string(bytes)}}, 0);
    if (wait && wait->count() < 0) __builtin_trap();
  }
}
