// SPDX-License-Identifier: Apache-2.0
//
// What the views share about a task that applies a model to images.
import { get_json } from "../asking.js";
import { task_of_model } from "../common/project.js";
import { has_old_scale, options_to_count, scale_for } from "./result_options.js";
import { start_task } from "./task.js";
import { time_text } from "../common/words.js";

export const place_of = ({ upload, folder }) => (upload ? { upload: Number(upload) } : { folder });

// A model of whole images has never learned which part of one shows its class, unless they are
// tiles of the new images.
export const has_shares = (made, { tile }) =>
  tile > 0 || !["image", "group"].includes(made?.unit);

// With the options of that result, as far as they suit the model. `begun` is as in start_task().
export async function measure_again(result, model, begun) {
  const { name, regions, reading, folder, compute_all } = result;
  const scale = has_old_scale(result) ? scale_for({ folder, pixel_size: 0 }) : result;
  const { pixel_size, default_pixel_size } = scale;
  const { classes } = await get_json(`v1/models/${model.number}`);
  const tile = model.unit === "image" ? result.tile : undefined;
  const leave_out = result.leave_out?.filter((one) => classes.includes(one));
  const same = { name, regions, reading, pixel_size, default_pixel_size, compute_all, tile };
  const task = { do: "classify", model: model.number, again: result.number, ...place_of(result) };
  if (result.objects || task_of_model(model) === "count")
    Object.assign(same, options_to_count(model));
  await start_task({ ...task, ...same, leave_out, shares: has_shares(model, same) }, begun);
}

export const name_of_result = ({ name, folder, when }) =>
  name || (folder === "." ? "All images" : (folder ?? time_text(when)));
