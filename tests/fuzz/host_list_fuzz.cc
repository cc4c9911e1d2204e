// SPDX-License-Identifier: Apache-2.0
#include "tests/fuzz/fuzz.h"
#include "trainer/data/settings/host_list.h"

FRAG_FUZZ(bytes) {
  const auto name = frag::trainer::first_host(bytes);
  if (name && frag::trainer::first_host(*name) != name) __builtin_trap();
}
