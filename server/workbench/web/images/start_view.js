// SPDX-License-Identifier: Apache-2.0
//
// The start screen: the project's images, and the tasks.
import { $, make } from "../asking.js";
import { thumbnail } from "../common/cards.js";
import { own, own_item } from "../common/own_labels.js";
import { change_settings, has_marks, on, project } from "../common/project.js";
import { view_items } from "../viewer/viewer.js";
import { TASKS, is_shown, show_view } from "../common/views.js";
import { button, count_of, spread } from "../common/words.js";

const SHOWN = 8;

// A project has one kind of labels at a time; those of the other kind are kept.
export function suit_settings(task) {
  const suit = (settings) => {
    const has_maps = task === "measure" || task === "count";
    if (task === "count") settings.per = "object";
    else if (task !== "use" && settings.per === "object") settings.per = "";
    if (has_maps && !settings.own && has_marks()) {
      if (task === "measure") settings.per = "pixel";
    } else if (has_maps && own.paint.painted.length && settings.own !== "pixels") {
      settings.replaced = settings.recipe.labels ?? settings.replaced;
      delete settings.recipe.labels;
      settings.own = "pixels";
    } else if (task === "classify" && settings.own === "pixels") {
      settings.own = own.labels.size ? "images" : "";
      if (!settings.own && settings.replaced) settings.recipe.labels = settings.replaced;
    }
    if (task === "classify" && settings.per === "pixel") settings.per = "";
    return settings;
  };
  const suited = suit(structuredClone(project.settings));
  if (JSON.stringify(suited) !== JSON.stringify(project.settings)) change_settings(suit);
}

function task_card([task, { name, about, steps }]) {
  const begin = () => {
    suit_settings(task);
    show_view(Object.keys(steps)[0], task);
  };
  const way = Object.values(steps).map((step, i) => `${i + 1}\u00a0${step}`);
  return button(
    { id: `task-${task}` },
    begin,
    make("b", {}, name),
    make("span", {}, about),
    make("span", { class: "soft" }, way.join(" · ")),
  );
}

let shown = "";
function show() {
  const names = own.images ?? [];
  const items = spread(names, SHOWN).map(own_item);
  $("start-title").textContent = names.length
    ? `Your ${count_of(names.length, "image")}`
    : "There are no images yet";
  const key = JSON.stringify([items, project.settings.recipe]);
  if (!is_shown("start") || key === shown) return;
  shown = key;
  $("start-sheet").replaceChildren(
    ...items.map((item, i) => thumbnail(item, () => view_items(items, i, {}))),
  );
}

export function start_start_view() {
  $("tasks").append(...Object.entries(TASKS).map(task_card));
  for (const what of ["own", "view"]) on(what, show);
}
