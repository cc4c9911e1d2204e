// SPDX-License-Identifier: Apache-2.0
//
// The last view of each task: new images in, their classes or area fractions out.
import { add_images } from "../tasks/adding.js";
import { has_shares, name_of_result, place_of } from "../tasks/applying.js";
import { $, get_json, make, number } from "../asking.js";
import { show_count } from "../viewer/counting.js";
import { dropped_files, limit_text, upload, when_chosen } from "../tasks/dropping.js";
import { usual_export } from "./export_menu.js";
import { is_model, open_model } from "../models/model_actions.js";
import { objects_of, threshold_for } from "../viewer/object_columns.js";
import {
  attempt,
  choose_model,
  colours_of_model,
  has_marks,
  in_order,
  item_for,
  load_images,
  load_project,
  name_of_model,
  on,
  project,
  remember,
  remembered,
  send,
  tell,
  work_file,
} from "../common/project.js";
import { with_notices } from "../common/records.js";
import { ask_for_regions } from "../viewer/regions.js";
import {
  chosen_options,
  scale_for,
  scale_of_folder,
  show_options,
  start_result_options,
  with_remedy,
} from "../tasks/result_options.js";
import { class_given, needs_check, review_open_ones, show_answers } from "./result_table.js";
import { use_table } from "../study/study_view.js";
import { running, start_task } from "../tasks/task.js";
import { by_threshold } from "../viewer/threshold.js";
import { accuracy_text, beside_map, headline_of } from "../models/verdict.js";
import { is_shown, place, show_view } from "../common/views.js";
import {
  command_details,
  count_of,
  is_confirmed,
  list_button,
  option,
  refill,
  sorted_into,
  swatch,
} from "../common/words.js";

const MOST_NOTES = 20;

const classify = ({ regions = {}, ...images }) =>
  start_task({
    do: "classify",
    model: project.model.number,
    shares: has_shares(project.model, chosen_options()),
    regions: Object.keys(regions).length ? regions : undefined,
    ...chosen_options(),
    ...images,
    ...scale_for(images),
  });

// Until they have a result, the last images and their regions can be used again.
async function take_images(images, draws = $("regions-first").checked) {
  $("last-images").hidden = false;
  $("last-images").onclick = () => attempt(() => take_images(images, draws || undefined));
  if (!draws) return classify(images);
  const from = place_of(images);
  const { images: files } = await get_json(`v1/new-images?${new URLSearchParams(from)}`);
  if (!files.length) throw new Error("There is no image in that.");
  const result = { ...chosen_options(), ...images, ...scale_for(images) };
  const items = files.map((file) => ({ name: file, file, result, ...from }));
  ask_for_regions(items, (images.regions ??= {}), () => attempt(() => classify(images)));
}

const classify_folder = (folder) => attempt(() => take_images({ folder, ...scale_of_folder() }));
export const classify_all = () => classify_folder(project.settings.folder);

// The dropped folder, or the first of several things.
function name_for(files) {
  const [first, ...others] = new Set(files.map(({ name }) => name.split("/")[0]));
  return [...first].slice(0, 80).join("") + (others.length ? ` and ${others.length} more` : "");
}

// `files` may be a promise.
const classify_files = (files) =>
  attempt(async () => {
    if (running() || $("drop").disabled)
      throw new Error("Wait for the task that is running, or stop it.");
    if (is_model(await files)) return open_model(await files);
    if (!project.model) throw new Error("Train a model first, or open one.");
    await take_images({ ...(await upload(await files)), name: name_for(await files) });
  });

// The result, with its `items`, `of_pixels`, `of_groups` and `colour_of`. If it has objects, it
// also has the `columns` of their table.
let shown = null;

// Of each class in all images together, as the map has it.
function mapped_areas({ classes, images }, left_out = []) {
  const key = images.every((row) => row.um2[classes[0]] !== null) ? "um2" : "pixels";
  const sum = (name) => images.reduce((all, row) => all + row[key][name], 0);
  const whole = classes.reduce((all, name) => all + (left_out.includes(name) ? 0 : sum(name)), 0);
  return classes.map((name) => ({
    name,
    share: left_out.includes(name) || !whole ? null : sum(name) / whole,
    um2: key === "um2" ? sum(name) : null,
  }));
}

// The class that a person has given counts in place of the prediction.
function show_counts() {
  const { items, of_pixels, of_groups, colour_of, model } = shown;
  const doubtful = items.filter(needs_check);
  $("found-title").textContent =
    `${count_of(items.length, of_groups ? "specimen" : "image")}, ` +
    `${of_pixels ? "measured" : "classified"}${shown.regions ? " in drawn regions" : ""} by ` +
    name_of_model(project.models.find((one) => one.number === model) ?? { number: model }) +
    (doubtful.length ? `; ${doubtful.length} to check` : "");
  const classes = sorted_into(of_pixels ? [] : items, (item) => class_given(item) ?? item.class);
  const counts = [...classes].map(([name, own]) => [name, own.length]);
  for (const name of Object.keys(items[0]?.counts ?? {}))
    counts.push([name, items.reduce((sum, item) => sum + item.counts[name], 0)]);
  $("found-counts").replaceChildren(
    ...counts.map(([name, count]) =>
      make("span", {}, swatch(colour_of(name)), `${name}: ${number(count)}`),
    ),
    items[0]?.positive === undefined
      ? ""
      : make("span", {}, `positive: ${number(items.reduce((sum, one) => sum + one.positive, 0))}`),
    items.some(class_given) ? make("span", { class: "soft" }, "with your labels and reviews") : "",
  );
}

// Gives each item what result_table.js needs to confirm or correct its class.
async function add_reviews(items, result, classes) {
  const path = `v1/results/${result.number}/reviews`;
  let reviews = await get_json(path);
  const store = (image, name, is_new) =>
    in_order(async () => {
      reviews = await send(path, { json: { reviews: [{ image, class: name, new: is_new }] } });
      await load_project();
      if (reviews[image]?.is_label) await load_images();
      if (shown) show_counts();
      tell("progress");
    });
  // Further classes follow those of the model, and keep their keys.
  const known = new Set([...classes, ...Object.values(reviews).map((one) => one.class)]);
  for (const item of items) {
    const given = () => (Object.hasOwn(reviews, item.image) ? reviews[item.image] : undefined);
    item.review = {
      classes: () => [...known],
      has_label: Boolean(given()?.is_label),
      given,
      async store(name, is_new) {
        if (name || !given()?.is_label) await store(item.image, name, is_new);
        if (given()) known.add(given().class);
      },
    };
  }
}

// Gives each item the number of its objects above the project's threshold, if that applies.
async function count_positives(items, result, columns = []) {
  const positive = threshold_for(columns);
  const { images } = positive ? await objects_of(result, positive.column) : {};
  const is_above = (value) => value !== null && value > positive.above;
  for (const item of items) {
    item.positive = positive && (images[item.image] ?? []).filter(is_above).length;
  }
}

async function rename_result() {
  const result = shown,
    name = $("result-name").value.trim();
  await send(`v1/results/${result.number}`, { json: { name } });
  result.name = name;
  await load_project();
}

async function remove_result() {
  const images = shown.upload
    ? "Its dropped images are deleted too, unless you have reviewed or painted on some. " +
      "Reviews stay, and are listed under Images."
    : "The images stay.";
  const question =
    `Delete this ` + `result${shown.of_pixels ? ", with its counted points" : ""}? ${images}`;
  const is_studied = project.studies.some(({ ever }) => ever.includes(shown.number));
  const more = is_studied ? " Its studies lose these images, and must be evaluated again." : "";
  if (!(await is_confirmed(question + more, "Delete it"))) return;
  await send(`v1/results/${shown.number}`, { method: "DELETE" });
  await load_project();
  await choose_result();
}

function show_list() {
  const lines = project.results.map((one) =>
    make(
      "li",
      {},
      list_button(
        { "aria-current": one.number === shown?.number },
        () => attempt(() => choose_result(one.number)),
        `${one.number}: ${name_of_result(one)}`,
        count_of(one.images, "image"),
      ),
    ),
  );
  refill(
    $("results"),
    lines.length ? lines.reverse() : [make("li", { class: "soft" }, "None yet")],
  );
}

function show_model() {
  const { model, models, folders } = project;
  $("cannot-classify").hidden = Boolean(model);
  $("drop").hidden = $("with-model").parentElement.hidden = $("model-grade").hidden = !model;
  $("draw-regions").hidden = !model;
  const place_of_drop = $(shown ? "drop-beside" : "drop-instead");
  if (!place_of_drop.contains($("drop"))) place_of_drop.append($("drop"));
  show_options(shown);
  $("with-model").replaceChildren(
    ...models
      .map((one) => option(one.number, `${name_of_model(one)}: ${accuracy_text(one)}`))
      .reverse(),
  );
  if (!model) return;
  $("with-model").value = model.number;
  $("model-grade").textContent = headline_of(with_notices(model).verdict);
  $("model-grade").dataset.grade = model.grade ?? "unknown";
  $("drop-limit").textContent =
    `Files of up to ${limit_text()} are copied. Folders among your images are read in place.`;
  $("in-place").replaceChildren(
    option("", "A folder of the project …"),
    ...folders.map((one) => option(one, one === "." ? "All of them" : one)),
  );
}

function show_notes({ hidden, regions }, record) {
  const found = with_notices(record);
  const { warnings, notes } = found;
  const is_meant = ({ image }) => !regions || regions[image] || regions[item_for(image, {}).file];
  const left_out = found.left_out.filter(is_meant);
  const lacking = left_out
    .slice(0, MOST_NOTES)
    .map(({ image, reason }) => [`Not classified: ${image}: `, ...with_remedy(reason)]);
  if (left_out.length > MOST_NOTES)
    lacking.push([`Not classified: ${left_out.length - MOST_NOTES} more`]);
  const passed = hidden ? [`${count_of(hidden, "hidden file")} passed over`] : [];
  const others = found.left_out.length - left_out.length;
  if (others) passed.push(`${count_of(others, "image")} without a region left out`);
  // The page has a button for points, exports label images with their key, and knows the masks.
  const is_needless = ({ kind }) =>
    ["drawn_points", "label_values"].includes(kind) || (kind === "ignored_masks" && has_marks());
  const plain = (texts) => texts.filter((text) => !is_needless(text)).map(with_remedy);
  $("found-warnings").replaceChildren(
    ...[...lacking, ...plain(warnings)].map((parts) => make("li", { class: "bad" }, ...parts)),
  );
  $("found-notes").replaceChildren(
    ...plain([...notes, ...passed]).map((parts) => make("li", {}, ...parts)),
  );
}

// Without a number: the one from before a reload, or the newest.
export async function choose_result(wanted = Number(remembered("result"))) {
  const result = project.results.find((one) => one.number === wanted) ?? project.results.at(-1);
  if (!result) {
    shown = project.result = null;
    $("found").hidden = true;
    show_model();
    return tell("progress");
  }
  remember("result", result.number);
  const found = await get_json(work_file(`results/${result.number}/classes.json`));
  if (Number(remembered("result")) !== result.number) return;
  const { classes } = found;
  const made = project.models.find((one) => one.number === result.model);
  const colour_of = colours_of_model(made, classes);
  const of_pixels = found.images.some((row) => row.pixels),
    of_groups = !found.images.some((row) => row.geojson);
  const { columns } = found.images[0]?.counts ? await objects_of(result) : {};
  const judged = of_pixels && made && with_notices(await get_json(`v1/models/${made.number}`));
  if (Number(remembered("result")) !== result.number) return;
  const items = found.images.map((row) => ({
    ...item_for(row.image, place_of(result)),
    class: undefined, // a classifier of pixels gives none
    ...row,
    colour_of,
    entry: null,
    shares: of_pixels || has_shares(made, result) ? row.shares : undefined,
    outlines: row.geojson && work_file(row.geojson),
    by_threshold: columns && ((found) => by_threshold({ ...result, columns }, row.image, found)),
    judged: of_pixels && (() => beside_map(made, judged?.verdict)),
    result,
  }));
  if ((await get_json(`v1/results/${result.number}`)).can_review)
    await add_reviews(items, result, classes);
  await count_positives(items, result, columns);
  if (Number(remembered("result")) !== result.number) return;
  shown = project.result = { ...result, items, of_pixels, of_groups, colour_of, columns };
  $("found").hidden = false;
  $("result-name").value = name_of_result(result);
  $("review").hidden = !items[0]?.review;
  $("found-count").hidden = !of_pixels || Boolean(columns);
  $("found-objects").hidden = !columns;
  Object.assign($("save-table"), usual_export());
  $("fractions-title").textContent =
    `Area fractions of ${result.regions ? "the drawn regions" : "all these images"}`;
  show_counts();
  $("found-more").replaceChildren(command_details(project.work, result.command));
  show_notes(result, found);
  show_answers(items);
  show_list();
  show_model();
  if (of_pixels && !columns)
    await show_count({
      number: result.number,
      classes,
      colour_of,
      place: place_of(result),
      result,
      mapped: mapped_areas(found, result.leave_out),
    });
  tell("progress");
  $("found").dataset.result = result.number;
}

// Files may be dropped anywhere on the page.
function start_dropping() {
  const has_files = (event) => event.dataTransfer.types.includes("Files");
  const loaded = new Promise((resolve) => on("loaded", resolve));
  let is_ours = false; // a thumbnail is dragged
  document.ondragstart = () => void (is_ours = true);
  document.ondragend = () => void (is_ours = false);
  document.ondragover = (event) => {
    if (is_ours || !has_files(event)) return;
    event.preventDefault();
    document.body.classList.add("dropping");
  };
  document.ondragleave = () => document.body.classList.remove("dropping");
  document.ondrop = async (event) => {
    if (is_ours || !has_files(event)) return;
    event.preventDefault();
    document.body.classList.remove("dropping");
    const files = await dropped_files(event.dataTransfer);
    await loaded;
    const is_table = files.length === 1 && /\.(csv|tsv|xlsx)$/i.test(files[0].name);
    if (is_shown("study") && is_table) return use_table(files);
    const adds = project.shared ? !is_shown("classify") && !is_shown("study") : is_shown("images");
    if (adds && !is_model(files)) {
      if (!is_shown("start")) show_view("images");
      return add_images(files);
    }
    show_view(is_model(files) && is_shown("model") ? "model" : "classify", place.task ?? "use");
    classify_files(files);
  };
}

export function start_classify_view() {
  start_dropping();
  when_chosen($("pick-files"), $("files"), classify_files);
  when_chosen($("pick-folder"), $("files-of-folder"), classify_files);
  $("in-place").onchange = () => {
    const folder = $("in-place").value;
    $("in-place").value = "";
    if (folder) classify_folder(folder);
  };
  const same_images = () => ({
    ...place_of(shown),
    name: shown.name,
    regions: structuredClone(shown.regions),
  });
  $("again").onclick = () => attempt(() => classify({ ...same_images(), again: shown.number }));
  $("draw-regions").onclick = () => attempt(() => take_images(same_images(), true));
  $("remove-result").onclick = () => attempt(remove_result);
  $("result-name").onchange = () => attempt(rename_result);
  $("review").onclick = review_open_ones;
  start_result_options();
  // Labels, names and the threshold may have changed since the result was shown.
  let is_stale = false;
  const refresh = () => {
    if (!is_stale || !is_shown("classify")) return;
    is_stale = false;
    in_order(choose_result);
  };
  for (const what of ["corrections", "own", "renamed", "reviews", "threshold"])
    on(what, () => (is_stale = Boolean(shown)));
  on("images", () => (is_stale ||= Boolean(shown) && !is_shown("classify")));
  for (const what of ["view", "threshold"]) on(what, refresh);
  on("view", () => is_shown("classify") && show_model());
  $("with-model").onchange = () => attempt(() => choose_model(Number($("with-model").value)));
  on("model", show_model);
  on("results", show_list);
}
