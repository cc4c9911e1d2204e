// SPDX-License-Identifier: Apache-2.0
//
// A library in the ELF format.
#include "trainer/distributed/boinc/bridge/shared_object.h"

#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  frag::bridge::SharedObject object("library", std::string(bytes));
  object.stop_needing([](const std::string& library) { return library.starts_with("libm."); });
  object.needed();
  object.loaded_bytes();
}
