// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/provenance/key_set.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  using frag::KeySet;
  const KeySet set = KeySet::from_json(frag::parse_json(bytes, "set"), "set");
  if (KeySet::from_json(set.json(), "set") != set) __builtin_trap();
  set.contains(bytes.size());
}
