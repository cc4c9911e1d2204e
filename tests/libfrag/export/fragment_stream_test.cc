// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/fragment_stream.h"

#include <catch2/catch.hpp>

#include "libfrag/dataset/folder.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::TempDir;

TEST_CASE("an id that is given several times is rendered as often") {
  const TempDir dir;
  const DatasetFolder folder(test::small_dataset(dir));
  FragmentRenderer renderer(folder);
  const std::vector<FragmentId> ids{0, 0, 1, 2, 2, 2, 3, 4, 5, 5, 6, 7};
  std::vector<std::string> rendered(ids.size());
  render_fragments(
      folder.catalog(), *renderer.pixels(0), ids,
      [&](std::size_t index, const Image& fragment) { rendered[index] = fragment.packed(); });
  for (std::size_t i = 0; i < ids.size(); ++i) {
    CAPTURE(i);
    CHECK((rendered[i] == renderer.render(ids[i]).packed()));
  }
}
