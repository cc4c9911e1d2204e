// SPDX-License-Identifier: Apache-2.0
//
// The map of the trained model below the brush, so that a person paints on the mistakes of what is
// measured. It comes from a result of that model, or else from a prediction of this one image.
import { place_of } from "../tasks/applying.js";
import { $, get_json } from "../asking.js";
import { assistant } from "../tasks/assistant.js";
import { found_layer, regions_in } from "../viewer/layers.js";
import { train } from "../models/model_actions.js";
import { has_new_strokes } from "../common/own_labels.js";
import { attempt, name_of_model, on, project, task_of_model } from "../common/project.js";
import { with_notices } from "../common/records.js";
import { options_to_count, scale_for } from "../tasks/result_options.js";
import { beside_map } from "../models/verdict.js";
import { say_in_viewer } from "../viewer/viewer.js";
import { place } from "../common/views.js";

const DECISIVE = ["model", "objects", "least_area", "pixel_size", "default_pixel_size"];
const GRID = 512; // a smaller move on a slide needs no new map

function suitable_model() {
  const { model } = project;
  const task = model && task_of_model(model);
  return task && task !== "classify" && [task, "use"].includes(place.task) ? model : null;
}

function kept_outlines(json, item) {
  const { result } = project;
  const is_same = (one) => one.file === item.file && `${one.upload}` === `${item.upload}`;
  const suits =
    result &&
    !(result.regions || result.reading) &&
    result.folder === item.folder &&
    DECISIVE.every((key) => (result[key] || 0) === (json[key] || 0));
  return suits ? result.items.find(is_same)?.outlines : undefined;
}

// `show` takes the layer, or null while there is none, and the box of a slide that it covers.
// `changed` is called when the person chooses another overlay. Returns is_chosen(), and update(),
// which takes the image as viewer.js shows it, with `focus` and `is_slide`, and returns the former.
export function model_overlay(show, changed) {
  let wanted = null; // the `key` and `json` of the question, and the image's `info`
  const is_chosen = () => Boolean(suitable_model()) && $("overlay").value === "model";
  const take = ({ outlines, box }, key) =>
    key === wanted?.key &&
    show(found_layer(regions_in(outlines, wanted.info), project.model.colour_of), box);
  const ask = assistant({
    path: "v1/outlines",
    status: $("paint-status"),
    question: () => wanted?.json,
    take: (answer, json) => take(answer, JSON.stringify(json)),
  });

  function show_panel(model) {
    $("overlay-choice").hidden = !model;
    $("paint-train").hidden = !model || !has_new_strokes();
    $("overlay").options[0].text = model ? `What ${name_of_model(model)} finds` : "";
    $("paint-verdict").replaceChildren(
      is_chosen() ? beside_map(model, with_notices(model).verdict) : "",
    );
  }

  function question_for(model, { item, info, focus, is_slide }) {
    const json = { model: model.number, image: item.file, ...place_of(item) };
    Object.assign(json, scale_for({ folder: item.folder, pixel_size: 0 }));
    if (model.unit === "pixel" && task_of_model(model) === "count")
      Object.assign(json, options_to_count());
    const kept = kept_outlines(json, item);
    if (is_slide && !kept) json.at = focus?.map((at) => GRID * Math.round(at / GRID));
    return { key: JSON.stringify(json), json, info, kept };
  }

  function update(shown) {
    const model = suitable_model(),
      before = wanted;
    show_panel(model);
    wanted = shown && is_chosen() ? question_for(model, shown) : null;
    if (wanted && wanted.key !== before?.key) {
      const { kept, key } = wanted;
      show(null, null);
      if (kept) get_json(kept).then((outlines) => take({ outlines }, key), say_in_viewer);
      else ask();
    }
    return is_chosen();
  }

  $("overlay").onchange = () => {
    show(null, null);
    changed();
    $("slide").focus();
  };
  $("paint-train").onclick = () => {
    $("viewer").close();
    attempt(train);
  };
  on("model", () => ($("overlay").value = "model"));
  return { is_chosen, update };
}
