// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/processors.h"
#include "tests/fuzz/fuzz.h"

// Each reader ignores the lines of the other, so one text stands for both files.
FRAG_FUZZ(bytes) {
  frag::quota_folders(bytes, bytes);
}
