// SPDX-License-Identifier: Apache-2.0
//
// The notes, warnings and errors of the commands, in the words of this page. It reacts to their
// kinds, and names a control where a terminal names an option (docs/reference/events.md).
import { make } from "./asking.js";
import { placed_notices } from "./earlier_notices.js";
import { capitalised, without_paths } from "./project.js";

const SPECIMENS = { name: "Specimens", selector: "#specimen-choices" };
const CLASSES = { name: "Images, The class is in", selector: "#class-from" };
const advanced = (name, key) => ({
  name: `Images, Advanced, ${name}`,
  selector: `[data-key=${key}]`,
});

const CONTROLS = new Map([
  ["contrast", advanced("Contrast", "contrast")],
  ["channels", advanced("Channels", "channels")],
  ["tile", advanced("Edge of a fragment", "tile")],
  ["micrometres-per-pixel", advanced("Resample", "micrometres_per_pixel")],
  ["page", advanced("Page", "page")],
  ["pixel-size", { name: "Scale", selector: "#set-scale" }],
  ["crop", { name: "Images, any image, Crop all images", selector: "#sheet .thumbnail" }],
  ["group", SPECIMENS],
  ["groups", SPECIMENS],
  ["independent", SPECIMENS],
  ["labels", CLASSES],
  ["columns", CLASSES],
]);

// A text of a record, with its data. Wherever a string is needed, it is that text.
export function message_of(text, notice) {
  return { ...notice, toString: () => text };
}

// The record of a command, in which each text that has a notice is such a message.
export function with_notices(record) {
  if (!record) return record;
  const made = { ...record };
  for (const key of ["notes", "warnings", "skipped", "left_out", "verdict"])
    made[key] &&= structuredClone(made[key]);
  for (const notice of placed_notices(made)) {
    const list = made[notice.in];
    const entry = list?.[notice.index];
    if (notice.index === undefined) made[notice.in] &&= message_of(list, notice);
    else if (typeof entry === "string") list[notice.index] = message_of(entry, notice);
    else if (entry) entry.reason = message_of(entry.reason, notice);
  }
  return made;
}

const OPTION = /(?<=^|\s)--([a-z][a-z-]*)/g;
const is_for_terminal = (clause) =>
  clause.search(OPTION) >= 0 || /\bfrag(train)? [a-z]/.test(clause);

// A text without data can only lose its clauses for a command line.
function notice_in(text) {
  const statement = text
    .replace(/: fragtrain [a-z -]+\.$/, ".")
    .split(/(?<=\.) (?=[A-Z])/)
    .map((one, i) => {
      const kept = one.split("; ").filter((clause, k) => i + k === 0 || !is_for_terminal(clause));
      return kept.join("; ").replace(/(?<=[^.])$/, one.endsWith(".") ? "." : "");
    })
    .filter((one) => one)
    .join(" ");
  const settings = [...text.matchAll(OPTION)].map(([, option]) => ({ option }));
  return { statement, remedy: "", settings };
}

// Its `text` without a full stop, and the `control` that is its remedy, if this page has one.
function worded(message) {
  const { statement, remedy, settings } = message.settings ? message : notice_in(String(message));
  const control = settings.map(({ option }) => CONTROLS.get(option)).find((one) => one);
  const text = remedy && !settings.length ? `${statement}; ${remedy}` : statement;
  return { text: capitalised(without_paths(text)), control };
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

const OF_STUDIES = new Map([
  ["specimen", "“The specimen is in”"],
  ["condition", "“The condition is in”"],
  ["table", "“Use a table”"],
  ["factor", "“A second factor is in”"],
  ["within", "“They are the same across”"],
  ["unweighted", "the tick “The fields were centred on their objects”, under Advanced"],
  ["axis", "“Conditions that are numbers”"],
  ["rename", "a name under “For the paper”"],
  ["order", "the order under “For the paper”"],
  ["report", "“Measurements to report”"],
  ["reference", "“Reference”"],
  ["paired", "the tick “Paired”"],
  ["exclude", "its tick in the list of specimens"],
  ["leave-out", "“Classes that count”"],
  ["points", "“Points in all”"],
  ["min-diameter", "“Least diameter”"],
  ["default-pixel-size", "a scale, in the previous step"],
]);

// The view Study has a control for each option, so its messages keep their remedies.
export const for_study = (text) =>
  capitalised(without_paths(text).replace(OPTION, (all, name) => OF_STUDIES.get(name) ?? all));

export function note_items(warnings, notes = []) {
  return [
    ...warnings.map((text) => make("li", { class: "bad" }, sentence(text))),
    ...notes.map((text) => make("li", {}, sentence(text))),
  ];
}
