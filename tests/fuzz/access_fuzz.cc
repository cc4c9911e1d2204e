// SPDX-License-Identifier: Apache-2.0
#include <string>

#include "libfrag/http/bearer.h"
#include "libfrag/http/server_access.h"
#include "tests/fuzz/fuzz.h"
#include "trainer/distributed/service/leave.h"

// The first byte chooses the parser.
FRAG_FUZZ(bytes) {
  if (bytes.empty()) return;
  const std::string text(bytes.substr(1));
  if (bytes[0] == 'b') frag::http::basic_password(text);
  if (bytes[0] == 'h') frag::trainer::Hours(text).include(1, 600);
  if (bytes[0] != 'm') return;
  for (const auto& mirror : frag::http::parse_mirror_tokens(text, "fuzz")) {
    if (!frag::http::is_token(mirror.token)) __builtin_trap();
  }
}
