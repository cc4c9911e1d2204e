// SPDX-License-Identifier: Apache-2.0
//
// The view Specimens: it asks which images belong together, and shows what each answer would mean.
import { $, make } from "../asking.js";
import { group_choices, groups_by } from "../common/label_choices.js";
import { set_groups } from "./label_controls.js";
import { own, own_item } from "../common/own_labels.js";
import { address, change_settings, on, project } from "../common/project.js";
import { is_shown } from "../common/views.js";
import { button, count_of, refresh, sorted_into, spread } from "../common/words.js";

const MOST_ANSWERS = 4,
  ROWS = 3,
  PER_ROW = 4;

// A map from each value to the files of its rows.
const files_by = (rows, value_of) =>
  new Map(
    [...sorted_into(rows, value_of)].map(([name, some]) => [name, some.map((row) => row.file)]),
  );

function row_of([name, files]) {
  const picture = (file) =>
    make("img", { src: address("thumbnail.jpg", own_item(file)), alt: "", title: file });
  return make(
    "span",
    { class: "specimen" },
    make("span", {}, name),
    ...spread(files, PER_ROW).map(picture),
  );
}

function answer_card({ title, text, groups = new Map(), value }) {
  const { recipe, knows_specimens } = project.settings;
  const is_chosen =
    (knows_specimens || Boolean(recipe.group)) &&
    value.expression === recipe.group &&
    (value.expression !== undefined || value.column === recipe.labels?.columns?.group);
  return button(
    { "aria-pressed": is_chosen, "data-value": JSON.stringify(value) },
    () => change_settings((settings) => set_groups(settings, value)),
    make("b", {}, title),
    make("span", {}, text),
    ...spread([...groups], ROWS).map(row_of),
  );
}

// Those that neither repeat another, nor are the classes themselves.
function answers_by_path(choices, names) {
  const key_of = (groups) =>
    JSON.stringify([...groups.values()].map((some) => some.toSorted()).sort());
  const seen = new Set([key_of(files_by(project.listing.images, (row) => row.class))]);
  return choices
    .filter(({ missed }) => missed === 0)
    .map((choice) => ({ ...choice, groups: groups_by(choice.expression, names) }))
    .filter(({ groups }) => !seen.has(key_of(groups)) && seen.add(key_of(groups)))
    .slice(0, MOST_ANSWERS)
    .map(({ heading, title, groups, value }) => ({
      title:
        `${count_of(groups.size, "specimen")}, by ` +
        `${heading === "Folders" ? "folder" : "file name"}`,
      text:
        title === "Whole path of folders"
          ? "Each innermost folder is one:"
          : `Those with the same ${title.toLowerCase()} of the ` +
            `${heading === "Folders" ? "path" : "name"} belong together:`,
      groups,
      value,
    }));
}

function show() {
  if (!is_shown("specimens")) return;
  const { listing, settings } = project;
  const names = listing.images.length
    ? [...new Set(listing.images.map((row) => row.file))]
    : (own.images ?? []);
  const table = listing.tables.find(({ name }) => name === settings.recipe.labels?.file);
  const has_rows = table || settings.recipe.labels?.table;
  const choices = group_choices(names, table?.columns);
  const value_of = (kind) => choices.find((one) => one.kind === kind).value;
  const stated = files_by(
    listing.images.filter((row) => row.group),
    (row) => row.group,
  );
  const of_table = {
    title: `${count_of(stated.size, "specimen")}, by your table`,
    text: "Each row is one:",
    groups: stated,
    value: { column: settings.recipe.labels?.columns?.group },
  };
  const answers = [
    ...(has_rows && stated.size && !settings.recipe.group ? [of_table] : []),
    ...answers_by_path(choices, names),
    {
      title: "Each is a different specimen",
      text: "No two show the same patient, slide or sample:",
      groups: new Map(names.map((name) => [name, [name]])),
      value: value_of("separate"),
    },
    {
      title: "I do not know",
      text:
        "The training looks for images that belong together, by their looks and " +
        "names. Its verdict is then more cautious.",
      value: value_of("unknown"),
    },
  ];
  refresh($("specimen-choices"), answers.map(answer_card));
}

export function start_specimens_view() {
  for (const what of ["view", "images"]) on(what, show);
}
