// SPDX-License-Identifier: Apache-2.0
//
// What makes, opens, names and tests models, and the settings of the next training.
import { $ } from "../asking.js";
import { upload, when_chosen } from "../tasks/dropping.js";
import {
  attempt,
  change_settings,
  choose_model,
  has_marks,
  learns_pixels,
  load_project,
  name_of_model,
  on,
  project,
  saved,
  send,
} from "../common/project.js";
import { suit_settings } from "../images/start_view.js";
import { start_task } from "../tasks/task.js";
import { is_shown, place, show_view, unit_of_task } from "../common/views.js";
import { is_confirmed, option, scale_text } from "../common/words.js";

const paints_objects = ({ own, per } = project.settings) => per === "object" && own === "pixels";
const trains_network = ({ per, network } = project.settings) =>
  learns_pixels() && !paints_objects() && (network || per === "object");
const can_use_grid = () =>
  Boolean(project.grid) && (learns_pixels() ? trains_network() : !project.settings.from_scratch);

export async function train() {
  suit_settings(place.task);
  await saved();
  await start_task({ do: "train", grid: can_use_grid(), title: project.name });
  show_view("model");
}

// Whether dropped files are a model, and not images.
export const is_model = (files) =>
  files.some(({ name }) => name.endsWith(".safetensors")) && files.length <= 2;

export async function open_model(files) {
  await start_task({ do: "open", upload: (await upload(files)).upload });
}

// The project's scale was set for its own folder, and must not overrule the files of another.
const scale_of = ({ folder }) =>
  folder === project.settings.folder && project.settings.recipe.pixel_size;

const test = (images) =>
  start_task({
    do: "test",
    model: project.model.number,
    pixel_size: Number($("test-pixel-size").value) || scale_of(images) || 0,
    ...images,
  });

function show_grid() {
  $("grid-note").textContent = "";
  if (project.grid)
    $("grid-note").textContent = can_use_grid()
      ? `Training sends your images to ${project.grid}. Its operator and workers can read them ` +
        (project.shared
          ? "until the grid is turned off under Project."
          : "until the training is complete, or you remove its job there.")
      : `${learns_pixels() ? "A quick classifier" : "A model from random weights"} is trained on ` +
        "this machine, not on the grid.";
  $("invite").textContent = project.grid ? "Train on this machine" : "Use a grid's invitation …";
  $("invite").hidden = project.shared;
  $("privacy").hidden = can_use_grid();
}

async function take_invitation(file) {
  let invitation = null;
  try {
    if (file) invitation = JSON.parse(await file.text()) ?? {};
  } catch {
    throw new Error(`${file.name} is no invitation; ask the operator of the grid for an owner's.`);
  }
  Object.assign(project, await send("v1/invitation", { json: { invitation } }));
  show_grid();
}

function show_settings() {
  const { from_scratch, minutes, encoder, per, own, network } = project.settings;
  $("begin").value = from_scratch ? "scratch" : "encoder";
  $("minutes").value = minutes;
  $("network-choice").hidden = per === "object" || (!learns_pixels() && !unit_of_task());
  $("objects-note").hidden = per !== "object";
  $("objects-note").textContent = trains_network()
    ? "A network learns the objects from your masks or outlines. That takes up to about ten " +
      "minutes, and the first time it downloads ResNet-18 (45 MiB)."
    : "A quick classifier learns from your strokes, and objects that touch are split by shape.";
  $("begin").parentElement.hidden = paints_objects();
  $("network").value = network ? "network" : "";
  $("network-note").hidden = $("network-download").hidden = $("network-choice").hidden || !network;
  const { pixel_size } = project.settings.recipe;
  $("test-scale-note").textContent = pixel_size
    ? `If these files state no pixel size, type it. The project has ${scale_text(pixel_size)}.`
    : "";
  $("encoder").value = encoder;
  $("encoder-choice").hidden = from_scratch || project.shared || per === "object";
  const has_encoder = project.models.some(
    ({ file, settings: its }) => !file && !its.from_scratch && !its.encoder && its.per !== "object",
  );
  $("download-note").hidden = $("encoder-choice").hidden || Boolean(encoder) || has_encoder;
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
    network: $("network").value === "network",
    encoder: $("encoder").value.trim().replace(/^DINOv2-S$/i, ""),
    per: unit_of_task() ? project.settings.per : $("per").value,
  };
  change_settings((settings) => Object.assign(settings, values));
}

function show_folders() {
  const others = project.folders.filter((one) => one !== "." && one !== project.settings.folder);
  $("test-in-place").replaceChildren(
    option("", "A folder of the project …"),
    ...others.map((one) => option(one)),
  );
}

async function rename() {
  const { number } = project.model;
  await send(`v1/models/${number}`, { json: { name: $("model-name").value.trim() } });
  await load_project();
  await choose_model();
}

async function remove() {
  if (
    !(await is_confirmed(`Delete ${name_of_model(project.model)}? Its results stay.`, "Delete it"))
  )
    return;
  await send(`v1/models/${project.model.number}`, { method: "DELETE" });
  await load_project();
  await choose_model();
}

export function start_model_actions() {
  $("train").onclick = () => attempt(train);
  $("remove-model").onclick = () => attempt(remove);
  on("images", show_settings);
  on("view", () => is_shown("model") && show_settings());
  on("images", show_folders);
  for (const id of ["begin", "minutes", "encoder", "per", "network"])
    $(id).onchange = save_settings;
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
