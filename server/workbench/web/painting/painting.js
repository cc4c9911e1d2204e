// SPDX-License-Identifier: Apache-2.0
//
// The viewer's brush. Each stroke is stored at once, and `fragtrain paint` then shows which classes
// all strokes would give to the image. Once there is a model, the overlay is that model's own map.
import { $ } from "../asking.js";
import { assistant } from "../tasks/assistant.js";
import { class_list, class_of_key } from "../common/class_list.js";
import { cell_layer, corners_of, outside_of } from "../viewer/layers.js";
import { model_overlay } from "./model_overlay.js";
import { change_own, is_background, own } from "../common/own_labels.js";
import { change_settings, colour_of, key_of, on, project, saved } from "../common/project.js";
import { set_least_area } from "../tasks/result_options.js";
import { say_in_viewer } from "../viewer/viewer.js";
import {
  button,
  colour_at,
  count_of,
  is_letter,
  option,
  presses_button,
  scale_text,
} from "../common/words.js";

const ERASER = "",
  MOVER = null;
const MOST_PIXELS = 2 ** 24, // a larger image is a slide
  LARGEST_BRUSH = 100;

let map = null,
  shown = null; // as in viewer.js, while an image is being painted
let brush; // a class, ERASER or MOVER; undefined until there is a class
let drawn = null; // the line under the pointer, and its `points`
let moved_from = null;
let focus = null; // on a slide, the overlay lies around this [x, y]
let show_classes, ask_preview, of_model, outline;
const layers = {}, // "strokes", "preview", "frame" and "box"
  newest = {}, // the number of each one's last request
  strokes = []; // the `number` and `image` of those that this tab can undo

const is_slide = () => shown.info.width * shown.info.height > MOST_PIXELS;
const is_counting = () => project.settings.per === "object";
const opacity = () => (is_counting() ? Math.sign : Number)(Number($("opacity").value));
const radius = () => Number($("brush-size").value) / 2;
const own_strokes = () => strokes.filter(({ image }) => shown && image === key_of(shown.item));

// `source` is a grey PNG with the values of the classes.
async function show_layer(kind, source, box, options) {
  const asked = (newest[kind] = (newest[kind] ?? 0) + 1),
    { signal } = shown;
  let layer = null;
  if (source) {
    const image = Object.assign(new Image(), { src: source });
    await image.decode();
    const [columns, rows] = [image.naturalWidth, image.naturalHeight];
    const context = new OffscreenCanvas(columns, rows).getContext("2d");
    context.drawImage(image, 0, 0);
    const { data } = context.getImageData(0, 0, columns, rows);
    const colours = [];
    for (const [name, value] of Object.entries(own.paint.values)) colours[value] = colour_of(name);
    layer = cell_layer({ columns, rows, cell_at: (i) => data[4 * i], colours, box }, options);
  }
  if (signal.aborted || asked !== newest[kind]) return;
  layers[kind]?.remove();
  layers[kind] = layer?.addTo(map);
}

// Reading the mask of a slide takes long, so new strokes stay lines until it must be read again.
const lines = [];
const fit_to_zoom = (line) => line.setStyle({ weight: line.options.pixels * 2 ** map.getZoom() });
const fit_lines = () => lines.forEach(fit_to_zoom);

async function show_strokes() {
  const { item, info } = shown,
    stored = lines.length;
  const query = new URLSearchParams({ image: key_of(item), at: performance.now() });
  const source = `${project.files}strokes.png?${query}`;
  await show_layer("strokes", source, [0, 0, info.width, info.height], { zIndex: 2 });
  for (const line of lines.splice(0, stored)) line.remove();
}

// What the crop takes away is dark.
function show_frame(box) {
  layers.frame?.remove();
  layers.frame = outside_of(box, shown.info).addTo(map);
}

// Its choices halve the magnification, which needs the size of a pixel. The brush grows with them.
function show_magnification() {
  const { pixel_size, micrometres_per_pixel: chosen } = project.settings.recipe;
  const { width, height, micrometres_per_pixel: stated } = shown.info;
  const size = pixel_size || stated;
  $("magnification-choice").hidden = !is_slide();
  $("magnification").disabled = !size;
  const sizes = size ? [2, 4, 8, 16].map((factor) => [factor * size, `1/${factor}: `]) : [];
  if (chosen && !sizes.some(([one]) => one === chosen)) sizes.push([chosen, ""]);
  $("magnification").replaceChildren(
    option("", size ? `Full: ${scale_text(size)}` : "Full; for others, set the scale"),
    ...sizes.map(([one, name]) => option(one, name + scale_text(one))),
  );
  $("magnification").value = chosen || "";
  const coarser = Math.max(
    size && chosen ? chosen / size : 1,
    Math.sqrt((width * height) / MOST_PIXELS),
  );
  const largest = LARGEST_BRUSH * (is_slide() ? Math.min(100, Math.ceil(coarser)) : 1);
  const part = Number($("brush-size").value) / Number($("brush-size").max);
  Object.assign($("brush-size"), { max: largest, value: Math.round(part * largest) });
}

async function set_magnification() {
  const size = Number($("magnification").value) || undefined;
  $("slide").focus();
  await change_settings(({ recipe }) => void (recipe.micrometres_per_pixel = size));
  if (shown) show_magnification();
  show_tools();
  ask();
}

function ask() {
  const shows_model = of_model.update(shown && { ...shown, focus, is_slide: is_slide() });
  if (!shows_model) ask_preview();
}

function show_box(box) {
  const style = { interactive: false, color: "#ffd23f", dashArray: "6 4", fill: false };
  layers.box?.remove();
  layers.box = box && L.polygon(corners_of(box), style).addTo(map);
}

function show_map_of_model(layer, box) {
  newest.preview = (newest.preview ?? 0) + 1;
  layers.preview?.remove();
  layers.preview = layer?.addTo(map);
  layer?.setOpacity(opacity());
  show_box(box);
  $("paint-objects").replaceChildren();
  $("paint-hint").textContent = layer
    ? "This overlay changes when you train again. The preview follows each stroke."
    : "The model maps this image …";
  $("painting").dataset.overlay = layer ? newest.preview : "";
}

function show_objects(objects) {
  if (!objects) return $("paint-objects").replaceChildren();
  const { count, specks, speck_area: area } = objects;
  const doubts = specks > 0 && !project.settings.least_area;
  const drop = button({ id: "drop-specks" }, () => set_least_area(area), "Drop the specks");
  $("paint-objects").replaceChildren(
    `${count_of(count, "object is", "objects are")} outlined. `,
    ...(doubts ? [`${specks} of them have under ${area} pixels, and may be specks. `, drop] : []),
  );
}

function follow_view() {
  const { lat, lng } = map.getCenter();
  focus = [lng, lat];
  if (is_slide() || layers.box) ask();
}

async function show_preview({ preview, box, used, objects }, { image }) {
  if (image !== shown?.item.name || of_model.is_chosen()) return;
  const is_part = box[2] * box[3] < used[2] * used[3];
  show_frame(used);
  show_box(is_part ? box : null);
  show_objects(objects);
  const look = objects ? { className: "smooth" } : {};
  await show_layer("preview", preview, box, { opacity: opacity(), zIndex: 1, ...look });
  const first_strokes = is_counting() ? "an object and of background" : "two classes";
  $("paint-hint").textContent = [
    preview ? "" : `The overlay begins with strokes of ${first_strokes}.`,
    objects ? "Where outlines are too wide or join objects, paint background there." : "",
    preview && own.paint.painted.length < Math.min(3, own.images.length)
      ? "Then press Next, and paint on three images in all."
      : "",
    is_part ? "It covers the dashed box, which follows your view and your strokes." : "",
    is_part && is_slide() ? "A lower magnification makes the box larger." : "",
  ].join(" ");
  $("painting").dataset.overlay = preview ? newest.preview : "";
}

function show_tools() {
  const { classes } = own.paint;
  if (brush === undefined || (brush && !classes.includes(brush)))
    brush = classes.find((name) => !is_counting() || !is_background(name));
  show_classes(
    classes.map((name) => [name, ""]),
    brush,
  );
  $("eraser").ariaPressed = brush === ERASER;
  $("mover").ariaPressed = brush === MOVER;
  $("undo-stroke").disabled = !own_strokes().length;
  $("brush-pixels").textContent = $("brush-size").value;
  $("slide").classList.toggle("painting", Boolean(shown) && typeof brush === "string");
  outline?.setRadius(radius());
  layers.preview?.setOpacity(opacity());
  $("paint-least-area").hidden = !is_counting();
}

function take_brush(name) {
  brush = name;
  show_tools();
  if (document.activeElement !== $("paint-new")) $("slide").focus();
}

// --- The pointer ---------------------------------------------------------------------------------

function begin(event) {
  if (!shown || event.target.closest(".leaflet-control")) return;
  $("slide").setPointerCapture(event.pointerId);
  $("slide").focus();
  if (event.button !== 0 || typeof brush !== "string") return void (moved_from = event);
  const style = {
    interactive: false,
    color: brush ? colour_at(colour_of(brush)) : "#fff",
    pixels: 2 * radius(),
  };
  drawn = { line: fit_to_zoom(L.polyline([], style)).addTo(map), points: [], class: brush };
  move(event);
}

function move(event) {
  if (!shown) return;
  const place = map.mouseEventToLatLng(event);
  outline.setLatLng(place);
  if (moved_from) {
    const by = [moved_from.clientX - event.clientX, moved_from.clientY - event.clientY];
    map.panBy(by, { animate: false });
    moved_from = event;
  }
  drawn?.line.addLatLng(place);
  drawn?.points.push([place.lng, place.lat].map((at) => Math.round(10 * at) / 10));
}

async function end() {
  moved_from = null;
  if (!drawn) return;
  const { line, ...stroke } = drawn,
    { item } = shown;
  drawn = null;
  focus = stroke.points[stroke.points.length >> 1];
  const json = { ...stroke, image: key_of(item), radius: radius() };
  let is_stored = false;
  await change_own("v1/strokes", json, ({ stroke: stored }) => {
    is_stored = true;
    strokes.push({ number: stored, image: json.image });
    show_tools();
  });
  if (is_stored && shown?.item === item && is_slide() && stroke.class !== ERASER)
    return void lines.push(line);
  $("viewer-problem").textContent = is_stored
    ? ""
    : `This stroke was not saved, so draw it again. ${$("problem").textContent}`;
  if (shown && is_stored) await show_strokes().catch(say_in_viewer);
  line.remove();
}

// --- Keys ----------------------------------------------------------------------------------------

// It waits for the strokes that are still being stored.
async function undo() {
  await saved();
  const last = own_strokes().at(-1);
  if (!last) return;
  strokes.splice(strokes.indexOf(last), 1);
  await change_own("v1/strokes", { undo: last.number });
  if (shown) await show_strokes().catch(say_in_viewer);
}

function resize(by) {
  const size = Number($("brush-size").value);
  $("brush-size").value = size + by * Math.max(1, Math.round(size / 5));
  show_tools();
}

let hidden_opacity = 0;
function switch_overlay() {
  const opacity = Number($("opacity").value);
  $("opacity").value = opacity ? 0 : hidden_opacity || $("opacity").defaultValue;
  hidden_opacity = opacity;
  show_tools();
}

function press(event) {
  if (is_letter(event)) return void $("paint-new").focus();
  if (presses_button(event)) return false;
  const name = class_of_key(event, own.paint.classes);
  const commands =
    (event.ctrlKey || event.metaKey) && !event.altKey
      ? { z: undo }
      : {
          delete: () => take_brush(ERASER),
          " ": switch_overlay,
          "[": () => resize(-1),
          "]": () => resize(1),
        };
  const command = name === undefined ? commands[event.key.toLowerCase()] : () => take_brush(name);
  command?.();
  return Boolean(command);
}

function enter(of_viewer, image) {
  [map, shown] = [of_viewer, image];
  for (const handler of [map.dragging, map.doubleClickZoom]) handler.disable();
  const style = { interactive: false, color: "#fff", weight: 1, fill: false };
  outline = L.circle([-1e6, -1e6], { ...style, radius: radius() }).addTo(map);
  $("paint-hint").textContent = own.paint.classes.length
    ? "Computing the features of this image …"
    : "Name a class, and draw on the image. Then do so for the next class.";
  show_magnification();
  show_tools();
  map.on({ moveend: follow_view, zoomend: fit_lines });
  focus = null;
  ask();
  return show_strokes();
}

function leave() {
  if (!shown) return;
  for (const layer of [...Object.values(layers), ...lines.splice(0), outline, drawn?.line])
    layer?.remove();
  for (const handler of [map.dragging, map.doubleClickZoom]) handler.enable();
  map.off({ moveend: follow_view, zoomend: fit_lines });
  shown = drawn = moved_from = layers.box = null;
  of_model.update(null);
  $("paint-objects").replaceChildren();
  show_tools();
}

// Returns the tool for view_items().
export function start_painting() {
  show_classes = class_list("paint", "pixels", take_brush);
  of_model = model_overlay(show_map_of_model, ask);
  ask_preview = assistant({
    path: "v1/preview",
    query: () => (is_counting() ? "?filters=1" : ""), // so a laboratory downloads no encoder
    status: $("paint-status"),
    question: () =>
      shown && !of_model.is_chosen() && { image: shown.item.name, at: focus?.map(Math.round) },
    take: show_preview,
  });
  on("own", () => {
    show_tools();
    ask();
  });
  on("images", () => shown && ask());
  const handlers = { pointerdown: begin, pointermove: move, pointerup: end, pointercancel: end };
  for (const [kind, handler] of Object.entries(handlers))
    $("slide").addEventListener(kind, handler);
  $("slide").addEventListener("contextmenu", (event) => shown && event.preventDefault());
  $("eraser").onclick = () => take_brush(ERASER);
  $("mover").onclick = () => take_brush(MOVER);
  $("undo-stroke").onclick = undo;
  $("magnification").onchange = set_magnification;
  $("paint-new").onkeydown = (event) => {
    if (event.key !== "Escape") return;
    event.preventDefault(); // it would close the viewer
    $("slide").focus();
  };
  $("brush-size").oninput = $("opacity").oninput = show_tools;
  return { id: "painting", sees_as_model: true, enter, leave, press };
}
