// SPDX-License-Identifier: Apache-2.0
//
// What the server knows of the project. Views change it here, and listen for changes.
import { is_in_laboratory } from "./access.js";
import { get_json, say_problem, token } from "../asking.js";
import { know_project, sentence } from "./notices.js";
import { with_notices } from "./records.js";

// As GET /v1/project answers; also `listing`, its images `by_name`, and the chosen `model` and
// `result`.
export const project = { listing: null, by_name: new Map(), model: null, result: null };

// "images", "corrections", "own", "renamed", "reviews", "threshold", "models", "model", "results",
// "view", "name", "task", "queue", "removal", or "progress" for any other change of what a step
// lacks.
const changes = new EventTarget();
export const on = (what, listener) => changes.addEventListener(what, () => listener());
export const tell = (what) => changes.dispatchEvent(new Event(what));

// What a reload must not lose, but the project need not keep.
export const remember = (key, value) => sessionStorage.setItem(location.pathname + key, value);
export const remembered = (key) => sessionStorage.getItem(location.pathname + key);

export async function send(path, { method = "POST", json = {}, body, signal } = {}) {
  const headers = { Authorization: `Bearer ${token}` };
  if (!body) headers["Content-Type"] = "application/json";
  const response = await fetch(path, {
    method,
    headers,
    signal,
    body: body ?? JSON.stringify(json),
  });
  const answer = await response.json().catch(() => null); // a proxy answers with a page
  if (answer === null && response.status === 413)
    throw new Error("The server's proxy refuses so much at once; tell the operator.");
  if (answer === null) throw new TypeError(`status ${response.status}`);
  if (!response.ok) throw Object.assign(new Error(answer.detail), { status: response.status });
  return answer;
}

const NO_ANSWER = is_in_laboratory
  ? "The server does not answer. Try again in a moment; all that was shown as saved is kept."
  : "The workbench does not answer. If it has ended, start it again and open " +
    "its new address. All that was shown as saved is kept.";

// What to tell a person about an error of a request.
export function text_of_error(error) {
  return error instanceof TypeError || error.is_unanswered ? NO_ANSWER : sentence(error.message);
}

// Runs what the user has asked for; its error replaces that of the one before.
export async function attempt(work) {
  try {
    say_problem("action", "");
    await work();
  } catch (error) {
    if (error.name === "AbortError") return;
    say_problem("action", text_of_error(error));
    if (error instanceof TypeError) console.error(error);
  }
}

export async function load_project() {
  Object.assign(project, await get_json("v1/project"));
  know_project(project);
  say_problem("away", project.away.map((note) => `Note: ${note}.`).join(" "));
  tell("models");
  tell("results");
}

// The number of a class's colour, which the project keeps; -1 if it has none.
const colours = new Map();
export const colour_of = (name) => colours.get(name) ?? -1;
export function take_colours(more) {
  for (const [name, number] of Object.entries(more)) colours.set(name, number);
}

// A model keeps the colours that it was made with.
export const colours_of_model = (made, classes) => (name) =>
  Object.hasOwn(made?.colours ?? {}, name) ? made.colours[name] : classes.indexOf(name);

export const name_of_model = ({ name, number }) => name || `Model ${number}`;

// --- Images --------------------------------------------------------------------------------------
// An item has a `name`, a `file` in a `folder` or an `upload`, and perhaps a `page` and a `box`.
// If it can be corrected, `entry` is the row of the listing that gives its class.

export async function load_images() {
  const listing = await get_json("v1/images");
  const { folder } = project.settings;
  for (const row of listing.images)
    Object.assign(row, { folder, file: row.file ?? row.name, entry: row });
  Object.assign(project, { listing, corrections: listing.corrections });
  take_colours(listing.colours);
  project.by_name = new Map(listing.images.map((row) => [row.name, row]));
  if (project.model) link_entries(project.model);
  tell("images");
}

// The item for a source of a dataset or an image of `predict`: "a.tif", "a.tif#2#0,0,64,64".
export function item_for(source, place) {
  const known = place.folder === project.settings.folder ? project.by_name : new Map();
  if (known.has(source)) return { ...known.get(source) };
  const [, file, page, box] = /^(.*?)(?:#(\d+))?(?:#(\d+(?:,\d+){3}))?$/s.exec(source);
  const boxed = box ? `#${box}` : "";
  const entry = known.get(file + boxed) ?? known.get(`${file}#0${boxed}`);
  return { name: source, file, page, box: box?.split(",").map(Number), entry, ...place };
}

export function address(kind, { file, folder, upload, page, box, result }, more = {}) {
  // The channels and the last removal are part of it, so that the browser shows no kept image of
  // other channels, or of an earlier file of that name.
  const values = {
    image: file,
    folder,
    upload,
    page: page ?? result?.reading?.page,
    box,
    read_channels: result?.reading?.channels,
    channels: project.settings.recipe.channels,
    joined: project.settings.recipe.channel_files,
    ...project.departures,
  };
  const given = Object.entries({ ...values, ...more }).filter(([, value]) => value !== undefined);
  return `${project.files}${kind}?${new URLSearchParams(given)}`;
}

export const work_file = (path) =>
  `${project.files}work/${path.split("/").map(encodeURIComponent).join("/")}`;

// Changes wait for each other, and training waits for them.
let saving = Promise.resolve();
export const saved = () => saving;
export const in_order = (work) => (saving = saving.then(() => attempt(work)));

// `change` edits the stored settings, which another member may have changed meanwhile.
export const change_settings = (change) =>
  in_order(async () => {
    const json = (await get_json("v1/project")).settings;
    try {
      await change(json);
      project.settings = await send("v1/settings", { json });
    } finally {
      await load_images();
    }
  });

export const learn_from_all = () =>
  in_order(async () => {
    project.settings = await send("v1/all-folders");
    await load_images();
  });

export const has_marks = () => ["mask", "geojson"].includes(project.settings.recipe.labels?.from);
export const learns_pixels = ({ own, per } = project.settings) =>
  own === "pixels" || (has_marks() && ["pixel", "object"].includes(per));

// The task for which a model was made.
export function task_of_model({ unit, settings }) {
  if (unit === "object" || (unit === "pixel" && settings.per === "object")) return "count";
  return unit === "pixel" ? "measure" : "classify";
}

// --- Corrections ---------------------------------------------------------------------------------

export const key_of = ({ key, folder, name }) =>
  key ?? (folder === "." ? name : `${folder}/${name}`);

// With its correction; "" if that leaves it out.
export function class_of(entry) {
  const key = key_of(entry);
  return Object.hasOwn(project.corrections, key) ? project.corrections[key] : entry.class;
}

// The names of the classes that the images have, with their corrections.
export const given_classes = () => new Set(project.listing.images.filter(is_learned).map(class_of));

export const is_learned = (entry) =>
  class_of(entry) !== "" && !project.settings.ignored.includes(class_of(entry));

export const correct = (entry, name) =>
  in_order(async () => {
    // Once there is a model, the row stays, because it tells which class that has seen.
    const is_needless = name && name === entry.class && !project.models.length;
    const json = { image: key_of(entry), class: is_needless ? null : name };
    try {
      project.corrections = await send("v1/corrections", { json });
      delete project.listing.authors[json.image];
    } finally {
      tell("corrections");
    }
  });

// --- Models --------------------------------------------------------------------------------------

const records_of = (rows) =>
  rows?.slice(1).map((cells) => Object.fromEntries(rows[0].map((title, i) => [title, cells[i]])));

// Only whole images have a class of their own.
function link_entries({ items, unit, settings: { folder } }) {
  for (const item of items)
    item.entry = unit === "image" ? item_for(item.source, { folder }).entry : null;
}

// All that it has learned from; those that were tested have an answer.
function items_of({ map, held_out }, { settings: { folder }, corrections }) {
  if (!map) return [];
  const tested = new Map(records_of(held_out).map((row) => [row.name, row]));
  return map.slice(1).map(([name, x, y, source, box, ...columns]) => {
    const item = item_for(source, { folder });
    if (box) item.box = box.split(",").map(Number);
    const key = item.entry && key_of(item.entry);
    const given = Object.hasOwn(corrections, key) ? corrections[key] : item.entry?.class;
    const place = { x: Number(x), y: Number(y) };
    return { ...item, name, class: given ?? "", ...tested.get(name), source, columns, ...place };
  });
}

// Without a number: the one from before a reload, or the newest.
export async function choose_model(number = Number(remembered("model"))) {
  const made = project.models.find((one) => one.number === number) ?? project.models.at(-1);
  if (!made) {
    project.model = null;
    return tell("model");
  }
  remember("model", made.number);
  const model = await get_json(`v1/models/${made.number}`);
  if (Number(remembered("model")) !== made.number) return;
  // Classes without a tick, and images that the user has left out or not painted, are no faults.
  const { skipped = [] } = with_notices(model);
  const intended = made.settings.own ? ["other_class", "no_labels"] : ["other_class"];
  const is_fault = (_, i) => !intended.includes(skipped[i].reason.kind);
  project.model = {
    ...{ choices: [], copies: [], notes: [] }, // a colleague's file has none
    ...model,
    ...made,
    items: items_of(model, made),
    skipped: (model.skipped ?? []).filter(is_fault),
    columns: model.map?.[0].slice(5) ?? [],
    colour_of: colours_of_model(made, model.classes),
  };
  link_entries(project.model);
  tell("model");
}
