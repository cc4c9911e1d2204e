// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/hub/hub_listing.h"

#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  const frag::Json json = frag::parse_json(bytes, "answer");
  if (json.is_array()) frag::trainer::parse_hub_files(json);
  frag::trainer::parse_hub_revision(json);
}
