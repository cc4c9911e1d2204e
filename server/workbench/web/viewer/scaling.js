// SPDX-License-Identifier: Apache-2.0
//
// Set scale: a person types the size of a pixel, or drags along a scale bar and types its length.
import { $, get_json, number } from "../asking.js";
import { own, own_item } from "../common/own_labels.js";
import { take_pointer } from "./pointer.js";
import { address, change_settings, on, project } from "../common/project.js";
import { view_items } from "./viewer.js";
import { is_shown } from "../common/views.js";
import { scale_text } from "../common/words.js";

const LEAST_PIXELS = 5, // less is a click
  LEVEL = 0.05; // a line with less slope is meant to be level or upright

let line = null,
  release = null,
  pixels = 0;

function show_line(from, to) {
  let [down, across] = [to.lat - from.lat, to.lng - from.lng];
  if (Math.abs(down) < LEVEL * Math.abs(across)) down = 0;
  if (Math.abs(across) < LEVEL * Math.abs(down)) across = 0;
  line.setLatLngs([from, [from.lat + down, from.lng + across]]);
  pixels = Math.hypot(down, across);
  $("bar-pixels").textContent = `The line has ${number(pixels.toFixed(1))} pixels.`;
}

function compute() {
  const length = Number($("bar-length").value) * Number($("bar-unit").value);
  if (pixels >= LEAST_PIXELS && length > 0)
    $("pixel-size").value = Number((length / pixels).toPrecision(5));
}

function end_line() {
  if (pixels >= LEAST_PIXELS) $("bar-length").focus();
  compute();
}

const tool = {
  id: "scaling",
  enter(map) {
    [release, pixels] = [take_pointer(map, show_line, end_line), 0];
    line = L.polyline([], {
      color: "#ffd23f",
      weight: 3,
      lineCap: "butt",
      interactive: false,
    }).addTo(map);
    $("bar-pixels").textContent = "No line is drawn yet.";
  },
  leave() {
    release?.();
    line?.remove();
    release = null;
  },
};

// `take` gets the micrometres per pixel, or undefined for what each file states.
export function ask_for_scale(items, before, take) {
  const end = (size) => {
    take(size);
    $("viewer").close();
  };
  $("bar-length").value = "";
  $("pixel-size").value = before || "";
  $("scaling").onsubmit = (event) => {
    event.preventDefault();
    end(Number($("pixel-size").value));
  };
  $("unset-scale").onclick = () => end(undefined);
  view_items(items, 0, tool);
}

// A magnification that was chosen for slides stays the same.
const set_scale = (size) =>
  change_settings(({ recipe }) => {
    if (recipe.micrometres_per_pixel && recipe.pixel_size)
      recipe.micrometres_per_pixel =
        size && (recipe.micrometres_per_pixel * size) / recipe.pixel_size;
    recipe.pixel_size = size;
  });

async function show_note() {
  const size = project.settings.recipe.pixel_size,
    [first] = own.images ?? [];
  $("set-scale").disabled = !first;
  if (size || !first)
    $("scale-note").textContent = size ? `${scale_text(size)}, for all images.` : "";
  if (size || !first || !is_shown("images")) return;
  const info = await get_json(address("image", own_item(first))).catch(() => ({}));
  if (project.settings.recipe.pixel_size) return;
  $("scale-note").textContent = info.micrometres_per_pixel
    ? `The first file states ${scale_text(info.micrometres_per_pixel)}.`
    : "The first file states no pixel size. Set it to get areas in µm².";
}

export function start_scaling() {
  $("bar-length").oninput = $("bar-unit").onchange = compute;
  $("set-scale").onclick = () =>
    ask_for_scale(own.images.map(own_item), project.settings.recipe.pixel_size, set_scale);
  for (const what of ["images", "own", "view"]) on(what, show_note);
}
