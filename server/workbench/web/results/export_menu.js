// SPDX-License-Identifier: Apache-2.0
//
// The Export menu: all that can be saved of the result, the model and the labels that are shown.
import { $, make } from "../asking.js";
import { counted_points } from "../viewer/counting.js";
import { own } from "../common/own_labels.js";
import { attempt, name_of_model, on, project, work_file } from "../common/project.js";
import { entries_of_study } from "../study/study_view.js";
import { start_task } from "../tasks/task.js";
import { button, file_name } from "../common/words.js";

let awaited = null; // the `number` of the export that this tab has asked for, and its `link`

// An entry has an `id`, a `title`, and the `href` and `name` of its file, or else why it `lacks`
// one. If it has a `task`, that must make the file first, and `href` takes the task's number.
function element_of({ id, title, about, href, name: ending, task, lacks }) {
  const name = file_name(`${project.name}-${ending}`);
  const text = [make("b", {}, title), make("span", { class: "soft" }, lacks || about)];
  const run = () =>
    attempt(async () => {
      $("exports").close();
      $("exported").replaceChildren();
      const [bits, author, licence] = ["bits", "author", "licence"].map((key) =>
        $(`export-${key}`).value.trim(),
      );
      const json = { do: "export", bits: Number(bits), author, licence, ...task };
      const link = (number) => make("a", { href: href(number), download: name }, name);
      await start_task(json, ({ number }) => (awaited = { number, link: link(number) }));
    });
  const attributes = { id: `export-${id}` };
  if (lacks) return make("li", {}, button({ ...attributes, disabled: "" }, null, ...text));
  if (task) return make("li", {}, button({ ...attributes, download: name }, run, ...text));
  return make("li", {}, make("a", { ...attributes, href, download: name }, ...text));
}

function entries_of_result(result) {
  if (!result)
    return [{ id: "table", title: "Tables and images", lacks: "Use a model on images first." }];
  const { number, of_pixels, of_groups, has_maps, columns: has_objects } = result;
  const has_points = of_pixels && !has_objects;
  const figures = has_objects ? "Counts" : "Area fractions";
  const query = `?result=${number}`;
  const { folder, recipe } = project.settings;
  const has_specimens = result.suits_studies && result.folder === folder && recipe.group;
  const maps = (kind) => ({
    name: `${kind}-${number}.zip`,
    href: has_maps
      ? `${project.files}${kind}.zip${query}`
      : () => `${project.files}${kind}.zip${query}`,
    task: !has_maps && { form: "maps", result: number },
  });
  return [
    {
      id: "table",
      title: of_pixels ? `${figures} of each image` : "Classes and probabilities",
      about: `A CSV table, with ${of_pixels ? "a row for each" : "your labels and reviews"}.`,
      href: `${project.files}classes.csv${query}`,
      name: `${has_objects ? "counts" : of_pixels ? "areas" : "classes"}-${number}.csv`,
    },
    has_objects && {
      id: "objects",
      title: "Each object",
      about: "A CSV table with its size, its shape and its levels in every channel.",
      href: `${project.files}objects.csv${query}`,
      name: `objects-${number}.csv`,
    },
    has_points && {
      id: "specimens",
      title: "Area fractions of each specimen",
      about: "A CSV table, not corrected. The step Study adds verdicts and intervals.",
      href: `${project.files}specimens.csv${query}`,
      name: `specimens-${number}.csv`,
      lacks: !has_specimens && "The step Study names the specimens, and has this table.",
    },
    has_points && {
      id: "fractions",
      title: "Area fractions with intervals",
      about: "A CSV table, corrected by your points.",
      href: `${project.files}fractions.csv${query}`,
      name: `fractions-${number}.csv`,
      lacks: !counted_points() && "Count points first.",
    },
    has_points && {
      id: "count",
      title: "Report of the point count",
      about: "One page with these area fractions and their Methods.",
      href: `${project.files}count.html${query}`,
      name: `count-${number}.html`,
      lacks: !counted_points() && "Count points first.",
    },
    of_pixels && {
      id: "labels",
      title: "Label images",
      about:
        `The class of each pixel${has_objects ? " and the number of each object" : ""} ` +
        "for ImageJ, with a table of the values.",
      ...maps("labels"),
    },
    !of_groups && {
      id: "overlays",
      title: "Overlays",
      about: "With a legend, and a scale bar if the scale is known.",
      ...maps("overlays"),
    },
    !of_groups && {
      id: "outlines",
      title: "Outlines for QuPath",
      about: "A GeoJSON file for each image.",
      href: `${project.files}outlines.zip${query}`,
      name: `outlines-${number}.zip`,
    },
    has_points && {
      id: "points",
      title: "The random points",
      about: "Their places, with the classes of those that were counted.",
      href: work_file(`results/${number}/points.csv`),
      name: `points-${number}.csv`,
    },
  ];
}

function entries_of_labels() {
  const table = (id, title, name, href = work_file(name)) => ({
    id,
    title,
    about:
      project.shared && id !== "proposals"
        ? "A CSV table with the author of each."
        : "A CSV table.",
    href,
    name,
  });
  const has_corrections =
    project.settings.own !== "images" && Object.keys(project.corrections).length > 0;
  return [
    own.labels.size > 0 && table("sorted", "Your labels", "sorted.csv"),
    own.labels.size > 0 &&
      own.sort.has_proposals &&
      table("proposals", "Labels and proposals", "proposals.csv", `${project.files}proposals.csv`),
    has_corrections && table("corrections", "Corrected labels", "corrections.csv"),
    project.reviewed.length > 0 && table("reviewed", "Reviewed predictions", "reviewed.csv"),
  ];
}

// QuPath, Fiji and ilastik run only maps.
function obstacle_to(form, { unit, views, settings: { per, recipe } }) {
  if (unit === "pixel" && per === "object" && recipe.contrast !== "none")
    return "Other programs cannot repeat its contrast. Take the outlines of a result instead.";
  if (form === "portable") return unit === "group" && "A model of patients is not one graph.";
  if (form === "qupath" && unit === "object") return "Take the outlines of a result instead.";
  if (!views || views.of_tiles) return false;
  const shown = views.scales.findLast((scale) => scale.shown || !scale.network);
  return !shown.tile && "This program needs a map, but the model sees only whole images.";
}

function entries_of_model(model) {
  if (!model)
    return [{ id: "report", title: "Report and files", lacks: "Train or open a model first." }];
  const { number, verdict, held_out } = model;
  const stem = file_name(model.name || `model-${number}`);
  const for_host = (form, title, about) => ({
    id: form,
    title,
    about,
    href: (made) => `${project.files}export.zip?export=${made}`,
    name: `${stem}-${form}.zip`,
    task: { form, model: number, tile_map: form !== "portable" },
    lacks: obstacle_to(form, model),
  });
  return [
    {
      id: "report",
      title: "Report",
      about: "One page with the test and the Methods.",
      href: work_file(`models/${number}/report.html`),
      name: `${stem}.html`,
    },
    verdict && {
      id: "verdict",
      title: "Test results",
      about:
        `${"mean_iou" in verdict ? "The IoU" : "Sensitivity and specificity"} of each class, ` +
        "with intervals if enough specimens were tested.",
      href: `${project.files}verdict.csv?model=${number}`,
      name: `${stem}-test.csv`,
    },
    held_out && {
      id: "held-out",
      title: "Answers in the test",
      about: "A CSV table, with a row for each.",
      href: work_file(`models/${number}/held-out.csv`),
      name: `${stem}-answers.csv`,
    },
    {
      id: "weights",
      title: "For a colleague's workbench",
      about: "One file, with the verdict.",
      href: `${project.files}model.safetensors?model=${number}`,
      name: `${stem}.safetensors`,
    },
    for_host("qupath", "For QuPath", "A pixel classifier; README.txt says where it goes."),
    for_host("bioimageio", "For Fiji and ilastik", "A package of bioimage.io."),
    for_host("portable", "For Python", "An ONNX file that takes raw images."),
  ];
}

// The `href` and the `download` of a link to the table of the result that is shown.
export function usual_export() {
  const [{ href, name }] = entries_of_result(project.result);
  return { href, download: file_name(`${project.name}-${name}`) };
}

// Only the first `usual` entries are in view at once.
function section(title, entries, usual = 1) {
  const items = entries.filter((entry) => entry).map(element_of);
  const list = (some) => make("ul", { class: "exports" }, ...some);
  const rest = items.splice(usual);
  const summary = make("summary", {}, `${rest.length} more`);
  if (!items.length) return [];
  const folded = rest.length ? make("details", {}, summary, list(rest)) : "";
  return [make("h3", {}, title), list(items), folded];
}

function open_menu() {
  const { model } = project;
  const choices = $("bits-choice");
  $("export-lists").replaceChildren(
    make(
      "div",
      {},
      ...section("Study", entries_of_study(), 2),
      ...section("Results", entries_of_result(project.result)),
      ...section("Labels", entries_of_labels()),
    ),
    make(
      "div",
      {},
      ...section(model ? name_of_model(model) : "Model", entries_of_model(model)),
    ),
  );
  const column = $("export-lists").lastElementChild;
  (column.querySelector("details") ?? column).append(choices);
  choices.hidden = !model;
  $("exports").showModal();
}

// Call when the export with that number has succeeded. A browser may block a download that
// begins long after the click, so the link stays in view.
export function take_export(number) {
  if (awaited?.number === number) {
    $("exported").replaceChildren(
      "Your export is ready. If your browser has not saved it, click ",
      awaited.link,
    );
    awaited.link.click();
  }
  awaited = null;
}

export function start_export_menu() {
  $("export").onclick = open_menu;
  on("view", () => $("exported").replaceChildren());
}
