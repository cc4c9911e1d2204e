// SPDX-License-Identifier: Apache-2.0
//
// Files of the checkout. Only source_file.cc is compiled with its path, so that ccache can reuse
// all other tests in any checkout.
#pragma once

#include <string>

namespace frag::test {

// The absolute path of a file: source_file("docs/README.md").
std::string source_file(const std::string& path);

}  // namespace frag::test
