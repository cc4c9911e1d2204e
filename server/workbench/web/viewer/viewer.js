// SPDX-License-Identifier: Apache-2.0
//
// The viewer: one image or slide to zoom and pan, with what is known of it. Points are (y, x) in
// the pixels of the page, and zoom 0 shows each of them.
import { $, get_json, make, number } from "../asking.js";
import { class_chooser } from "../common/cards.js";
import { show_channels } from "./channels.js";
import { start_cropping } from "./cropping.js";
import { add_marks, start_fragments } from "./layers.js";
import { sentence } from "../common/notices.js";
import { start_overview } from "./overview.js";
import { address, has_marks, on, project } from "../common/project.js";
import { is_typing } from "../common/words.js";

const MOST_ZOOM = 3;

let map, fragments, cropping, overview, marks, tiles;
let items = [],
  index = 0,
  tool = null;
// The `item`, the `info` on its page, `has_overview`, `is_plain`, and a `signal` for its requests.
let shown = null;
let requests = new AbortController();

export function say_in_viewer(error) {
  if (error.name !== "AbortError") $("viewer-problem").textContent = sentence(error.message);
}

function show_scale() {
  if (!shown || tool?.is_blind) return $("scale").replaceChildren();
  const { item, info } = shown;
  const { pixel_size, default_pixel_size } = item.result ?? project.settings.recipe;
  const size = pixel_size || info.micrometres_per_pixel || default_pixel_size;
  const per_screen_pixel = (size || 1) / 2 ** map.getZoom();
  const power = 10 ** Math.floor(Math.log10(160 * per_screen_pixel));
  const length = [5, 2, 1].map((step) => step * power).find((one) => one <= 160 * per_screen_pixel);
  $("scale").textContent =
    `${length.toLocaleString("en", { maximumSignificantDigits: 1 })} ${size ? "µm" : "px"}`;
  $("scale").style.width = `${length / per_screen_pixel}px`;
}

const switch_marks = () => ($("show-marks").checked ? marks.addTo(map) : marks.remove());
const shows_marks = () => !tool || tool.has_marks;

function make_map() {
  const crs = L.extend({}, L.CRS.Simple, { transformation: new L.Transformation(1, 0, 1, 0) });
  map = L.map("slide", {
    crs,
    preferCanvas: true,
    attributionControl: false,
    zoomSnap: 0,
    maxZoom: MOST_ZOOM,
  });
  map.setView([0, 0], 0).on("zoomend", show_scale);
  marks = L.layerGroup().addTo(map);
  fragments = start_fragments(map, () => shown, say_in_viewer);
  cropping = start_cropping(map, () => shown);
  overview = start_overview(map, () => shown);
  $("show-marks").onchange = switch_marks;
  on("images", () => {
    if (!$("viewer").open) return;
    fragments.update();
    cropping.update();
  });
}

// Returns whether all of the image fits into the view.
function add_tiles({ item, info }) {
  const bounds = L.latLngBounds([0, 0], [info.height, info.width]);
  const fitting = Math.log2(Math.min(map.getSize().x / info.width, map.getSize().y / info.height));
  const has_overview = info.tile << info.most_halvings >= 0.99 * Math.max(info.width, info.height);
  const least = has_overview ? Math.min(0, fitting - 1) : -info.most_halvings;
  map.options.minZoom = least; // setMinZoom() would begin to move the map
  const [x, y, width, height] = item.box ?? [0, 0, info.width, info.height];
  map.fitBounds(L.latLngBounds([y, x], [y + height, x + width]).pad(item.box ? 1 : 0.01), {
    animate: false,
  });
  // The rest of the image may have a data bar or a label that names the specimen.
  if (tool?.is_blind) map.options.minZoom = Math.max(least, map.getZoom() - 1);
  map.setMaxBounds((tool?.is_blind ? map.getBounds() : bounds).pad(0.5));
  tiles = L.tileLayer("", {
    tileSize: info.tile,
    bounds,
    minZoom: -32,
    maxZoom: MOST_ZOOM,
    maxNativeZoom: 0,
    minNativeZoom: -info.most_halvings,
    updateWhenZooming: false,
  });
  // Leaflet's own redraw() forgets that the tiles end at zoom 0.
  const redraw = () => tiles.remove().addTo(map);
  const brightness = show_channels(info, tool ?? {}, redraw);
  tiles.getTileUrl = ({ x: column, y: row, z }) => {
    const tile = { halvings: -z, column, row, brightness: brightness() };
    return address("tile.jpg", item, { box: undefined, ...tile });
  };
  tiles.on("loading", () => delete $("slide").dataset.loaded);
  tiles.on("load", () => ($("slide").dataset.loaded = item.name));
  tiles.on("tileerror", ({ tile }) => get_json(tile.src, shown?.signal).catch(say_in_viewer));
  tiles.addTo(map);
  return has_overview;
}

function show_panel(item) {
  const chooser = class_chooser(item);
  for (const panel of document.querySelectorAll("#viewer .tool"))
    panel.hidden = panel.id !== tool?.id;
  $("viewer-name").textContent = item.key ? item.file : item.name;
  $("viewer-about").replaceChildren(
    ...(item.about?.() ?? []),
    ...(chooser ? [make("label", {}, "Class", chooser)] : []),
  );
  $("viewer-facts").textContent = `${number(index + 1)} of ${number(items.length)}`;
  $("previous").disabled = index === 0;
  $("next").disabled = index === items.length - 1;
  $("cutting").hidden = Boolean(item.outlines || tool);
  $("marks-choice").hidden = !shows_marks() || (!item.outlines && !has_marks());
  $("page-choice").hidden = true;
  for (const id of ["viewer-problem", "marks-legend", "fragments-note"]) $(id).replaceChildren();
}

async function show(item) {
  requests.abort();
  const { signal } = (requests = new AbortController());
  show_panel(item);
  if (!globalThis.L)
    throw new Error(
      "The viewer needs Leaflet. Install libjs-leaflet, and start the workbench again.",
    );
  if (!map) make_map();
  shown = null;
  tool?.leave?.();
  overview.update();
  for (const layer of [tiles, fragments]) layer?.remove();
  marks.clearLayers();
  switch_marks();
  delete $("slide").dataset.loaded;
  const info = await get_json(address("image", item, { box: undefined }), signal);
  map.setMaxBounds(null).invalidateSize();
  const has_overview = add_tiles({ item, info }) && !tool?.is_blind;
  shown = { item, info, has_overview, signal, is_plain: Boolean(item.outlines || tool) };
  overview.update();
  if (!tool?.is_blind)
    $("viewer-facts").append(
      `; ${number(info.width)} × ${number(info.height)} pixels`,
      has_overview ? "" : ". The file has no pyramid, so only a part can be seen at a time.",
    );
  $("page-choice").hidden = info.pages < 2 || Boolean(item.outlines || tool?.id);
  Object.assign($("page"), { max: info.pages - 1, value: info.page });
  show_scale();
  cropping.update();
  fragments.update();
  await Promise.all([tool?.enter?.(map, shown), shows_marks() && add_marks(marks, shown)]);
}

export function step(by) {
  if (!items[index + by]) return;
  index += by;
  show(items[index]).catch(say_in_viewer);
}

// Besides those of project.js, an item may have `about`, which makes elements for the panel, and
// the address of the `outlines` that a model has found with the `colour_of` their classes.
// With a tool, the image is plain unless that `has_marks`. A tool may have the `id` of its panel,
// enter(map, shown), leave(), close(), and press(event), which returns whether it has used the key.
// If it `is_blind`, nothing but the surroundings of an item's box is shown. show_channels() reads
// its further keys.
export function view_items(all, first, with_tool = null) {
  tool?.leave?.();
  [items, index, tool] = [all, first, with_tool];
  // The tint of a predicted class would hide the colours by which a person judges it.
  $("show-marks").checked = !(all[first]?.outlines && all[first].class && !all[first].shares);
  if (!$("viewer").open) $("viewer").showModal();
  step(0);
  $("slide").focus();
}

function press(event) {
  if (!$("viewer").open) return;
  if (!is_typing(event) && tool?.press?.(event)) {
    event.preventDefault();
    return event.stopPropagation(); // Leaflet would zoom at the key 6
  }
  const by = { PageUp: -1, PageDown: 1 }[event.key];
  if (!by) return;
  event.preventDefault();
  step(by);
}

export function start_viewer() {
  $("previous").onclick = () => step(-1);
  $("next").onclick = () => step(1);
  $("close").onclick = () => $("viewer").close();
  $("page").onchange = () => show({ ...items[index], page: $("page").value }).catch(say_in_viewer);
  $("viewer").onclose = () => {
    if ($("viewer").open) return; // it was opened again before this event came
    requests.abort();
    tool?.leave?.();
    tool?.close?.();
  };
  // The dialog covers the page's line for problems.
  const repeat_problem = () => ($("viewer-problem").textContent = $("problem").textContent);
  new MutationObserver(repeat_problem).observe($("problem"), { childList: true });
  // On the window, because a button loses the focus when it is disabled.
  addEventListener("keydown", press, { capture: true });
}
