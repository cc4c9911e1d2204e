// SPDX-License-Identifier: Apache-2.0
//
// The aggregator's token file.
#include "server/access/token_file.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  using namespace frag;
  const auto tokens = tokens_from_json(frag::parse_json(bytes, "fuzz"), "fuzz");
  // An accepted file must survive being written and read again.
  if (tokens_from_json(to_json(tokens), "again") != tokens) __builtin_trap();
}
