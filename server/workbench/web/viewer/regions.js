// SPDX-License-Identifier: Apache-2.0
//
// The regions to which a result is limited: boxes and polygons that a person draws in the viewer.
import { $ } from "../asking.js";
import { corners_of, region_layer } from "./layers.js";
import { take_pointer } from "./pointer.js";
import { view_items } from "./viewer.js";
import { count_of } from "../common/words.js";

const NEAR = 8; // pixels of the screen

// Returns a function that ends the drawing on this image.
function draw_on(map, { item: { file }, info }, regions) {
  const layers = L.layerGroup().addTo(map);
  const style = { color: "#ffd23f", weight: 2, interactive: false };
  const rings = regions[file] ?? [];
  let corners = []; // of a polygon that is still open
  const is_near = (a, b) => b && map.project(a).distanceTo(map.project(b)) < NEAR;
  const box = (a, b) => corners_of([a.lng, a.lat, b.lng - a.lng, b.lat - a.lat]);

  function show() {
    if (rings.length) regions[file] = rings;
    else delete regions[file];
    layers.clearLayers().addLayer(region_layer(rings, info)).addLayer(L.polyline(corners, style));
    for (const one of corners) layers.addLayer(L.circleMarker(one, { ...style, radius: 4 }));
    const count = Object.keys(regions).length;
    $("use-regions").textContent = count
      ? `Use the regions of ${count_of(count, "image")}`
      : "Use the whole images";
    $("use-regions").disabled = corners.length > 0;
    $("undo-region").disabled = !rings.length && !corners.length;
  }

  function add(points) {
    const [left, top] = info.origin;
    rings.push(points.map(([y, x]) => [Math.round(x - left), Math.round(y - top)]));
    corners = [];
  }

  function drag(from, to) {
    show();
    if (!corners.length) layers.addLayer(L.polygon(box(from, to), style));
  }

  function drop(from, to) {
    if (!corners.length && !is_near(from, to)) add(box(from, to));
    else if (!is_near(to, corners[0]) && !is_near(to, corners.at(-1)))
      corners.push([to.lat, to.lng]);
    else if (corners.length > 2) add(corners);
    show();
  }

  $("undo-region").onclick = () => {
    (corners.length ? corners : rings).pop();
    show();
  };
  const release = take_pointer(map, drag, drop);
  show();
  return () => {
    release();
    layers.remove();
    $("undo-region").disabled = true;
  };
}

// Changes `regions`, which are as POST /v1/task takes them. Calls `use` if the person asks for it.
export function ask_for_regions(items, regions, use) {
  let end = null;
  $("use-regions").onclick = () => {
    $("viewer").close();
    use();
  };
  const first = items.findIndex(({ file }) => regions[file]);
  view_items(items, Math.max(0, first), {
    id: "outlining",
    enter: (map, shown) => (end = draw_on(map, shown, regions)),
    leave() {
      end?.();
      end = null;
    },
  });
}
