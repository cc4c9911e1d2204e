// SPDX-License-Identifier: Apache-2.0
//
// The view Classify: new images in, their classes out.
import { $, get_json, make } from "./asking.js";
import { show_count } from "./counting.js";
import { dropped_files, limit_text, upload, when_chosen } from "./dropping.js";
import { is_model, open_model } from "./model_actions.js";
import {
  attempt,
  choose_model,
  colours_of_model,
  item_for,
  name_of_model,
  on,
  project,
  remember,
  remembered,
  work_file,
} from "./project.js";
import { show_answers } from "./result_table.js";
import { running, start_task } from "./task.js";
import { accuracy_text } from "./verdict.js";
import { show_view } from "./views.js";
import {
  command_details,
  count_of,
  for_page,
  list_button,
  note_items,
  option,
  refill,
  sorted_into,
  swatch,
  time_text,
} from "./words.js";

const MOST_NOTES = 20;

const place_of = ({ upload: number, folder }) => (number ? { upload: number } : { folder });

// A model of whole images has never learned which part of one shows its class.
const has_shares = (made) => made?.unit !== "image" && made?.unit !== "group";

const classify = (images) =>
  start_task({
    do: "classify",
    model: project.model.number,
    shares: has_shares(project.model),
    ...images,
  });

// `files` may be a promise.
const classify_files = (files) =>
  attempt(async () => {
    if (running() || $("drop").disabled)
      throw new Error("Wait for the task that is running, or stop it.");
    if (is_model(await files)) return open_model(await files);
    if (!project.model) throw new Error("Train a model first, or open one.");
    await classify(await upload(await files));
  });

let shown = null; // the result

function show_list() {
  const lines = project.results.map((one) =>
    make(
      "li",
      {},
      list_button(
        { "aria-current": one.number === shown?.number },
        () => attempt(() => choose_result(one.number)),
        one.folder === "." ? "All images" : (one.folder ?? time_text(one.when)),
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
  $("drop").hidden = !model;
  $("with-model").replaceChildren(
    ...models
      .map((one) => option(one.number, `${name_of_model(one)}: ${accuracy_text(one)}`))
      .reverse(),
  );
  if (!model) return;
  $("with-model").value = model.number;
  const { headline = "It is not known how good this classifier is.", summary = [] } =
    model.verdict ?? {};
  $("model-grade").textContent = for_page([headline, summary[0] ?? ""].join(" ").trim()).text;
  $("model-grade").dataset.grade = model.grade ?? "unknown";
  $("drop-limit").textContent =
    `Files of up to ${limit_text()} are copied. Folders among your images are read in place.`;
  $("in-place").replaceChildren(
    option("", "A folder among your images …"),
    ...folders.map((one) => option(one, one === "." ? "All of them" : one)),
  );
  $("again").textContent = `Classify with ${name_of_model(model)}`;
  $("again").hidden = shown?.model === model.number;
}

function show_notes({ hidden }, { left_out, warnings, notes, images }) {
  const lacking = left_out
    .slice(0, MOST_NOTES)
    .map(({ image, reason }) => `not classified: ${image}: ${reason}`);
  if (left_out.length > MOST_NOTES)
    lacking.push(`not classified: ${left_out.length - MOST_NOTES} more; classes.json lists all`);
  const passed = hidden ? [`${count_of(hidden, "hidden file")} passed over`] : [];
  if (images.every((row) => row.check) && images.some((row) => !(row.unfamiliar > 1)))
    passed.push(
      "the model's test was too small or too weak to call any of these answers sure; " +
        "the least sure come first",
    );
  const plain = (texts) => texts.map((text) => for_page(text).text).filter((text) => text);
  $("found-notes").replaceChildren(
    ...note_items([...lacking, ...plain(warnings)], [...plain(notes), ...passed]),
  );
}

// Without a number: the one from before a reload, or the newest.
export async function choose_result(number = Number(remembered("result"))) {
  const result = project.results.find((one) => one.number === number) ?? project.results.at(-1);
  if (!result) return;
  remember("result", result.number);
  const found = await get_json(work_file(`results/${result.number}/classes.json`));
  if (Number(remembered("result")) !== result.number) return;
  const { classes } = found;
  const made = project.models.find((one) => one.number === result.model);
  const colour_of = colours_of_model(made, classes);
  const of_pixels = found.images.some((row) => row.pixels),
    of_groups = !found.images.some((row) => row.geojson);
  const items = found.images.map((row) => ({
    ...item_for(row.image, place_of(result)),
    ...row,
    colour_of,
    entry: null,
    shares: of_pixels || has_shares(made) ? row.shares : undefined,
    outlines: row.geojson && work_file(row.geojson),
    outlines_name: row.geojson?.split("/").at(-1),
  }));
  shown = result;
  $("found").hidden = false;
  $("zip").hidden = of_groups;
  $("found-count").hidden = !of_pixels;
  const doubtful = items.filter((item) => item.check).length;
  $("found-title").textContent =
    `${count_of(items.length, of_groups ? "group" : "image")}, classified by ` +
    name_of_model(made ?? { number: result.model }) +
    (doubtful ? `; ${doubtful} to check` : "");
  $("found-counts").replaceChildren(
    ...[...sorted_into(of_pixels ? [] : items, (item) => item.class)].map(([name, own]) =>
      make("span", {}, swatch(colour_of(name)), `${name}: ${own.length}`),
    ),
  );
  Object.assign($("points"), {
    href: work_file(`results/${result.number}/points.csv`),
    download: `points-${result.number}.csv`,
  });
  Object.assign($("csv"), {
    href: work_file(`results/${result.number}/classes.csv`),
    download: `classes-${result.number}.csv`,
  });
  Object.assign($("zip"), {
    href: `${project.files}outlines.zip?result=${result.number}`,
    download: `outlines-${result.number}.zip`,
  });
  $("found-more").replaceChildren(command_details(project.work, result.command));
  show_notes(result, found);
  show_answers(items);
  show_list();
  show_model();
  if (of_pixels)
    await show_count({ number: result.number, classes, colour_of, place: place_of(result) });
  $("found").dataset.result = result.number;
}

// Files may be dropped anywhere on the page.
function start_dropping() {
  const has_files = (event) => event.dataTransfer.types.includes("Files");
  let is_ours = false; // a thumbnail is dragged
  document.ondragstart = () => void (is_ours = true);
  document.ondragend = () => void (is_ours = false);
  document.ondragover = (event) => {
    if (is_ours || !has_files(event)) return;
    event.preventDefault();
    document.body.classList.add("dropping");
  };
  document.ondragleave = () => document.body.classList.remove("dropping");
  document.ondrop = (event) => {
    if (is_ours || !has_files(event)) return;
    event.preventDefault();
    document.body.classList.remove("dropping");
    show_view("classify");
    classify_files(dropped_files(event.dataTransfer));
  };
}

export function start_classify_view() {
  start_dropping();
  when_chosen($("pick-files"), $("files"), classify_files);
  when_chosen($("pick-folder"), $("files-of-folder"), classify_files);
  $("in-place").onchange = () => {
    const folder = $("in-place").value;
    $("in-place").value = "";
    if (folder) attempt(() => classify({ folder }));
  };
  $("again").onclick = () => attempt(() => classify(place_of(shown)));
  $("with-model").onchange = () => attempt(() => choose_model(Number($("with-model").value)));
  on("model", show_model);
  on("results", show_list);
}
