// SPDX-License-Identifier: Apache-2.0
//
// The classes that a person names, each with its key. Labels and Paint have a list each.
import { $, make } from "../asking.js";
import { change_own, own } from "./own_labels.js";
import { choose_model, colour_of, in_order, load_project, tell } from "./project.js";
import { button, is_confirmed, list_button, option, refresh, swatch } from "./words.js";

const KEYS = [..."1234567890"];

export const key_mark = (index) => (KEYS[index] ? make("kbd", {}, KEYS[index]) : "");

// The name that a key stands for, if any. The digit's place counts, whatever the keyboard prints.
export function class_of_key({ code, key, ctrlKey, metaKey, altKey }, names) {
  if (ctrlKey || metaKey || altKey) return undefined;
  return names[KEYS.indexOf(/^Digit(\d)$/.exec(code)?.[1] ?? key)];
}

async function rename_class(of, from, to) {
  const merges = of === "images" && own.sort.classes.includes(to);
  const question = `All labels of "${from}" become "${to}". That cannot be undone.`;
  if (merges && !(await is_confirmed(question, "Merge them"))) return;
  await change_own("v1/classes", { of, from, to }, () => tell("renamed"));
  in_order(() => load_project().then(() => choose_model()));
}

function start_renaming(line, of, from, done) {
  const field = make("input", { "aria-label": `New name of ${from}; none removes it` });
  field.value = from;
  field.onblur = done;
  field.onkeydown = (event) => {
    const to = field.value.trim().normalize();
    if (event.key === "Enter" && to !== from) rename_class(of, from, to);
    if (event.key !== "Enter" && event.key !== "Escape") return;
    event.preventDefault();
    field.blur();
  };
  line.replaceChildren(field);
  field.select();
}

// `prefix` begins the ids of the list, its form and its field. `of` is "images" or "pixels", and
// `use` takes the name of a class that was clicked; a new class of pixels is used at once. Returns
// a function that shows [name, count] pairs, and which one is current.
export function class_list(prefix, of, use) {
  const list = $(`${prefix}-classes`),
    field = $(`${prefix}-new`);
  let shown = [[], null];

  function line_of([name, count], i) {
    const line = make("li");
    const rename = () => start_renaming(line, of, name, () => setTimeout(show, 0, ...shown));
    line.append(
      list_button(
        { "aria-current": name === shown[1] },
        () => use(name),
        name,
        count,
        key_mark(i),
        swatch(colour_of(name)),
      ),
      button({ class: "rename", title: `Rename or remove ${name}` }, rename, "✎"),
    );
    return line;
  }

  function show(classes, current = null) {
    shown = [classes, current];
    if (list.querySelector("input:focus")) return;
    refresh(list, classes.map(line_of));
    field.list.replaceChildren(...classes.map(([name]) => option(name)));
  }

  // The focus stays in the field, so the next name can be typed too, whatever it begins with.
  const { placeholder } = field;
  field.onblur = () => (field.placeholder = placeholder);
  field.form.onsubmit = (event) => {
    event.preventDefault();
    const to = field.value.trim().normalize();
    field.value = "";
    field.placeholder = "Next name, or Esc to finish";
    if (to) change_own("v1/classes", { of, to }, () => of === "pixels" && use(to));
  };
  return show;
}
