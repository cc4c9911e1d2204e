// SPDX-License-Identifier: Apache-2.0
//
// Small texts and elements that all views use. Users' text always becomes a text node.
import { $, make, number, quoted } from "../asking.js";
import { project } from "./project.js";

// As class_colour() in libfrag/image/draw.cc; further hues are a golden angle apart.
const COLOURS = ["#e69f00", "#56b4e9", "#009e73", "#f0e442", "#0072b2", "#d55e00", "#cc79a7"];
export const colour_at = (index) =>
  index < 0 ? "#888888" : (COLOURS[index] ?? `hsl(${(index * 137.5 + 27) % 360}, 55%, 55%)`);

export function swatch(index) {
  const dot = make("span", { class: "swatch" });
  dot.style.background = colour_at(index);
  return dot;
}

export function count_of(count, thing, things = `${thing}s`) {
  return `${number(count)} ${count === 1 ? thing : things}`;
}

// As the commands round.
const whole_percent = (share) =>
  (100 * share).toLocaleString("en", { maximumFractionDigits: 0, roundingMode: "halfEven" });

// Rounding gives 0 and 100 only to what is exactly that.
export function percent(share) {
  if (!Number.isFinite(share)) return "–";
  if (share > 0.995 && share < 1) return "> 99\u00a0%";
  return share > 0 && share < 0.005 ? "< 1\u00a0%" : `${whole_percent(share)}\u00a0%`;
}

const rounded = (value, digits = 3) =>
  value.toLocaleString("en", { maximumSignificantDigits: digits });

export const scale_text = (size) => `${rounded(size, 5)}\u00a0µm per pixel`;

// An area in square micrometres, with the `ends` of its interval if it has one. Its unit suits
// the `largest` of the areas that are compared.
export function area_text(area, ends = null, largest = area) {
  const [unit, name] = largest >= 1e5 ? [1e6, "mm²"] : [1, "µm²"];
  const range = ends ? ` (${ends.map((end) => rounded(end / unit)).join(" to ")})` : "";
  return `${rounded(area / unit)}\u00a0${name}${range}`;
}

// "72 to 91 %"
export const percent_range = (ends) =>
  ends ? `${whole_percent(ends[0])} to ${percent(ends[1])}` : "no interval";

export const file_name = (text) => text.replaceAll(/[<>:"/\\|?*]/g, "_").replace(/^\./, "_");

export const time_text = (seconds) =>
  new Date(1000 * seconds).toLocaleString("en-GB", {
    day: "numeric",
    month: "short",
    hour: "2-digit",
    minute: "2-digit",
  });

// "a, b, c, …"
export const some_of = (values) =>
  [...values].slice(0, 3).join(", ") + ((values.size ?? values.length) > 3 ? ", …" : "");

// Up to `count` items from all parts of the list.
export const spread = (list, count) =>
  list.filter((_, i) => i % Math.max(1, Math.floor(list.length / count)) === 0).slice(0, count);

export const by_numbers = new Intl.Collator("en", { numeric: true }).compare;

// A map from each key to its items, sorted by key.
export function sorted_into(items, key_of, compare = (one, other) => (one < other ? -1 : 1)) {
  const groups = new Map();
  for (const item of items) {
    const key = key_of(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return new Map([...groups].sort(([one], [other]) => compare(one, other)));
}

export function button(attributes, onclick, ...children) {
  return Object.assign(make("button", { type: "button", ...attributes }, ...children), { onclick });
}

// A line of a sidebar's list.
export function list_button(attributes, onclick, name, count, ...before) {
  return button(
    { title: name, ...attributes },
    onclick,
    ...before,
    make("span", { class: "name" }, name),
    make("span", { class: "count" }, count),
  );
}

// Replaces the children, and keeps the keyboard's focus at its place.
export function refill(parent, children) {
  const controls = () => [...parent.querySelectorAll("button, input, select")];
  const focused = controls().indexOf(document.activeElement);
  parent.replaceChildren(...children);
  controls()[focused]?.focus();
}

// The same, but children that look the same stay, so that a click under way is not lost. For those
// whose looks say what they do.
export function refresh(parent, children) {
  const old = [...parent.children];
  if (old.length !== children.length) return refill(parent, children);
  children.forEach((child, i) => {
    if (child.isEqualNode(old[i])) return;
    const had_focus = old[i].contains(document.activeElement);
    old[i].replaceWith(child);
    if (had_focus) (child.querySelector("button") ?? child).focus();
  });
}

export const option = (value, text = value) => make("option", { value }, text);

// Asks in a dialog. The `question` is a text or a list of elements; `yes` is the text of the button
// that agrees.
export function is_confirmed(question, yes, no = "Cancel") {
  const dialog = $("confirm");
  $("confirm-text").replaceChildren(
    ...(Array.isArray(question) ? question : [make("p", {}, question)]),
  );
  dialog.querySelector("[value=yes]").textContent = yes;
  dialog.querySelector("[value='']").textContent = no;
  for (const answer of dialog.querySelectorAll("button"))
    answer.onclick = () => dialog.close(answer.value);
  dialog.returnValue = "";
  dialog.showModal();
  return new Promise((resolve) => (dialog.onclose = () => resolve(dialog.returnValue === "yes")));
}

// Whether a key is meant for a field, and not as a command.
export const is_typing = ({ target }) =>
  target.matches("input:not([type=range], [type=checkbox]), select, #confirm *");

// A letter is never a command, because a person may have begun to type a class.
export const is_letter = ({ key, ctrlKey, metaKey }) =>
  /^\p{L}$/u.test(key) && !ctrlKey && !metaKey;

// Space still presses a button that has the focus, unless that is an image.
export const presses_button = ({ key, target }) =>
  key === " " && target.matches("button:not(.thumbnail), summary");

export function command_details(work, command, ...more) {
  if (project.shared) return make("div"); // its members have no command line
  const lines = `cd ${quoted(work)}\n${command.map(quoted).join(" ")}`;
  return make("details", {}, make("summary", {}, "The command"), make("pre", {}, lines), ...more);
}
