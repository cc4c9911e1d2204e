// SPDX-License-Identifier: Apache-2.0
#include "tests/support/source_file.h"

namespace frag::test {

std::string source_file(const std::string& path) {
  return FRAG_SOURCE_DIR "/" + path;
}

}  // namespace frag::test
