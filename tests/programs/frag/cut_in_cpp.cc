// SPDX-License-Identifier: Apache-2.0
//
// cut_in_cpp IMAGES DATASET [KEY VALUE]...: cuts as a user's C++ program does.
#include <iostream>

#include "frag/cut.h"
#include "frag/error.h"

int main(int count, char** words) try {
  frag::CutRequest request{.images = words[1], .dataset = words[2]};
  for (int i = 3; i + 1 < count; i += 2) request.keys.emplace_back(words[i], words[i + 1]);
  frag::cut(request);
} catch (const frag::Error& error) {
  std::cerr << error.what() << "\n";
  return frag::exit_status(error.code());
}
