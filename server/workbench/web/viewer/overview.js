// SPDX-License-Identifier: Apache-2.0
//
// The whole image in a corner of the viewer, with the part that is seen. A click moves there.
import { $ } from "../asking.js";
import { address } from "../common/project.js";

// `shown` returns what viewer.js shows. Returns an object with update().
export function start_overview(map, shown) {
  const [image, frame] = $("overview").children;

  function update() {
    const { item, info, has_overview } = shown() ?? {};
    $("overview").hidden =
      !has_overview ||
      map.getBounds().contains([
        [0, 0],
        [info.height, info.width],
      ]);
    if ($("overview").hidden) return;
    const source = address("thumbnail.jpg", item, { box: undefined });
    if (image.getAttribute("src") !== source) image.src = source;
    const seen = map.getBounds();
    const across = (x) => `${(100 * x) / info.width}%`;
    const down = (y) => `${(100 * y) / info.height}%`;
    Object.assign(frame.style, {
      left: across(seen.getWest()),
      top: down(seen.getSouth()),
      width: across(seen.getEast() - seen.getWest()),
      height: down(seen.getNorth() - seen.getSouth()),
    });
  }

  image.onclick = ({ offsetX, offsetY }) => {
    const { width, height } = shown().info;
    map.panTo([(offsetY / image.clientHeight) * height, (offsetX / image.clientWidth) * width], {
      animate: false,
    });
  };
  map.on("move", update);
  return { update };
}
