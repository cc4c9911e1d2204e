// SPDX-License-Identifier: Apache-2.0
//
// The scale and the other options with which a model is applied, on the left of the last view.
import { $, make } from "../asking.js";
import { for_page } from "../common/notices.js";
import { is_background } from "../common/own_labels.js";
import { change_settings, name_of_model, on, project, task_of_model } from "../common/project.js";
import { ask_for_scale } from "../viewer/scaling.js";
import { place, show_control } from "../common/views.js";
import { button, scale_text, swatch } from "../common/words.js";

let result = null; // that is shown
let origin = ""; // what the fields were filled from
let counted_for = 0; // the model for which the tick of objects was set
let is_typed = false; // the person has changed the scale since

const takes_tile = () => project.model?.unit === "image";

const typed_in = (field) => field && field.value.trim().replace(field.placeholder, "");

// What is not given is undefined, and the keys have the order of their fields.
function reading_of(text_of) {
  const given = project.reading.map(({ key }) => [key, text_of(key)]).filter(([, text]) => text);
  return given.length ? Object.fromEntries(given) : undefined;
}

function fill_advanced({ reading, tile, compute_all = false }) {
  const field = ({ key, help }) => {
    const value = reading?.[key] ?? "";
    const input = make("input", { id: `new-${key}`, value, placeholder: "as in training" });
    const hint = make("small", {}, help);
    return make("label", {}, key[0].toUpperCase() + key.slice(1), input, hint);
  };
  $("new-reading").replaceChildren(...project.reading.map(field));
  $("new-tile").value = tile ?? "";
  $("new-compute-all").checked = compute_all;
  $("new-options").open ||= Boolean(reading) || compute_all || tile !== undefined;
}

// A message of a prediction, and a button if one of these fields is its remedy.
export function with_remedy(message) {
  const { text } = for_page(message);
  if (message.kind === "overruled_pixel_size")
    return [
      `${text} To use the size that a file states, empty the scale on the left and repeat. For ` +
        "the project's own images, choose that under Images, Set scale.",
    ];
  const { option, value } = message.settings?.find((one) => $(`new-${one.option}`)) ?? {};
  if (!option || (option === "tile" && !takes_tile())) return [text];
  const lead = () => {
    show_control(`#new-${option}`);
    if (option === "tile") $("new-tile").value = value;
    show_again();
  };
  const label = option === "tile" && value > 0 ? `Use tiles of ${value} px` : "Change that";
  return [text, " ", button({}, lead, label)];
}

// The file of a colleague's model brings its own smallest object.
export const options_to_count = ({ file, settings } = project.model ?? {}) => ({
  objects: true,
  least_area: project.settings.least_area || (file && settings.least_area) || undefined,
});

export const set_least_area = (pixels) =>
  change_settings((settings) => void (settings.least_area = pixels));

// Whether a classifier of pixels is to separate its objects.
const splits_objects = () =>
  project.model?.unit === "pixel" &&
  (place.task === "count" || (!$("new-objects").parentElement.hidden && $("new-objects").checked));

export function chosen_options() {
  const unticked = $("counted-classes").querySelectorAll("input:not(:checked)");
  return {
    pixel_size: Number($("new-pixel-size").value) || 0,
    leave_out: splits_objects() ? [] : [...unticked].map(({ value }) => value),
    reading: reading_of((key) => typed_in($(`new-${key}`))),
    tile: takes_tile() && $("new-tile").value ? Math.round($("new-tile").value) : undefined,
    compute_all: $("new-compute-all").checked,
    ...(splits_objects() && options_to_count()),
  };
}

// The scale of dropped images is not passed on to the project's own.
export const scale_of_folder = () => (is_typed || !result?.upload ? {} : { pixel_size: 0 });

// The project's scale was set for its own folder. Elsewhere, it only serves files that state none.
export function scale_for({ folder, pixel_size = chosen_options().pixel_size }) {
  const { settings } = project;
  return folder === settings.folder
    ? { pixel_size: pixel_size || settings.recipe.pixel_size || 0 }
    : { pixel_size, default_pixel_size: settings.recipe.pixel_size };
}

// The size that a person has typed for a result, or 0. Any other was the project's at that time.
const typed_scale = (made) =>
  made && (!made.has_project_scale || made.default_pixel_size) ? (made.pixel_size ?? 0) : 0;

// If so, the project's scale has been corrected since.
export function has_old_scale(made) {
  const used = made.pixel_size || made.default_pixel_size || 0;
  return !typed_scale(made) && used !== (project.settings.recipe.pixel_size ?? 0);
}

function show_again() {
  const { model } = project;
  $("counted-classes").hidden = model?.unit !== "pixel" || splits_objects();
  $("new-least-area").hidden = !splits_objects();
  $("new-least-area").lastElementChild.placeholder =
    (model?.file && model.settings.least_area) || 10;
  if (!result || !model) return;
  const { objects, least_area } = result;
  const { pixel_size = 0, default_pixel_size, leave_out = [], tile, compute_all = false } = result;
  const reading = reading_of((key) => result.reading?.[key]);
  const before = { pixel_size, leave_out, reading, tile, compute_all, objects, least_area };
  Object.assign(before, { default_pixel_size });
  const now = { ...chosen_options(), ...scale_for({ folder: result.folder }) };
  const is_same = JSON.stringify(now) === JSON.stringify(before);
  const is_own = result.model === model.number;
  $("again").hidden = is_same && is_own;
  $("again").classList.toggle("primary", is_own);
  $("again").textContent = `Repeat with ${is_own ? "these settings" : name_of_model(model)}`;
}

// They begin as those of that result. A person's changes stay until another result is shown.
export function show_options(shown) {
  const { model, settings } = project;
  result = shown;
  $("new-scale").hidden = $("new-options").hidden = $("again").hidden = !model;
  $("new-tile").parentElement.hidden = !takes_tile();
  $("new-objects").parentElement.hidden =
    place.task !== "use" || model?.unit !== "pixel" || !model.classes.some(is_background);
  if (!model) return show_again();
  if (model.number !== counted_for) $("new-objects").checked = task_of_model(model) === "count";
  counted_for = model.number;
  const { pixel_size: usual } = settings.recipe;
  $("new-pixel-size").placeholder = usual ? "automatic" : "as each file states it";
  $("new-scale-note").textContent = usual
    ? `The project's ${scale_text(usual)} hold for its own images, and for new files that state ` +
      "no size. A size that you type here holds for every file."
    : "";
  const pixel_size = typed_scale(result);
  const now = JSON.stringify([result?.number, result?.when, pixel_size]);
  const { leave_out = [] } = now === origin ? chosen_options() : (result ?? {});
  if (now !== origin) [$("new-pixel-size").value, is_typed] = [pixel_size || "", false];
  if (now !== origin) fill_advanced(result ?? {});
  origin = now;
  $("measure-scale").hidden = !result || result.of_groups;
  const tick = (name) => {
    const box = make("input", { type: "checkbox", value: name });
    box.checked = !leave_out.includes(name);
    return make("label", { class: "tick" }, box, " ", swatch(model.colour_of(name)), name);
  };
  $("counted-classes").lastElementChild.replaceChildren(
    ...(model.unit === "pixel" ? model.classes.map(tick) : []),
  );
  show_again();
}

export function start_result_options() {
  const take_scale = () => {
    is_typed = true;
    show_again();
  };
  $("new-pixel-size").oninput = take_scale;
  $("counted-classes").onchange = $("new-options").oninput = show_again;
  $("new-objects").onchange = show_again;
  const sizes = document.querySelectorAll("[data-least-area]");
  for (const field of sizes) field.onchange = () => set_least_area(Math.round(field.value));
  on("images", () => {
    for (const field of sizes) field.value = project.settings.least_area || "";
    show_again();
  });
  $("measure-scale").onclick = () =>
    ask_for_scale(result.items, chosen_options().pixel_size, (size) => {
      $("new-pixel-size").value = size ?? "";
      take_scale();
    });
}
