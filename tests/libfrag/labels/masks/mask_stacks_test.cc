// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/mask_stacks.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

TEST_CASE("a stack of masks is opened once while it is kept, unless it changes", "[masks]") {
  const frag::test::TempDir folder;
  const std::uint32_t bits = GENERATE(8U, 32U);  // as an image, and as stored numbers
  const auto write = [&](std::size_t pages) {
    frag::test::write_text(folder / "stack.tif",
                           frag::test::tiff_of({pages, frag::test::TiffPage{.bits = bits}}));
  };
  const auto open = [&] {
    return frag::open_mask_file(folder / "stack.tif", frag::kNewestDecoder, true);
  };
  write(20);
  CHECK(open() != open());
  std::weak_ptr<frag::OpenMask> kept;
  {
    const frag::OpenMaskStacks stacks;
    kept = open();
    CHECK(open() == kept.lock());
    write(21);
    CHECK(open()->pages() == 21);
  }
  CHECK(kept.expired());
}
