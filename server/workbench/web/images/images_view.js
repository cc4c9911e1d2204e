// SPDX-License-Identifier: Apache-2.0
//
// The view Images: classes with their thumbnails, corrections, copies, and files that are left out.
import { $, get_json, make, number } from "../asking.js";
import { card, show_growing } from "../common/cards.js";
import { note_items } from "../common/notices.js";
import { own, own_item } from "../common/own_labels.js";
import {
  change_settings,
  class_of,
  colour_of,
  has_marks,
  in_order,
  is_learned,
  item_for,
  key_of,
  load_project,
  on,
  project,
  send,
  tell,
} from "../common/project.js";
import { with_notices } from "../common/records.js";
import { view_items } from "../viewer/viewer.js";
import { is_shown, place, show_view, unit_of_task } from "../common/views.js";
import {
  button,
  count_of,
  list_button,
  refill,
  some_of,
  sorted_into,
  swatch,
} from "../common/words.js";

const FEW = 10; // images of a class

const NO_CLASS = /^(new|train|val|test|unknown|unlabell?ed|unsorted|todo)$/i;

let chosen = { kind: "all" }; // or "class" with its `name`, "corrected", "copies" and so on
let classes = new Map();
let findings = []; // of the survey of the pixels

// The chosen model, if it was made from this folder. Only training opens and compares the images.
const own_model = () =>
  project.model?.settings.folder === project.settings.folder && !project.model.file
    ? project.model
    : null;
const item_of = (name) => item_for(name, { folder: project.settings.folder });
const corrected = () =>
  project.listing.images.filter((row) => row.class && class_of(row) !== row.class);
const is_left_out = (row) => !class_of(row) && Object.hasOwn(project.corrections, key_of(row));
const has_regions = () => has_marks() || project.settings.own === "pixels";

// Then the view lists all images equally, and none is left out for lack of a class.
const ignores_classes = () => !has_marks() && Boolean(unit_of_task() || classes.size < 2);
const all_items = () =>
  ignores_classes()
    ? (own.images ?? []).map((name) => project.by_name.get(name) ?? own_item(name))
    : project.listing.images;

function unusable() {
  const usable = new Set(ignores_classes() ? own.images : []);
  return project.listing.left_out.filter(({ name }) => !usable.has(name));
}

function left_out() {
  const by_hand = project.listing.images
    .filter(is_left_out)
    .map(({ name }) => ({ name, reason: "you have left it out" }));
  const all = [...(own_model()?.skipped ?? []), ...unusable(), ...by_hand];
  return [...new Map(all.map((one) => [one.name, one])).values()].map(({ name, reason }) => ({
    ...item_of(name),
    reason,
  }));
}

// One of each class in turn, so that the first screen shows all.
function interleaved(lists) {
  const items = [];
  for (let i = 0, left = lists; left.length; ++i, left = left.filter((list) => list.length > i)) {
    for (const list of left) items.push(list[i]);
  }
  return items;
}

function filter_button(filter, name, count, ...before) {
  const is_chosen = filter.kind === chosen.kind && filter.name === chosen.name;
  const choose = () => {
    chosen = filter;
    show();
    $("sheet").parentElement.scrollTop = 0;
  };
  return list_button(
    { "aria-current": is_chosen, "data-kind": filter.kind },
    choose,
    name,
    count,
    ...before,
  );
}

function class_line([name, rows]) {
  const is_ignored = project.settings.ignored.includes(name);
  const tick = make("input", { type: "checkbox", "aria-label": `Learn the class ${name}` });
  tick.checked = !is_ignored;
  tick.onchange = () =>
    change_settings((settings) => {
      settings.ignored = settings.ignored
        .filter((one) => one !== name)
        .concat(tick.checked ? [] : [name]);
    });
  return make(
    "li",
    { class: is_ignored ? "ignored" : "" },
    tick,
    filter_button({ kind: "class", name }, name, number(rows.length), swatch(colour_of(name))),
  );
}

function show_lists() {
  refill(
    $("classes"),
    has_regions()
      ? [make("li", { class: "soft" }, "They are drawn on the images.")]
      : classes.size
        ? [...classes].map(class_line)
        : [
            make(
              "li",
              { class: "soft" },
              project.settings.own ? "They are under Labels." : "None yet",
            ),
          ],
  );
  const copies = own_model()?.copies;
  refill(
    $("kinds"),
    [
      filter_button({ kind: "all" }, "All images", number(all_items().length)),
      corrected().length > 0 &&
        filter_button({ kind: "corrected" }, "Corrected", number(corrected().length)),
      project.reviewed.length > 0 &&
        filter_button(
          { kind: "reviewed" },
          "Reviewed predictions",
          number(project.reviewed.length),
        ),
      copies?.length > 0 && filter_button({ kind: "copies" }, "Copies", number(copies.length)),
      left_out().length > 0 &&
        filter_button({ kind: "left out" }, "Left out", number(left_out().length)),
    ]
      .filter((one) => one)
      .map((one) => make("li", {}, one)),
  );
}

function warnings() {
  const {
    listing,
    corrections,
    settings: { folder },
  } = project;
  if (listing.problem || unit_of_task()) return [];
  const keys = new Set(listing.images.map(key_of));
  const unused = Object.keys(corrections).filter(
    (key) => !keys.has(key) && (folder === "." || key.startsWith(`${folder}/`)),
  );
  const ungrouped = listing.images.filter((row) => row.group === null && is_learned(row));
  const learned = [...classes.keys()].filter((name) => !project.settings.ignored.includes(name));
  const odd = learned.filter((name) => NO_CLASS.test(name));
  const twins = [...sorted_into(learned, (name) => name.toLowerCase()).values()].filter(
    (same) => same.length > 1,
  );
  return [
    odd.length > 0 && `if ${some_of(odd)} is no class, remove its tick`,
    twins.length > 0 && `classes differ only by letter case: ${some_of(twins.flat())}`,
    unused.length > 0 && `there are labels of images that are not here: ${some_of(unused)}`,
    ungrouped.length > 0 &&
      `no patient or specimen in ${some_of(ungrouped.map((row) => row.name))}; ` +
        "rename these, leave them out, or choose another place",
  ].filter((text) => text);
}

function show_notes() {
  const { problem, notes } = with_notices(project.listing);
  const lacking = unusable();
  const few = [...classes].filter(
    ([name, rows]) => rows.length < FEW && !project.settings.ignored.includes(name),
  );
  $("no-classes").hidden =
    place.task !== "classify" || !all_items().length || classes.size > 1 || has_marks();
  $("images-notes").replaceChildren(
    ...note_items(
      warnings(),
      [
        project.settings.recipe.labels && problem,
        ...notes,
        ...findings,
        (!problem || project.settings.recipe.channel_files) &&
          lacking.length > 0 &&
          `${count_of(lacking.length, "file")} left out; see Left out`,
        few.length > 0 &&
          !ignores_classes() &&
          `${count_of(few.length, "class has", "classes have")} fewer than ${FEW} images`,
      ].filter((text) => text),
    ),
  );
}

const take_back = ({ path }) =>
  in_order(async () => {
    await send(`v1/reviews?${new URLSearchParams({ path })}`, { method: "DELETE" });
    await load_project();
    tell("reviews");
  });

function image_card(items, index) {
  const item = items[index];
  const name = item.entry && !unit_of_task() && class_of(item.entry);
  const author = name && project.listing.authors[key_of(item)];
  const was = item.entry?.class && name !== item.entry.class ? ` (was ${item.entry.class})` : "";
  return card(
    item,
    () => view_items(items, index),
    name && make("span", { class: was ? "corrected" : "" }, swatch(colour_of(name)), name + was),
    item.group && item.group !== item.file && `specimen ${item.group}`,
    author && `labelled by ${author}`,
    item.reason && make("span", { class: "reason" }, item.reason),
    item.path && make("span", {}, swatch(colour_of(item.class)), item.class),
    item.path && button({ class: "take-back" }, () => take_back(item), "Take the review back"),
  );
}

function show_pairs(matches) {
  const pairs = (own_model()?.copies ?? [])
    .map((pair) => pair.map(item_of))
    .filter((pair) => pair.some(matches));
  const items = pairs.flat();
  $("images-title").textContent = !own_model()
    ? "Copies are looked for when you train"
    : `${count_of(pairs.length, "pair")} of copies. Training keeps each together`;
  show_growing($("sheet"), pairs, (_, i) =>
    make("div", { class: "copies" }, image_card(items, 2 * i), image_card(items, 2 * i + 1)),
  );
}

function chosen_items() {
  const { images } = project.listing;
  if (chosen.kind === "class") return [`of ${chosen.name}`, classes.get(chosen.name) ?? []];
  if (chosen.kind === "corrected") return ["that you have corrected", corrected()];
  if (chosen.kind === "reviewed")
    return [
      "that you have reviewed, and that the next training will learn",
      project.reviewed.map((one) => ({ ...one, name: one.file })),
    ];
  if (chosen.kind === "left out") return ["left out", left_out()];
  if (ignores_classes()) return ["", all_items()];
  if (has_marks()) return ["with masks or outlines", images];
  const kind = project.settings.own ? "that you have sorted into" : "in";
  return [
    `${kind} ${count_of(classes.size, "class", "classes")}`,
    interleaved([...classes.values()]),
  ];
}

// `count` thumbnails at least, so that the page does not jump after a correction.
function show(count = 0) {
  if (!is_shown("images")) return;
  classes = sorted_into(project.listing.images, class_of);
  classes.delete("");
  show_lists();
  show_notes();
  const text = $("find").value.toLowerCase();
  const matches = (item) => item.name.toLowerCase().includes(text);
  if (chosen.kind === "copies") return show_pairs(matches);
  const [title, all] = chosen_items();
  const items = all.filter(matches);
  $("images-title").textContent = `${count_of(items.length, "image")} ${title}`;
  show_growing($("sheet"), items, (_, i) => image_card(items, i), count);
}

let surveyed = "";
async function survey() {
  const { folder, recipe, own: kind, from_scratch } = project.settings;
  const key = JSON.stringify([folder, recipe, kind, from_scratch, project.listing.files.length]);
  if (key === surveyed) return;
  surveyed = key;
  const { pixels } = await get_json("v1/survey").catch(() => ({ pixels: [] }));
  if (key !== surveyed) return;
  findings = pixels;
  if (is_shown("images")) show_notes();
}

export function show_copies() {
  chosen = { kind: "copies" };
  show_view("images");
}

export function start_images_view() {
  on("images", survey);
  for (const what of ["images", "corrections", "model", "own", "reviews", "view"])
    on(what, () => show($("sheet").childElementCount));
  $("find").oninput = () => show();
}
