// SPDX-License-Identifier: Apache-2.0
//
// Small texts and elements that all views use. Users' text always becomes a text node.
import { $, make, number, quoted } from "./asking.js";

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

// Rounding gives 0 and 100 only to what is exactly that.
export function percent(share) {
  if (share > 0.995 && share < 1) return "> 99\u00a0%";
  return share > 0 && share < 0.005 ? "< 1\u00a0%" : `${Math.round(100 * share)}\u00a0%`;
}

// The controls that stand for options and keys which the commands' messages name.
const CONTROLS = [
  [/--contrast/, "Fragments and pixels, Contrast", "[data-key=contrast]"],
  [/--channels|channels = /, "Fragments and pixels, Channels", "[data-key=channels]"],
  [/--tile|a tile of/, "Fragments and pixels, Edge of a fragment", "[data-key=tile]"],
  [/--micrometres/, "Fragments and pixels, Pixel size", "[data-key=micrometres_per_pixel]"],
  [/key page/, "Fragments and pixels, Page", "[data-key=page]"],
  [/--group|group=|--independent/, "The patient or specimen is in", "#group-from"],
  [/--labels|--columns/, "The class is in", "#class-from"],
  [/--crop/, "any image, Crop all images", "#sheet .thumbnail"],
];
const control_for = (text) => CONTROLS.find(([pattern]) => pattern.test(text)) ?? [];

// The name of a file at the start keeps its letters.
const capitalised = (text) =>
  (/^[a-z]+[ ,]/.test(text) ? text[0].toUpperCase() : text.charAt(0)) + text.slice(1);

// A message of a command, for this page.
export function sentence(text) {
  const [, control] = control_for(text);
  return capitalised(text) + (control ? ` (on this page: Images, ${control})` : "");
}

// The same without its advice for a command line; also the `selector` of the control for that.
export function for_page(message) {
  const is_for_page = (part) => !/(^|\s)--[a-z]|\bfrag(train)? [a-z]/.test(part);
  const text = message
    .replaceAll(/: fragtrain [a-z -]+\.$/g, ".")
    .split(/(?<=\.) (?=[A-Z])/)
    .map((one) => one.split("; ").filter(is_for_page).join("; "))
    .filter((one) => one)
    .map((one) => (one.endsWith(".") ? one : `${one}.`))
    .join(" ");
  return { text: capitalised(text).replaceAll(" %", "\u00a0%"), selector: control_for(message)[2] };
}

// "72 to 91 %"
export const percent_range = ([low, high]) => `${Math.round(100 * low)} to ${percent(high)}`;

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

// A map from each key to its items, sorted by key.
export function sorted_into(items, key_of) {
  const groups = new Map();
  for (const item of items) {
    const key = key_of(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return new Map([...groups].sort(([one], [other]) => (one < other ? -1 : 1)));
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
    if (had_focus) child.querySelector("button").focus();
  });
}

export const option = (value, text = value) => make("option", { value }, text);

// Asks in a dialog; `yes` is the text of the button that agrees.
export function is_confirmed(question, yes) {
  const dialog = $("confirm");
  $("confirm-text").textContent = question;
  dialog.querySelector("[value=yes]").textContent = yes;
  for (const answer of dialog.querySelectorAll("button"))
    answer.onclick = () => dialog.close(answer.value);
  dialog.returnValue = "";
  dialog.showModal();
  return new Promise((resolve) => (dialog.onclose = () => resolve(dialog.returnValue === "yes")));
}

// Whether a key is meant for a field, and not as a command.
export const is_typing = ({ target }) =>
  target.matches("input:not([type=range], [type=checkbox]), select, #confirm *");

export function note_items(warnings, notes = []) {
  return [
    ...warnings.map((text) => make("li", { class: "bad" }, sentence(text))),
    ...notes.map((text) => make("li", {}, sentence(text))),
  ];
}

export function command_details(work, command, ...more) {
  const lines = `cd ${quoted(work)}\n${command.map(quoted).join(" ")}`;
  return make("details", {}, make("summary", {}, "The command"), make("pre", {}, lines), ...more);
}
