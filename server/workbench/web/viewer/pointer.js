// SPDX-License-Identifier: Apache-2.0
//
// The pointer of a tool of the viewer: the left button draws, and the others move the image.
import { $ } from "../asking.js";

// `drag` and `drop` get the first and the current point. Returns a function that ends it.
export function take_pointer(map, drag, drop) {
  let from = null,
    moved_from = null;
  const listeners = Object.entries({
    pointerdown(event) {
      if (event.target.closest(".leaflet-control")) return;
      $("slide").setPointerCapture(event.pointerId);
      if (event.button === 0) from = map.mouseEventToLatLng(event);
      else moved_from = event;
    },
    pointermove(event) {
      if (from) drag(from, map.mouseEventToLatLng(event));
      if (!moved_from) return;
      map.panBy([moved_from.clientX - event.clientX, moved_from.clientY - event.clientY], {
        animate: false,
      });
      moved_from = event;
    },
    pointerup(event) {
      if (from) drop(from, map.mouseEventToLatLng(event));
      from = moved_from = null;
    },
    contextmenu: (event) => event.preventDefault(),
  });
  function turn(on) {
    for (const one of [map.dragging, map.doubleClickZoom]) one[on ? "disable" : "enable"]();
    $("slide").classList.toggle("painting", on);
    for (const one of listeners)
      $("slide")[on ? "addEventListener" : "removeEventListener"](...one);
  }
  turn(true);
  return () => turn(false);
}
