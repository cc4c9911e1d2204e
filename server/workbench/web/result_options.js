// SPDX-License-Identifier: Apache-2.0
//
// The scale and the other options with which a model is applied, on the left of the last view.
import { $, make } from "./asking.js";
import { for_page, settings_of } from "./notices.js";
import { name_of_model, project } from "./project.js";
import { ask_for_scale } from "./scaling.js";
import { show_control } from "./views.js";
import { button, swatch } from "./words.js";

let result = null; // that is shown
let origin = ""; // what the fields were filled from
let is_typed = false; // the person has changed the scale since

const takes_tile = () => project.model?.unit === "image";

// What is not given is undefined, and the keys have the order of their fields.
function reading_of(text_of) {
  const given = project.reading.map(({ key }) => [key, text_of(key)]).filter(([, text]) => text);
  return given.length ? Object.fromEntries(given) : undefined;
}

function fill_advanced({ reading, tile, compute_all = false }) {
  const field = ({ key, help }) => {
    const value = reading?.[key] ?? "";
    const input = make("input", { id: `new-${key}`, value, placeholder: "as in training" });
    const hint = make("small", {}, help.replace(/ \(default.*/, ""));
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
  const { option, value } = settings_of(message).find((one) => $(`new-${one.option}`)) ?? {};
  if (!option || (option === "tile" && !takes_tile())) return [text];
  const lead = () => {
    show_control(`#new-${option}`);
    if (option === "tile") $("new-tile").value = value;
    show_again();
  };
  const label = option === "tile" && value > 0 ? `Use tiles of ${value} px` : "Change that";
  return [text, " ", button({}, lead, label)];
}

export function chosen_options() {
  const unticked = $("counted-classes").querySelectorAll("input:not(:checked)");
  return {
    pixel_size: Number($("new-pixel-size").value) || 0,
    leave_out: [...unticked].map(({ value }) => value),
    reading: reading_of((key) => $(`new-${key}`)?.value.trim()),
    tile: takes_tile() && $("new-tile").value ? Math.round($("new-tile").value) : undefined,
    compute_all: $("new-compute-all").checked,
  };
}

// The scale of dropped images is not passed on to the project's own.
export const scale_of_folder = () =>
  is_typed || !result?.upload ? {} : { pixel_size: project.settings.recipe.pixel_size ?? 0 };

function show_again() {
  const { model } = project;
  if (!result) return;
  const { pixel_size = 0, leave_out = [], tile, compute_all = false } = result;
  const reading = reading_of((key) => result.reading?.[key]);
  const before = { pixel_size, leave_out, reading, tile, compute_all };
  const is_same = JSON.stringify(chosen_options()) === JSON.stringify(before);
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
  $("counted-classes").hidden = model?.unit !== "pixel";
  if (!model) return;
  const { pixel_size } = result?.pixel_size && !result.has_project_scale ? result : settings.recipe;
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
  $("measure-scale").onclick = () =>
    ask_for_scale(result.items, chosen_options().pixel_size, (size) => {
      $("new-pixel-size").value = size ?? "";
      take_scale();
    });
}
