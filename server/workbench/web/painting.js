// SPDX-License-Identifier: Apache-2.0
//
// The viewer's brush. Each stroke is stored at once, and `fragtrain paint` then shows which classes
// all strokes would give to the image.
import { $ } from "./asking.js";
import { assistant } from "./assistant.js";
import { class_list, class_of_key } from "./class_list.js";
import { cell_layer, outside_of } from "./layers.js";
import { change_own, own } from "./own_labels.js";
import { colour_of, key_of, on, project, saved } from "./project.js";
import { say_in_viewer } from "./viewer.js";
import { colour_at } from "./words.js";

const ERASER = "",
  MOVER = null;

let map = null,
  shown = null; // as in viewer.js, while an image is being painted
let brush; // a class, ERASER or MOVER; undefined until there is a class
let drawn = null; // the line under the pointer, and its `points`
let moved_from = null;
let show_classes, ask, outline;
const layers = {}, // "strokes", "preview" and "frame"
  newest = {}, // the number of each one's last request
  strokes = []; // the `number` and `image` of those that this tab can undo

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

function show_strokes() {
  const { item, info } = shown;
  const query = new URLSearchParams({ image: key_of(item), at: performance.now() });
  const source = `${project.files}strokes.png?${query}`;
  return show_layer("strokes", source, [0, 0, info.width, info.height], { zIndex: 2 });
}

// What the crop takes away is dark.
function show_frame(box) {
  layers.frame?.remove();
  layers.frame = outside_of(box, shown.info).addTo(map);
}

async function show_preview({ preview, box }, { image }) {
  if (image !== shown?.item.name) return;
  const options = { opacity: Number($("opacity").value), zIndex: 1 };
  show_frame(box);
  await show_layer("preview", preview, box, options);
  $("paint-hint").textContent = preview ? "" : "The overlay begins with strokes of two classes.";
  $("painting").dataset.overlay = preview ? newest.preview : "";
}

function show_tools() {
  const { classes } = own.paint;
  if (brush === undefined || (brush && !classes.includes(brush))) [brush] = classes;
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
  layers.preview?.setOpacity(Number($("opacity").value));
}

function take_brush(name) {
  brush = name;
  show_tools();
  $("slide").focus();
}

// --- The pointer ---------------------------------------------------------------------------------

function begin(event) {
  if (!shown || event.target.closest(".leaflet-control")) return;
  $("slide").setPointerCapture(event.pointerId);
  if (event.button !== 0 || typeof brush !== "string") return void (moved_from = event);
  const style = {
    interactive: false,
    color: brush ? colour_at(colour_of(brush)) : "#fff",
    weight: 2 * radius() * 2 ** map.getZoom(),
  };
  drawn = { line: L.polyline([], style).addTo(map), points: [], class: brush };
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
  const json = { ...stroke, image: key_of(item), radius: radius() };
  await change_own("/v1/strokes", json, ({ stroke: number }) => {
    strokes.push({ number, image: json.image });
    show_tools();
  });
  if (shown) await show_strokes().catch(say_in_viewer);
  line.remove();
}

// --- Keys ----------------------------------------------------------------------------------------

// It waits for the strokes that are still being stored.
async function undo() {
  await saved();
  const last = own_strokes().at(-1);
  if (!last) return;
  strokes.splice(strokes.indexOf(last), 1);
  await change_own("/v1/strokes", { undo: last.number });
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
  const name = class_of_key(event, own.paint.classes);
  const commands =
    (event.ctrlKey || event.metaKey) && !event.altKey
      ? { z: undo }
      : {
          e: () => take_brush(ERASER),
          m: () => take_brush(MOVER),
          c: () => $("paint-new").focus(),
          o: switch_overlay,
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
  show_tools();
  ask();
  return show_strokes();
}

function leave() {
  if (!shown) return;
  for (const layer of [...Object.values(layers), outline, drawn?.line]) layer?.remove();
  for (const handler of [map.dragging, map.doubleClickZoom]) handler.enable();
  shown = drawn = moved_from = null;
  show_tools();
}

// Returns the tool for view_items().
export function start_painting() {
  show_classes = class_list("paint", "pixels", take_brush);
  ask = assistant({
    path: "/v1/preview",
    status: $("paint-status"),
    question: () => shown && { image: shown.item.name },
    take: show_preview,
  });
  on("own", () => {
    show_tools();
    ask();
  });
  const handlers = { pointerdown: begin, pointermove: move, pointerup: end, pointercancel: end };
  for (const [kind, handler] of Object.entries(handlers))
    $("slide").addEventListener(kind, handler);
  $("slide").addEventListener("contextmenu", (event) => shown && event.preventDefault());
  $("eraser").onclick = () => take_brush(ERASER);
  $("mover").onclick = () => take_brush(MOVER);
  $("undo-stroke").onclick = undo;
  $("brush-size").oninput = $("opacity").oninput = show_tools;
  return { id: "painting", enter, leave, press };
}
