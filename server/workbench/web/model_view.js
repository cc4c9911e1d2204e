// SPDX-License-Identifier: Apache-2.0
//
// The view Model: the verdict first, then the mistakes, the map, and labels to correct.
import { $, make } from "./asking.js";
import { card, class_chooser, show_growing } from "./cards.js";
import { show_confusion } from "./confusion.js";
import { curves_of } from "./curves.js";
import { mark_on_map, show_map, start_map } from "./feature_map.js";
import {
  attempt,
  change_settings,
  choose_model,
  class_of,
  is_learned,
  on,
  project,
  work_file,
} from "./project.js";
import { view_items } from "./viewer.js";
import {
  command_details,
  count_of,
  list_button,
  note_items,
  percent,
  refill,
  sentence,
  time_text,
} from "./words.js";

export const accuracy_text = ({ balanced_accuracy: value }) =>
  value === null ? "untested" : percent(value);

function show_list() {
  const lines = project.models.map((one) =>
    make(
      "li",
      {},
      list_button(
        { "aria-current": one.number === project.model?.number, "data-grade": one.grade },
        () => attempt(() => choose_model(one.number)),
        `${one.number}: ${time_text(one.when)}`,
        accuracy_text(one),
      ),
    ),
  );
  refill($("models"), lines.length ? lines.reverse() : [make("li", { class: "soft" }, "None yet")]);
  $("train").textContent = lines.length ? "Train again" : "Train a model";
}

function show_verdict({ verdict, warnings, notes, copies, skipped, choices }) {
  const unbroken = (text) => text.replaceAll(" %", "\u00a0%");
  const [lead, ...rest] = verdict.summary.map(unbroken);
  const asides = [
    copies.length > 0 && `Found and kept together: ${count_of(copies.length, "pair")} of copies.`,
    skipped.length > 0 && `Left out: ${count_of(skipped.length, "image")}.`,
  ].filter((text) => text);
  const cautions = [...verdict.warnings.map(({ text }) => text), ...warnings];
  const found = choices
    .filter(({ topic }) => verdict.found_groups && topic === "groups")
    .map(({ chosen, reason }) => `${chosen}; ${reason}`);
  $("verdict").dataset.grade = verdict.grade;
  $("verdict").replaceChildren(
    make("h2", {}, verdict.headline),
    make("p", { class: "lead" }, lead),
    ...cautions.map((text) => make("p", { class: "bad" }, `⚠ ${unbroken(sentence(text))}`)),
    make("p", { class: "soft" }, rest.join(" ")),
    make("p", {}, verdict.outlook.map(unbroken).join(" ")),
    asides.length ? make("p", {}, `${asides.join(" ")} They are listed under Images.`) : "",
    make("ul", { class: "notes" }, ...note_items([], [...found, ...notes])),
  );
}

// How many images were added, removed or given another class since the model was made.
function changed_images({ items, skipped, verdict }) {
  if (verdict.unit !== "image") return 0;
  const known = new Set([
    ...items.map(({ entry }) => entry?.name),
    ...skipped.map(({ name }) => name),
  ]);
  const added = project.listing.images.filter(
    (row) => is_learned(row) && !known.has(row.name) && !known.has(row.file),
  );
  return (
    added.length + items.filter((item) => !item.entry || class_of(item.entry) !== item.class).length
  );
}

function show_staleness() {
  const { model, settings } = project;
  if (!model) return;
  const changed = changed_images(model);
  const what =
    JSON.stringify(settings) !== JSON.stringify(model.settings)
      ? "The settings have changed"
      : changed && `${count_of(changed, "label has", "labels have")} changed`;
  $("stale").textContent = what
    ? `${what} since this model was made. Train again to use that; your files stay as they are.`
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
  $("chosen-title").textContent = `${count_of(items.length, project.model.verdict.unit)} ${title}`;
  show_growing($("chosen"), items, (item, i) => {
    const one = card(item, () => view_items(items.map(with_answer), i), answer_text(item));
    one.append(class_chooser(item) ?? "");
    return one;
  });
  if (!items.length) $("chosen").append(make("p", { class: "soft" }, empty));
  $("show-doubts").hidden = false;
  mark_on_map(items);
}

function show_doubts() {
  const { items, verdict } = project.model;
  const by_name = new Map(items.map((item) => [item.name, item]));
  const judged = verdict.estimated && !verdict.no_better_than_chance;
  show_chosen(
    "whose label looks wrong",
    verdict.doubtful.map(({ name }) => by_name.get(name)),
    judged ? "The model doubts none of your labels." : "This model cannot judge your labels.",
  );
  if (verdict.doubtful.length) $("chosen-title").append("; the model can be wrong too");
  $("show-doubts").hidden = true;
}

function choose(title, items) {
  show_chosen(title, items);
  $("chosen-title").focus({ preventScroll: true });
  $("chosen").firstElementChild.scrollIntoView({ block: "nearest" });
}

function show_more({ number, choices, command }) {
  const link = (name, text, attributes) =>
    make(
      "a",
      { class: "button", href: work_file(`models/${number}/${name}`), ...attributes },
      text,
    );
  const lines = choices.map(({ topic, chosen, reason }) => `${topic}: ${chosen}; ${reason}`);
  $("model-more").replaceChildren(
    make("h2", {}, `About model ${number}`),
    make(
      "p",
      { class: "buttons" },
      link("report.html", "Open its report", { target: "_blank" }),
      link("held-out.csv", "Download the test", { download: `test-${number}.csv` }),
      link("weights.safetensors", "Download the model", {
        download: `model-${number}.safetensors`,
      }),
    ),
    make(
      "details",
      {},
      make("summary", {}, "What was chosen, and why"),
      make("ul", { class: "notes" }, ...note_items([], lines)),
    ),
    command_details(project.work, command),
  );
}

function show_model() {
  const { model } = project;
  show_list();
  $("judged").hidden = !model;
  if (!model) return;
  show_verdict(model);
  show_staleness();
  $("model-curves").replaceChildren(...curves_of(model.curves));
  $("map-caution").hidden = !model.curves;
  show_confusion(model, choose);
  show_map(model);
  show_doubts();
  show_more(model);
  $("judged").dataset.model = model.number;
}

function show_settings() {
  const { from_scratch, minutes, encoder } = project.settings;
  $("begin").value = from_scratch ? "scratch" : "encoder";
  $("minutes").value = minutes;
  $("encoder").value = encoder;
  $("encoder-choice").hidden = from_scratch;
}

function save_settings() {
  const values = {
    from_scratch: $("begin").value === "scratch",
    minutes: Number($("minutes").value),
    encoder: $("encoder").value.trim(),
  };
  change_settings((settings) => Object.assign(settings, values));
}

export function start_model_view() {
  start_map(choose, (item) => view_items([with_answer(item)], 0));
  on("models", show_list);
  on("model", show_model);
  on("images", show_settings);
  on("images", () => project.model && show_doubts());
  for (const what of ["images", "corrections"]) on(what, show_staleness);
  for (const id of ["begin", "minutes", "encoder"]) $(id).onchange = save_settings;
  $("show-doubts").onclick = show_doubts;
}
