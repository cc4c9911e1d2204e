// SPDX-License-Identifier: Apache-2.0
//
// The tasks, the views that are their steps, and the address of each, so that Back works.
import { $ } from "../asking.js";
import { tell } from "./project.js";

export const TASKS = {
  classify: {
    name: "Classify images",
    about: "Teach a model to give each image a class, such as a grade or a species.",
    steps: {
      images: "Images",
      sort: "Labels",
      specimens: "Specimens",
      model: "Model",
      classify: "Results",
      study: "Study",
    },
  },
  measure: {
    name: "Measure areas",
    about: "Paint a few strokes on each phase or tissue, and get area fractions with intervals.",
    steps: {
      images: "Images",
      paint: "Paint",
      specimens: "Specimens",
      model: "Model",
      classify: "Area fractions",
      study: "Study",
    },
  },
  count: {
    name: "Count objects",
    about: "Paint a few cells or particles, and get their counts, levels and positive share.",
    steps: {
      images: "Images",
      paint: "Paint",
      specimens: "Specimens",
      model: "Model",
      classify: "Objects",
      study: "Study",
    },
  },
  use: {
    name: "Use a model",
    about: "Apply a model of yours, or the file of a colleague, to new images.",
    steps: { model: "Model", classify: "Results", study: "Study" },
  },
};

// The `task` is null on the start screen and under Project.
export const place = { task: null, view: null };

// What the open task learns from masks, as `fragtrain auto --per` names it; nothing for classes.
export const unit_of_task = () => ({ measure: "pixel", count: "object" })[place.task];

export const is_shown = (name) => place.view === name;

const address_of = ({ task, view }) => `#/${task ? `${task}/` : ""}${view === "start" ? "" : view}`;

function enter(task, view) {
  Object.assign(place, { task, view });
  for (const one of document.querySelectorAll("main > section")) one.hidden = one.id !== view;
  for (const part of document.querySelectorAll("[data-for]"))
    part.hidden = !part.dataset.for.split(" ").includes(task);
  tell("view");
}

// A view that the task lacks is shown in the first task that has it.
export function show_view(view, task = place.task) {
  const has_it = (name) => Object.hasOwn(TASKS[name]?.steps ?? {}, view);
  const wanted = { task: [task, ...Object.keys(TASKS)].find(has_it) ?? null, view };
  if (address_of(wanted) !== location.hash)
    history[place.view ? "pushState" : "replaceState"](null, "", address_of(wanted));
  enter(wanted.task, view);
}

// Brings a control to the front, wherever it is.
export function show_control(selector) {
  const control = document.querySelector(selector);
  show_view(control.closest("main > section").id);
  control.closest("details")?.setAttribute("open", "");
  control.focus();
}

// Returns whether the page's address names a view.
export function follow_address() {
  const [first, second] = location.hash.slice(2).split("/");
  if (Object.hasOwn(TASKS, first) && Object.hasOwn(TASKS[first].steps, second))
    enter(first, second);
  else if (location.hash === "#/") enter(null, "start");
  else if (first === "project" && !$("project-tab").hidden) enter(null, "project");
  else return false;
  return true;
}

// While a dialog is open, Back only closes it.
addEventListener("popstate", () => {
  if (!place.view || /^#\w/.test(location.hash)) return;
  const dialogs = document.querySelectorAll("dialog[open]");
  if (!dialogs.length) return void (follow_address() || show_view("start"));
  for (const dialog of dialogs) dialog.close();
  history.pushState(null, "", address_of(place));
});
