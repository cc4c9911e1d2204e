// SPDX-License-Identifier: Apache-2.0
//
// ~/.aws/config and ~/.aws/credentials.
#include "libfrag/http/client/aws_file.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  frag::http::parse_aws_file(bytes, "fuzz");
}
