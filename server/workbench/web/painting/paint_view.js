// SPDX-License-Identifier: Apache-2.0
//
// The view Paint: the images of the folder and measured ones, which open with a brush.
import { $, get_json, make } from "../asking.js";
import { card, show_growing } from "../common/cards.js";
import { note_items } from "../common/notices.js";
import { change_own, note_on_replacing, own, own_item } from "../common/own_labels.js";
import { start_painting } from "./painting.js";
import { address, has_marks, key_of, on, project } from "../common/project.js";
import { suit_settings } from "../images/start_view.js";
import { view_items } from "../viewer/viewer.js";
import { is_shown, place } from "../common/views.js";
import { count_of, is_confirmed, scale_text } from "../common/words.js";

let painting,
  shown = ""; // what the sheet was made from

const strokes_text = (authors) =>
  `has strokes${authors ? ` by ${authors.replaceAll(" ", ", ")}` : ""}`;

const DROPPED = "(dropped)"; // as in strokes.h

// An image from outside the folder. Its name is the one that the commands know.
function measured_item(key) {
  const [top, upload, ...rest] = key.split("/");
  const place = top === DROPPED ? { upload, file: rest.join("/") } : { folder: ".", file: key };
  return { key, name: `measured images/${key}`, ...place };
}

const all_items = () => [...own.images.map(own_item), ...own.paint.measured.map(measured_item)];

// What a person must know before strokes on an image of a result go into the training.
async function cautions_for(item) {
  const { pixel_size, default_pixel_size, reading, model } = item.result;
  const { micrometres_per_pixel: stated } = await get_json(address("image", item));
  const measured = pixel_size || stated || default_pixel_size,
    learned = project.settings.recipe.pixel_size || stated;
  const is_other = measured && !(Math.abs(learned / measured - 1) < 0.01);
  return [
    has_marks() && "After a stroke, the training uses your strokes instead of masks or outlines.",
    project.models.find(({ number }) => number === model)?.file &&
      "Strokes cannot change an imported model; they train a new one.",
    reading && "The training reads this image as it reads the others, not as set under Advanced.",
    is_other &&
      `This image was measured with ${scale_text(measured)}, but the training will read it ` +
        `${learned ? `with ${scale_text(learned)}` : "without a scale"}.`,
  ].filter((text) => text);
}

// Opens an image of a result with the brush.
export async function paint_on(item) {
  const cautions = await cautions_for(item);
  if (cautions.length && !(await is_confirmed(cautions.join(" "), "Paint on it"))) return;
  const folder = item.upload ? `${DROPPED}/${item.upload}` : item.folder;
  const image = key_of({ folder, name: item.file });
  const index = () => all_items().findIndex((one) => key_of(one) === image);
  const open = () => {
    if (index() < 0) throw new Error("The training leaves this file out; see Images, Left out.");
    view_items(all_items(), index(), painting);
  };
  return index() < 0 ? change_own("v1/measured", { image }, open) : open();
}

function show() {
  if (!own.images || $("viewer").open) return;
  const painted = new Set(own.paint.painted);
  const items = all_items();
  const card_of = (item, i) =>
    card(
      item,
      () => view_items(items, i, painting),
      painted.has(key_of(item))
        ? make("span", { class: "corrected" }, strokes_text(own.paint.authors[key_of(item)]))
        : "",
    );
  $("paint-title").textContent =
    `${count_of(items.length, "image")}, ${painted.size || "none"} of them with strokes`;
  $("paint-notes").replaceChildren(
    ...note_items(
      own.paint.notes,
      [note_on_replacing("pixels")].filter((text) => text),
    ),
  );
  const key = JSON.stringify([
    project.settings.folder,
    project.settings.recipe.channels,
    own.images,
    own.paint.painted,
    own.paint.measured,
    own.paint.authors,
  ]);
  if (key === shown) return;
  shown = key;
  show_growing($("paint-sheet"), items, card_of, $("paint-sheet").childElementCount);
}

// Counting needs no names, so a project without classes gets its two at once.
function add_usual_classes() {
  if (place.task !== "count" || !is_shown("paint") || !own.paint) return;
  suit_settings(place.task);
  const { classes } = own.paint;
  if (classes.some((name) => name !== "object")) return;
  for (const to of ["object", "background"].slice(classes.length))
    change_own("v1/classes", { of: "pixels", to });
}

export function start_paint_view() {
  on("view", add_usual_classes);
  painting = { ...start_painting(), close: show };
  on("own", show);
}
