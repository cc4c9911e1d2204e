// SPDX-License-Identifier: Apache-2.0
//
// What the viewer draws over an image: fragments, masks, outlines, and the classes that a model has
// found. `shown` is as in viewer.js.
import { $, get_json, make, number } from "../asking.js";
import { object_layer, word_of } from "./object_layer.js";
import { address, has_marks, project } from "../common/project.js";
import { colour_at, count_of, swatch } from "../common/words.js";

const OPACITY = 0.35;
const QUIET = { interactive: false };

const turned = (ring) => ring.map(([x, y]) => [y, x]);
export const corners_of = ([x, y, width, height]) => [
  [y, x],
  [y, x + width],
  [y + height, x + width],
  [y + height, x],
];

// A layer that darkens the page outside the box.
export function outside_of(box, { width, height }) {
  const rings = [corners_of([0, 0, width, height]), corners_of(box)];
  return L.polygon(rings, { ...QUIET, stroke: false, fillColor: "#14161a", fillOpacity: 0.65 });
}

// --- Fragments -----------------------------------------------------------------------------------
// Fragments overlap, so their outlines would look like smaller cells. Each is a dot, and only the
// one nearest to the pointer has its outline.

function view_of(map, { width, height }) {
  const bounds = map.getBounds();
  const within = (value, most) => Math.round(Math.min(Math.max(value, 0), most));
  const x = within(bounds.getWest(), width),
    y = within(bounds.getSouth(), height);
  return [x, y, within(bounds.getEast(), width) - x, within(bounds.getNorth(), height) - y];
}

function describe_fragments({ tile, angles, all, tiles }) {
  $("angle").max = angles.length - 1;
  $("degrees").textContent = `${angles[$("angle").value]}°`;
  const about = project.settings.recipe.tile ? "" : "about ";
  $("fragments-note").textContent =
    `${count_of(all, "fragment")} of ${about}${number(tile)} px at this angle. ` +
    (tiles ? "Each is a dot; the one under the pointer is outlined." : "Zoom in to see them.");
}

// Returns an object with update() and remove().
export function start_fragments(map, shown, say_error) {
  const still = L.layerGroup().addTo(map);
  const outline = L.polygon([], { ...QUIET, color: "#ffd23f", weight: 3, fillOpacity: 0.08 }).addTo(
    map,
  );
  let tiles = [],
    newest = 0;

  function point_at({ lat, lng }) {
    const distance = ({ centre }) => (centre[0] - lat) ** 2 + (centre[1] - lng) ** 2;
    const nearest = tiles.reduce(
      (best, one) => (distance(one) < distance(best) ? one : best),
      tiles[0],
    );
    outline.setLatLngs(nearest?.corners ?? []);
    $("slide").dataset.fragment = nearest?.centre ?? "";
  }

  function remove() {
    ++newest;
    tiles = [];
    still.clearLayers();
    outline.setLatLngs([]);
  }

  function draw(found, info) {
    remove();
    still.addLayer(outside_of(found.used, info));
    describe_fragments(found);
    if (!$("show-fragments").checked) return;
    tiles = (found.tiles ?? []).map(turned).map((corners) => ({
      corners,
      centre: [0, 1].map((axis) => (corners[0][axis] + corners[2][axis]) / 2),
    }));
    const dot = {
      ...QUIET,
      radius: 2.5,
      color: "#000",
      weight: 1,
      fillColor: "#ffd23f",
      fillOpacity: 1,
    };
    for (const { centre } of tiles) still.addLayer(L.circleMarker(centre, dot));
    point_at(map.getCenter());
  }

  function update() {
    if (!shown() || shown().is_plain) return;
    const { item, info, signal } = shown();
    const asked = ++newest;
    const more = { box: item.entry?.box, angle: $("angle").value, view: view_of(map, info) };
    get_json(address("fragments", item, more), signal).then(
      (found) => asked === newest && draw(found, info),
      say_error,
    );
  }

  map.on("moveend", update).on("mousemove", ({ latlng }) => point_at(latlng));
  $("angle").oninput = $("show-fragments").onchange = update;
  return { update, remove };
}

// --- Classes -------------------------------------------------------------------------------------

function regions_layer(regions, colour_of) {
  const polygon_of = (region) =>
    L.polygon(region.rings.map(turned), {
      ...QUIET,
      color: colour_at(colour_of(region.class)),
      weight: 2,
      fillOpacity: OPACITY,
    });
  const layer = L.featureGroup(regions.map(polygon_of));
  layer.setOpacity = (opacity) =>
    layer.setStyle({ fillOpacity: opacity, opacity: Math.sign(opacity) });
  return layer;
}

// A layer for the box [x, y, width, height] of the page. `cell_at` gives the number in each of its
// cells, and `colours` the number of each one's colour; a cell without one stays clear.
export function cell_layer({ columns, rows, cell_at, colours, box }, options) {
  const canvas = make("canvas", { width: columns, height: rows, class: "cells" });
  const context = canvas.getContext("2d");
  const words = new Uint32Array(256);
  colours.forEach((number, cell) => (words[cell] = word_of(colour_at(number))));
  const pixels = context.createImageData(columns, rows),
    all = new Uint32Array(pixels.data.buffer);
  for (let i = 0; i < all.length; ++i) all[i] = words[cell_at(i)];
  context.putImageData(pixels, 0, 0);
  return L.svgOverlay(canvas, corners_of(box), options);
}

function add_mask(layers, { classes, columns, rows, width, height, cells }) {
  const numbers = atob(cells),
    cell_at = (i) => numbers.charCodeAt(i);
  const colours = classes.map((_, i) => i),
    box = [0, 0, width, height];
  layers.addLayer(cell_layer({ columns, rows, cell_at, colours, box }, { opacity: OPACITY }));
}

// Those of a prediction's GeoJSON, whose points count from the scanned area of a slide, as QuPath's
// do. Only an object has a `number`.
export function regions_in({ features }, { origin: [left, top] }) {
  const moved = (ring) => (left || top ? ring.map(([x, y]) => [x + left, y + top]) : ring);
  return features.map(({ geometry: { type, coordinates }, properties }) => ({
    class: properties.classification.name,
    number: properties.objectType === "detection" ? Number(properties.name) : 0,
    rings: (type === "Polygon" ? coordinates : coordinates.flat()).map(moved),
  }));
}

// Objects get outlines, and other regions a tint.
export function found_layer(regions, colour_of) {
  if (!regions[0]?.number) return regions_layer(regions, colour_of);
  const names = [...new Set(regions.map((one) => one.class))];
  const words = new Map(names.map((name) => [name, word_of(colour_at(colour_of(name)))]));
  return object_layer(regions, (one) => words.get(one.class));
}

// The outlines of what is measured, whose points count as QuPath's do.
export function region_layer(rings, { origin }) {
  const points = rings.map((ring) => ring.map(([x, y]) => [y + origin[1], x + origin[0]]));
  const line = (color, weight) => L.polygon(points, { ...QUIET, color, weight, fill: false });
  return L.layerGroup([line("#000", 5), line("#ffd23f", 2)]);
}

export async function add_marks(layers, shown) {
  const { item, signal } = shown;
  if (item.outlines) {
    const regions = regions_in(await get_json(item.outlines, signal), shown.info);
    const layer = (await item.by_threshold?.(regions)) ?? found_layer(regions, item.colour_of);
    signal.throwIfAborted();
    layers.addLayer(layer);
    return layers.addLayer(region_layer(item.result?.regions?.[item.file] ?? [], shown.info));
  }
  if (item.box)
    layers.addLayer(
      L.polygon(corners_of(item.box), { ...QUIET, color: "#fff", dashArray: "6 4", fill: false }),
    );
  if (!has_marks() || !item.folder) return;
  const marks = await get_json(address("marks", item), signal);
  const classes =
    marks.classes ??
    [...new Set(marks.regions.map((one) => one.class))].filter((one) => one).sort();
  if (marks.regions) layers.addLayer(regions_layer(marks.regions, (name) => classes.indexOf(name)));
  else add_mask(layers, marks);
  $("marks-legend").replaceChildren(
    ...classes.map((name, i) => make("span", {}, swatch(i), name)),
    ...marks.notes.map((note) => make("p", { class: "soft" }, note)),
  );
}
