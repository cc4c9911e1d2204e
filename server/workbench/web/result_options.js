// SPDX-License-Identifier: Apache-2.0
//
// The scale and the counted classes with which a model is applied, on the left of the last view.
import { $, make } from "./asking.js";
import { name_of_model, project } from "./project.js";
import { ask_for_scale } from "./scaling.js";
import { swatch } from "./words.js";

let result = null; // that is shown

export function chosen_options() {
  const unticked = $("counted-classes").querySelectorAll("input:not(:checked)");
  return {
    pixel_size: Number($("new-pixel-size").value) || 0,
    leave_out: [...unticked].map(({ value }) => value),
  };
}

function show_again() {
  const { model } = project;
  if (!result) return;
  const { pixel_size = 0, leave_out = [] } = result;
  const is_same = JSON.stringify(chosen_options()) === JSON.stringify({ pixel_size, leave_out });
  const is_own = result.model === model.number;
  $("again").hidden = is_same && is_own;
  $("again").classList.toggle("primary", is_own);
  $("again").textContent = `Repeat with ${is_own ? "these settings" : name_of_model(model)}`;
}

// They begin as those of that result, if the chosen model has made it.
export function show_options(shown) {
  const { model, settings } = project;
  result = shown;
  $("new-scale").hidden = $("again").hidden = !model;
  $("counted-classes").hidden = model?.unit !== "pixel";
  if (!model) return;
  const { pixel_size, leave_out = [] } = result?.model === model.number ? result : settings.recipe;
  $("new-pixel-size").value = pixel_size || "";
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
  $("new-pixel-size").oninput = $("counted-classes").onchange = show_again;
  $("measure-scale").onclick = () =>
    ask_for_scale(result.items, chosen_options().pixel_size, (size) => {
      $("new-pixel-size").value = size ?? "";
      show_again();
    });
}
