// SPDX-License-Identifier: Apache-2.0
//
// The controls that say where classes and groups are, and how images are cut.
import { $, make } from "../asking.js";
import { class_choices, group_choices } from "../common/label_choices.js";
import { read_masks, show_mask_names } from "./mask_names.js";
import { capitalised } from "../common/notices.js";
import { load_own } from "../common/own_labels.js";
import { change_settings, learn_from_all, on, project } from "../common/project.js";
import { unit_of_task } from "../common/views.js";
import { button, count_of, option, some_of } from "../common/words.js";

const OWN_CHOICES = [
  { heading: "Your own labels", text: "Your labels on this page", value: { own: "images" } },
  { heading: "Your own labels", text: "Your strokes on this page", value: { own: "pixels" } },
];

const ORIGINS = {
  folder: "The name of the top folder",
  path: "The names of folders or files",
  mask: "The masks of the images",
  geojson: "The outlines of the images",
  set: "The files themselves",
};

// Selects the choice whose value has the same `key` as `current`, or else shows `otherwise`.
function offer(select, choices, current, key, otherwise, take) {
  const headings = new Map();
  const chosen = choices.findIndex(({ value }) => key(value) === key(current));
  select.replaceChildren(...(chosen < 0 ? [option(-1, otherwise)] : []));
  choices.forEach(({ heading, text }, i) => {
    if (heading && !headings.has(heading)) {
      headings.set(heading, select.appendChild(make("optgroup", { label: heading })));
    }
    (headings.get(heading) ?? select).append(option(i, text));
  });
  select.value = chosen;
  select.onchange = () => {
    const { value } = choices[select.value] ?? {};
    if (value) change_settings((settings) => take(settings, value));
  };
}

// The survey has read only one of the masks, so their values are read again.
async function take_answer(settings, recipe) {
  if (!recipe.labels) {
    Object.assign(settings.recipe, recipe);
    return;
  }
  const { mask } = recipe.labels;
  const read = mask ? (await read_masks(mask, true)).labels : {};
  Object.assign(settings.recipe, recipe, { labels: { ...recipe.labels, ...read } });
  Object.assign(settings, { ignored: [], own: "" });
  if (recipe.group) settings.knows_specimens = true;
  settings.per = unit_of_task() ?? settings.per;
}

// The classes of whole images are of no use for a map.
export const answers_for_task = () =>
  project.listing.question.answers.filter(
    ({ recipe: { labels } }) =>
      !labels || !unit_of_task() || ["mask", "geojson"].includes(labels.from),
  );

function show_question() {
  const { text } = project.listing.question;
  const answers = answers_for_task();
  const answer = ({ text: meaning, recipe }) =>
    make(
      "li",
      {},
      button({}, () => change_settings((all) => take_answer(all, recipe)), capitalised(meaning)),
    );
  $("question").hidden = !answers.length || Boolean(project.settings.own);
  $("question-text").textContent = text;
  $("readings").replaceChildren(...answers.map(answer), $("no-answer"));
  for (const link of document.querySelectorAll("[download='images.csv']"))
    link.href = `${project.files}images.csv`;
}

function offer_classes(names, labels) {
  const key = ({ own, from, expression, file, mask, annotations, table, columns }) =>
    JSON.stringify([own, from, expression, file, mask, annotations, table, columns?.class]);
  const { replaced } = project.settings;
  let otherwise = labels.file ? `The table ${labels.file}` : ORIGINS[labels.from];
  if (labels.from === "folder" && project.listing.problem) otherwise = "Nowhere yet";
  if (labels === project.listing.proposed?.labels)
    otherwise = labels.from ? "As the folders suggest" : "Choose one";
  offer(
    $("class-from"),
    [
      ...(replaced ? [{ text: "As before your own labels", value: replaced }] : []),
      ...class_choices(names, project.listing),
      ...OWN_CHOICES,
    ],
    labels,
    key,
    otherwise,
    async (settings, chosen) => {
      if (chosen.recipe) return take_answer(settings, chosen.recipe);
      const is_unread = chosen.mask && !chosen.values;
      const value = is_unread ? (await read_masks(chosen.mask, true)).labels : chosen;
      settings.ignored = [];
      settings.per = unit_of_task() ?? settings.per;
      settings.own = value.own ?? "";
      if (value.own) {
        settings.replaced = settings.recipe.labels ?? replaced;
        return void delete settings.recipe.labels;
      }
      const same_table = value.file && value.file === labels.file;
      settings.recipe.labels = same_table
        ? { ...value, columns: { ...labels.columns, ...value.columns } }
        : value;
      const { columns } = settings.recipe.labels;
      if (columns && (settings.recipe.group || columns.group === columns.class)) columns.group = "";
    },
  );
}

// `value` is that of a choice of group_choices().
export function set_groups(settings, { expression, column }) {
  const { recipe } = settings;
  settings.knows_specimens = true;
  recipe.group = expression;
  if (recipe.labels?.file)
    recipe.labels.columns = { ...recipe.labels.columns, group: column };
}

function offer_groups(names, { group, labels }, columns) {
  const current = { expression: group, column: labels?.columns?.group };
  const key = ({ expression, column }) => JSON.stringify([expression, column]);
  offer(
    $("group-from"),
    group_choices(names, columns),
    current,
    key,
    "As chosen before",
    set_groups,
  );
  const groups = new Set(project.listing.images.map((row) => row.group).filter((one) => one));
  $("groups-note").textContent = groups.size
    ? `${count_of(groups.size, "specimen")}: ${some_of(groups)}. Each is tested as a whole.`
    : "";
}

function offer_table_and_masks(labels, columns) {
  $("path-choice").hidden = !columns;
  $("path-from").replaceChildren(
    option("", "Find it automatically"),
    ...(columns ?? []).map((one) => option(one)),
  );
  $("path-from").value = labels.columns?.path ?? "";
  $("mask-choice").hidden = labels.from !== "mask";
  $("mask-values").value = Object.entries(labels.values ?? {})
    .map((pair) => pair.join("="))
    .join(", ");
}

const typed = (text) =>
  text.trim() !== "" && Number.isFinite(Number(text)) ? Number(text) : text.trim();

function show_controls() {
  const {
    listing,
    settings: { recipe, folder, own },
    folders,
  } = project;
  const labels = own ? { own } : (recipe.labels ?? listing.proposed?.labels ?? { from: "folder" });
  const images = listing.images.map((row) => row.file);
  const names = [...new Set([...images, ...listing.left_out.map((one) => one.name)])];
  const columns = listing.tables
    .find(({ name }) => name === labels.file)
    ?.columns.filter((one) => one);
  $("folder").replaceChildren(
    ...[...new Set([...folders, folder])].map((one) =>
      option(one, one === "." ? "the whole project" : one),
    ),
  );
  $("folder").value = folder;
  $("all-folders").hidden = folder === ".";
  show_question();
  show_mask_names();
  offer_classes(names, labels);
  offer_groups(images.length ? images : names, recipe, columns);
  offer_table_and_masks(labels, columns);
  for (const field of document.querySelectorAll("[data-key]"))
    field.value = recipe[field.dataset.key] ?? "";
}

export function start_label_controls() {
  const when_changed = (field, change) => {
    field.onchange = () => {
      const { value } = field;
      change_settings((settings) => change(settings, value)).then(load_own);
    };
  };
  when_changed($("folder"), (settings, folder) => Object.assign(settings, { folder }));
  $("all-folders").onclick = learn_from_all;
  when_changed($("path-from"), ({ recipe: { labels } }, path) => {
    labels.columns = { ...labels.columns, path: path || undefined };
  });
  when_changed($("mask-values"), ({ recipe: { labels } }, text) => {
    const pairs = text.split(",").map((pair) => pair.split("="));
    labels.values = Object.fromEntries(
      pairs.map(([name, value = ""]) => [name.trim(), typed(value)]),
    );
  });
  for (const field of document.querySelectorAll("[data-key]")) {
    when_changed(field, ({ recipe }, text) => {
      const is_usual = ["", field.placeholder].includes(text.trim());
      recipe[field.dataset.key] = is_usual ? undefined : typed(text);
    });
  }
  on("view", () => project.listing && show_question());
  // After the thumbnails, because the choices look at every name.
  on("images", () => setTimeout(show_controls));
}
