// SPDX-License-Identifier: Apache-2.0
//
// The view Model: the verdict first, then the mistakes, the map, and labels to correct.
import { $, get_json, make } from "../asking.js";
import { card, class_chooser, show_growing } from "../common/cards.js";
import { show_confusion } from "./confusion.js";
import { curves_of } from "../tasks/curves.js";
import { feature_map } from "../sorting/feature_map.js";
import { show_copies } from "../images/images_view.js";
import { sentence } from "../common/notices.js";
import { has_new_strokes } from "../common/own_labels.js";
import {
  attempt,
  choose_model,
  class_of,
  is_learned,
  item_for,
  name_of_model,
  on,
  project,
  work_file,
} from "../common/project.js";
import { show_sample } from "../sorting/sort_view.js";
import { running } from "../tasks/task.js";
import { accuracy_text, show_verdict } from "./verdict.js";
import { view_items } from "../viewer/viewer.js";
import { command_details, count_of, list_button, refill, time_text } from "../common/words.js";

let map;

function show_list() {
  const lines = project.models.map((one) =>
    make(
      "li",
      {},
      list_button(
        { "aria-current": one.number === project.model?.number, "data-grade": one.grade },
        () => attempt(() => choose_model(one.number)),
        one.name || `${one.number}: ${time_text(one.when)}`,
        accuracy_text(one),
      ),
    ),
  );
  refill($("models"), lines.length ? lines.reverse() : [make("li", { class: "soft" }, "None yet")]);
  $("train").textContent = project.models.some(({ file }) => !file)
    ? "Train again"
    : "Train a model";
}

function show_own_verdict(model) {
  const { copies, skipped, choices, verdict, settings, file } = model;
  const asides = [
    copies.length > 0 && `Found and kept together: ${count_of(copies.length, "pair")} of copies.`,
    ...choices
      .filter(({ topic }) => verdict.found_groups && topic === "groups")
      .map(({ chosen, reason }) => `${chosen}: ${reason}`),
  ].filter((text) => text);
  const lacking = `${count_of(skipped.length, "image")} could not be used; see Images, Left out`;
  const actions = {
    open: (name) => view_items([item_for(name, { folder: settings.folder })], 0),
    colour_by: (title) => map.take_way(title),
    recipe: settings.recipe,
    sample: show_sample,
    copies: show_copies,
  };
  const warnings = [...model.warnings, ...(skipped.length ? [lacking] : [])];
  show_verdict($("verdict"), { ...model, warnings }, file ? null : actions, asides);
}

// How many images were added, removed or given another class since the model was made.
function changed_images({ items: all, skipped, unit }) {
  if (unit !== "image") return 0;
  const items = all.filter(({ source }) => !source.startsWith("reviewed predictions/"));
  const known = new Set([
    ...items.map(({ entry }) => entry?.name),
    ...skipped.map(({ name }) => name),
  ]);
  const added = project.listing.images.filter(
    (row) => is_learned(row) && !known.has(row.name) && !known.has(row.file),
  );
  // An image without a label of its own was learned as a reviewed prediction.
  const is_changed = ({ entry, class: name }) =>
    !entry || (class_of(entry) !== name && !(project.reviews && !is_learned(entry)));
  return added.length + items.filter(is_changed).length;
}

// Empty unless training again would learn something else.
export function staleness() {
  const { model, settings } = project;
  if (!model || model.file || !project.listing) return "";
  const key_of = (one) =>
    JSON.stringify({ ...one, knows_specimens: null, least_area: null, positive: null });
  const since = " since this model was made.";
  if (has_new_strokes()) return `The strokes have changed${since}`;
  if (key_of(settings) !== key_of(model.settings)) return `The settings have changed${since}`;
  if (model.unit === "image" && (model.reviews ?? "") !== project.reviews)
    return `Predictions were reviewed${since}`;
  const changed = changed_images(model);
  return changed
    ? `${count_of(changed, "label or name has", "labels or names have")} changed${since}`
    : "";
}

function answer_text(item) {
  if (!item.predicted) return `labelled ${item.class}`;
  return item.predicted === item.class
    ? `${item.class}, recognised`
    : `${item.class}, taken for ${item.predicted}`;
}

const with_answer = (item) => ({
  ...item,
  about: () => [make("p", {}, `In the test: ${answer_text(item)}`)],
});

function show_chosen(title, items, empty = "") {
  $("chosen-title").textContent = `${count_of(items.length, project.model.unit)} ${title}`;
  show_growing($("chosen"), items, (item, i) => {
    const one = card(item, () => view_items(items.map(with_answer), i), answer_text(item));
    one.append(class_chooser(item) ?? "");
    return one;
  });
  if (!items.length) $("chosen").append(make("p", { class: "soft" }, empty));
  $("show-doubts").hidden = false;
  map.mark(items);
}

function show_doubts() {
  const { items, verdict } = project.model;
  if (!items.length) return;
  const by_name = new Map(items.map((item) => [item.name, item]));
  const judged = !["unknown", "chance"].includes(verdict.grade);
  show_chosen(
    `${verdict.on_random_sample ? "of the random sample " : ""}whose label looks wrong`,
    verdict.doubtful.map(({ name }) => by_name.get(name)),
    judged ? "The model doubts none of these labels." : "This model cannot judge your labels.",
  );
  if (verdict.doubtful.length) $("chosen-title").append("; the model can be wrong too");
  $("show-doubts").hidden = true;
}

function choose(title, items) {
  show_chosen(title, items);
  $("chosen-title").focus({ preventScroll: true });
  $("chosen").firstElementChild.scrollIntoView({ block: "nearest" });
}

function show_more(model) {
  const { number, choices, command } = model;
  const lines = choices.map(({ topic, chosen, reason }) =>
    make("li", {}, sentence(`${topic}: ${chosen}; ${reason}`)),
  );
  $("model-name").value = model.name ?? "";
  $("model-name").placeholder = name_of_model({ number });
  $("open-report").href = work_file(`models/${number}/report.html`);
  $("model-more").replaceChildren(
    lines.length
      ? make(
          "details",
          {},
          make("summary", {}, "What was chosen, and why"),
          make("ul", { class: "notes" }, ...lines),
        )
      : "",
    command_details(project.work, command),
  );
}

async function test_section({ number, folder, when, command }, { colour_of }) {
  const found = await get_json(work_file(`tests/${number}/verdict.json`));
  const [box, table] = [make("div", { class: "verdict" }), make("table", { class: "confusion" })];
  show_verdict(box, found);
  show_confusion(table, found.verdict, colour_of);
  const report = {
    class: "button",
    href: work_file(`tests/${number}/report.html`),
    target: "_blank",
  };
  return make(
    "section",
    { "data-test": number },
    make(
      "div",
      { class: "heading" },
      make("h2", {}, `On ${folder ?? "the chosen folder"}, ${time_text(when)}`),
      make("a", report, "Open the report"),
    ),
    box,
    make("div", { class: "wide", tabindex: 0 }, table),
    command_details(project.work, command),
  );
}

// Those of the chosen model; it scrolls to the one with that number.
export async function show_tests(number) {
  const { model, tests } = project;
  const some = tests.filter((test) => test.model === model?.number).reverse();
  const sections = await Promise.all(some.map((test) => test_section(test, model)));
  if (model !== project.model) return;
  $("tests").replaceChildren(...sections);
  $("tests").querySelector(`[data-test="${number}"]`)?.scrollIntoView();
}

function show_map({ items, verdict, columns, colour_of }) {
  map.show(items, [
    ["class", (item) => item.class, colour_of],
    ["specimen", (item) => item.group ?? ""],
    ...(verdict.estimated ? [["answer", (item) => item.predicted ?? "", colour_of]] : []),
    ...columns.map((title, i) => [title, (item) => item.columns[i]]),
  ]);
}

function show_model() {
  const { model } = project;
  show_list();
  $("judged").hidden = !model;
  $("no-model").hidden = Boolean(model) || running() === "train";
  if (!model) return;
  const { items, verdict } = model;
  const choose_cell = (title, name, answer) =>
    choose(
      title,
      items.filter((item) => item.class === name && item.predicted === answer),
    );
  show_own_verdict(model);
  $("model-curves").replaceChildren(...curves_of(model.curves));
  $("map-caution").hidden = !model.curves;
  $("confusion-title").textContent =
    { pixel: "Overlap of each class", object: "What became of the labelled objects" }[model.unit] ??
    "Confusion matrix";
  show_confusion($("confusion"), verdict, model.colour_of, items.length ? choose_cell : null);
  $("model-map").hidden = $("model-images").hidden = !items.length;
  if (items.length) show_map(model);
  show_doubts();
  show_more(model);
  show_tests().catch(({ message }) => $("tests").replaceChildren(message));
  $("judged").dataset.model = model.number;
}

export function start_model_view() {
  map = feature_map("", { choose, open: (item) => view_items([with_answer(item)], 0) });
  on("models", show_list);
  on("model", show_model);
  on("images", () => project.model && show_doubts());
  $("show-doubts").onclick = show_doubts;
}
