// SPDX-License-Identifier: Apache-2.0
//
// What makes, opens, names and tests models, and the settings of the next training.
import { $ } from "./asking.js";
import { upload, when_chosen } from "./dropping.js";
import {
  attempt,
  change_settings,
  choose_model,
  has_marks,
  learns_pixels,
  load_project,
  on,
  project,
  send,
} from "./project.js";
import { start_task } from "./task.js";
import { show_view } from "./views.js";
import { option } from "./words.js";

const can_use_grid = () =>
  Boolean(project.grid) && !learns_pixels() && !project.settings.from_scratch;

export async function train() {
  await start_task({ do: "train", grid: can_use_grid() });
  show_view("model");
  $("model-tab").focus();
}

// Whether dropped files are a model, and not images.
export const is_model = (files) =>
  files.some(({ name }) => name.endsWith(".safetensors")) && files.length <= 2;

export async function open_model(files) {
  await start_task({ do: "open", upload: (await upload(files)).upload });
}

const test = (images) => start_task({ do: "test", model: project.model.number, ...images });

function show_grid() {
  $("grid-note").textContent = "";
  if (project.grid)
    $("grid-note").textContent = can_use_grid()
      ? `Training sends your images to ${project.grid}. Its operator and workers can read them ` +
        "until you remove the job there."
      : "Pixels and random weights are trained on this machine, not on the grid.";
  $("invite").textContent = project.grid ? "Train on this machine" : "Use a grid's invitation …";
  $("privacy").hidden = can_use_grid();
}

async function take_invitation(file) {
  let invitation = null;
  try {
    if (file) invitation = JSON.parse(await file.text()) ?? {};
  } catch {
    throw new Error(`${file.name} is no invitation; ask the operator of the grid for an owner's.`);
  }
  Object.assign(project, await send("/v1/invitation", { json: { invitation } }));
  show_grid();
}

function show_settings() {
  const { from_scratch, minutes, encoder, per, own } = project.settings;
  $("begin").value = from_scratch ? "scratch" : "encoder";
  $("minutes").value = minutes;
  $("encoder").value = encoder;
  $("encoder-choice").hidden = from_scratch;
  $("download-note").hidden = from_scratch || Boolean(encoder);
  let units = [option("", "image"), option("group", "patient or specimen")];
  if (has_marks()) units = [option("", "fragment"), option("pixel")];
  $("per").replaceChildren(...(own === "pixels" ? [option("", "pixel")] : units));
  $("per").value = [...$("per").options].some(({ value }) => value === per) ? per : "";
  show_grid();
}

function save_settings() {
  const values = {
    from_scratch: $("begin").value === "scratch",
    minutes: Number($("minutes").value),
    encoder: $("encoder").value.trim(),
    per: $("per").value,
  };
  change_settings((settings) => Object.assign(settings, values));
}

function show_folders() {
  const others = project.folders.filter((one) => one !== "." && one !== project.settings.folder);
  $("test-in-place").replaceChildren(
    option("", "A folder among your images …"),
    ...others.map((one) => option(one)),
  );
}

async function rename() {
  const { number } = project.model;
  await send(`/v1/models/${number}`, { json: { name: $("model-name").value.trim() } });
  await load_project();
  await choose_model();
}

export function start_model_actions() {
  on("images", show_settings);
  on("images", show_folders);
  for (const id of ["begin", "minutes", "encoder", "per"]) $(id).onchange = save_settings;
  for (const id of ["open-model", "open-first"])
    when_chosen($(id), $("model-input"), (files) => attempt(() => open_model(files)));
  when_chosen($("test-folder"), $("test-input"), (files) =>
    attempt(async () => test(await upload(files))),
  );
  $("test-in-place").onchange = () => {
    const folder = $("test-in-place").value;
    $("test-in-place").value = "";
    if (folder) attempt(() => test({ folder }));
  };
  when_chosen($("invite"), $("invitation"), ([{ file }]) => attempt(() => take_invitation(file)));
  $("invite").onclick = () =>
    project.grid ? attempt(() => take_invitation(null)) : $("invitation").click();
  $("model-name").onchange = () => attempt(rename);
}
