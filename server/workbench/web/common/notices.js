// SPDX-License-Identifier: Apache-2.0
//
// Shows the notes, warnings and errors of the commands. These name the page's controls themselves,
// and the page reacts only to their kinds and settings (docs/reference/events.md).
import { make } from "../asking.js";

const advanced = (key) => `[data-key=${key}]`;

// The selectors of the controls to which a button can lead, by the keys of their settings.
const SELECTORS = {
  contrast: advanced("contrast"),
  range: advanced("contrast"),
  bits: advanced("contrast"),
  channels: advanced("channels"),
  channel_files: advanced("channel_files"),
  tile: advanced("tile"),
  micrometres_per_pixel: advanced("micrometres_per_pixel"),
  page: advanced("page"),
  pixel_size: "#set-scale",
  default_pixel_size: "#set-scale",
  crop: "#sheet .thumbnail",
  group: "#specimen-choices",
  groups: "#specimen-choices",
  independent: "#specimen-choices",
  labels: "#class-from",
  columns: "#class-from",
  table: "#class-from",
};

let folders = []; // of the project
let names = {}; // of the controls, by the keys of their settings
export function know_project({ root, work, controls }) {
  folders = [`${work}/joined`, work, root];
  names = controls;
}

// Commands name files by their paths on the server, which mean nothing to a person.
function without_paths(text) {
  const named = folders.reduce((rest, folder) => rest.replaceAll(`${folder}/`, ""), text);
  return folders
    .reduce((rest, folder) => rest.replaceAll(folder, "the project"), named)
    .replaceAll(/(\.\.\/)+\S*?(?=strokes\/|labels\.csv)|\b(uploads|results)\/\d+\//g, "")
    .replace(/\bstudies\/\d+\/plate\.csv/, "the plate map");
}

// The name of a file at the start keeps its letters.
export const capitalised = (text) =>
  (/^[a-z]+[ ,]/.test(text) ? text[0].toUpperCase() : text.charAt(0)) + text.slice(1);

export const shown = (text) => capitalised(without_paths(text));

// Its `text` without a full stop, and the `control` that is its remedy, if this page has one. The
// remedy of a notice with settings is for a terminal, so that control stands for it.
function worded(message) {
  const { statement = String(message), remedy, settings = [] } = message;
  const key = settings
    .map(({ option }) => option.replaceAll("-", "_"))
    .find((one) => one in SELECTORS);
  const text = remedy && !settings.length ? `${statement}; ${remedy}` : statement;
  return { text: shown(text), control: key && { name: names[key], selector: SELECTORS[key] } };
}

// For a list, or after a colon.
export function sentence(message) {
  const { text, control } = worded(message);
  return control ? `${text} (see ${control.name})` : text;
}

// As whole sentences, with the `selector` of the control, for a button.
export function for_page(message) {
  const { text, control } = worded(message);
  const ended = !text || text.endsWith(".") ? text : `${text}.`;
  return { text: ended.replaceAll(" %", "\u00a0%"), selector: control?.selector };
}

export function note_items(warnings, notes = []) {
  return [
    ...warnings.map((text) => make("li", { class: "bad" }, sentence(text))),
    ...notes.map((text) => make("li", {}, sentence(text))),
  ];
}
