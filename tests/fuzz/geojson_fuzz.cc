// SPDX-License-Identifier: Apache-2.0
//
// Outlines in every format. Accepted ones can be drawn, and every drawn value is a class or kNone.
#include "libfrag/labels/masks/label_map.h"
#include "libfrag/labels/outlines/shown_outlines.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  frag::OutlinedPage page;
  page.info.width = 50;
  page.info.height = 30;
  const frag::Annotations all = frag::parse_annotations(bytes, "a.geojson");
  const frag::ShownOutlines shown =
      frag::show_outlines(all.of_images.empty() ? all : all.of_images.front(), page, {});
  const frag::CellGrid grid(frag::Placement::whole(50, 30), 50, 30, 4);
  const frag::LabelMap map = frag::draw_annotations(grid, shown.annotations, shown.classes);
  for (const std::uint8_t cell : map.cells()) {
    if (cell >= shown.classes.size() && cell != frag::LabelMap::kNone) __builtin_trap();
  }
}
