// SPDX-License-Identifier: Apache-2.0
//
// Leads through a task: its numbered steps, what each still lacks, and the main button.
import { $, make } from "./asking.js";
import {
  join_files,
  lacks_page,
  offer_to_join,
  sees_all_dyes,
  unjoin_files,
} from "./images/channel_choice.js";
import { classify_all } from "./results/classify_view.js";
import { counted_points } from "./viewer/counting.js";
import { answers_for_task } from "./images/label_controls.js";
import { train } from "./models/model_actions.js";
import { staleness } from "./models/model_view.js";
import { are_means, threshold_for } from "./viewer/object_columns.js";
import {
  change_own,
  has_new_strokes,
  has_small_sample,
  is_background,
  own,
} from "./common/own_labels.js";
import {
  attempt,
  choose_model,
  given_classes,
  has_marks,
  is_learned,
  on,
  project,
  task_of_model,
} from "./common/project.js";
import { options_to_count } from "./tasks/result_options.js";
import { sample_state, show_sample } from "./sorting/sort_view.js";
import { lack_of_study } from "./study/study_view.js";
import { running } from "./tasks/task.js";
import { TASKS, is_shown, place, show_control, show_view, unit_of_task } from "./common/views.js";
import { button, count_of, refill, some_of, sorted_into } from "./common/words.js";

const LEAST_LABELS = 3, // of a class
  LEAST_PAINTED = 3;

const press = (id) => () => $(id).click();
const suits = (model) => [task_of_model(model), "use"].includes(place.task);

// Each of these returns nothing if its step is done. Otherwise it has the `text` that says what is
// missing. With `is_advice`, the step may be skipped. `action` is the label and the work of a
// button that helps.

function lack_of_images() {
  const { images } = project.listing;
  if (project.settings.recipe.channel_files?.length && !own.images?.length && !images.length)
    return { text: "No files fit these marks of channels.", action: ["Undo", unjoin_files] };
  if (offer_to_join() && !project.models.length)
    return { text: "Are these files channels?", is_advice: true, action: ["Join", join_files] };
  if (unit_of_task() && !has_marks() && lacks_page()) {
    const action = ["Choose a page", () => show_control("[data-key=page]")];
    return { text: "You can paint on only one page of each file.", is_advice: true, action };
  }
  if (unit_of_task() && !project.settings.own && !has_marks() && answers_for_task().length)
    return { text: "If you have masks or outlines, choose them below.", is_advice: true };
  if (place.task === "count" && sees_all_dyes())
    return { text: "Remove the tick of each channel that is only a marker.", is_advice: true };
  if (own.images?.length || images.length) return undefined;
  if (project.shared)
    return { text: "Add your images first.", action: ["Add images", press("add-folder")] };
  return { text: "This folder has no images. Put some into it, and reload the page." };
}

function lack_of_labels() {
  if (!project.settings.own && (has_marks() || given_classes().size > 1)) return undefined;
  const labelled = [...own.labels.values()].filter((label) => label.class);
  const counts = sorted_into(labelled, (label) => label.class);
  if (counts.size < 2) return { text: "Label images of two classes or more." };
  const rare = [...counts].filter(([, some]) => some.length < LEAST_LABELS).map(([name]) => name);
  const { left, is_open, has_next } = sample_state();
  if (rare.length && has_next && !is_open)
    return {
      text: `Label more images of ${some_of(rare)}; about eight each are good.`,
      is_advice: true,
    };
  if (!left || has_small_sample()) return undefined;
  const text = `To judge every class, label ${count_of(left, "more image")} of the random sample.`;
  return { text, is_advice: true, action: !is_open && ["Label the random sample", show_sample] };
}

function lack_of_strokes() {
  if (!project.settings.own && has_marks()) return undefined;
  const { classes = [], painted = [] } = own.paint ?? {};
  const open = () => $("paint-sheet").querySelector(".thumbnail")?.click();
  const first =
    place.task === "count" ? "a few objects and some background" : "strokes of two classes or more";
  // If "object" is the only class, the view is about to add the background itself.
  const has_own_names = classes.some((name) => name !== "object");
  if (place.task === "count" && has_own_names && !classes.some(is_background))
    return {
      text: "Objects are found against a class that is named background.",
      action: [
        "Add that class",
        () => change_own("v1/classes", { of: "pixels", to: "background" }),
      ],
    };
  if (classes.length < 2 || !painted.length)
    return { text: `Paint ${first}.`, action: ["Open an image", open] };
  const left = Math.min(LEAST_PAINTED, own.images.length) - painted.length;
  if (left <= 0) return undefined;
  return { text: `For a better test, paint on ${count_of(left, "more image")}.`, is_advice: true };
}

function lack_of_specimens() {
  const { knows_specimens, recipe } = project.settings;
  const is_known = knows_specimens || recipe.group || project.models.some(({ file }) => !file);
  return is_known || own.images?.length === 1
    ? undefined
    : { text: "Say which images belong together." };
}

function lack_of_model() {
  if (["train", "open"].includes(running())) return { text: "Wait for the model." };
  const { model } = project;
  if (place.task === "use")
    return model
      ? undefined
      : { text: "Open a model first.", action: ["Open a model's file", press("open-model")] };
  if (!model || !suits(model))
    return {
      text: `There is no model${model ? " for this task" : ""} yet.`,
      action: ["Train a model", () => attempt(train)],
    };
  if (!staleness()) return undefined;
  return { text: staleness(), is_advice: true, action: ["Train again", () => attempt(train)] };
}

function lack_of_objects({ columns, objects, least_area = 0 }) {
  if (objects && least_area !== (options_to_count().least_area ?? 0))
    return { text: "The smallest object has changed.", action: ["Count again", press("again")] };
  const seen = project.model.settings.recipe.channels;
  const has_marker = seen && `${seen}`.split(",").length < columns.filter(are_means).length;
  if (!(has_marker || project.settings.positive) || threshold_for(columns)) return undefined;
  return {
    text: "Check the outlines. Then say which objects are positive.",
    is_advice: true,
    action: ["Set the threshold", press("set-threshold")],
  };
}

function lack_of_results() {
  if (running() === "classify") return { text: "Wait for the results." };
  const result = project.result;
  if (!result || result.model !== project.model?.number) {
    if (project.results.some((one) => one.model === project.model?.number)) return undefined;
    let action = ["Choose images", press("pick-files")];
    const verb = place.task === "count" ? "Count in" : "Measure";
    if (unit_of_task() && own.images?.length) action = [`${verb} all images`, classify_all];
    else if (own.images?.length > project.listing.images.filter(is_learned).length)
      action = ["Classify all images", classify_all];
    return { text: "This model has not been used yet.", action };
  }
  if (result.columns) return lack_of_objects(result);
  if (project.model.unit !== "pixel" || counted_points() || project.studies.length)
    return undefined;
  return {
    text: "The area fractions have no intervals yet.",
    action: ["Count points", press("count")],
  };
}

const LACKS = {
  images: lack_of_images,
  sort: lack_of_labels,
  paint: lack_of_strokes,
  specimens: lack_of_specimens,
  model: lack_of_model,
  classify: lack_of_results,
  study: lack_of_study,
};

// Where a person left off in a task that is under way.
export function first_open_view(task) {
  const views = Object.keys(TASKS[task].steps);
  if (project.models.length) return project.results.length ? "classify" : "model";
  if (project.listing.join && !project.settings.own) return views[0];
  return views.find((view) => ["sort", "paint"].includes(view)) ?? views[0];
}

// The `text` next to the main button, and its `action`; none if the person must do something else.
function way_onward(steps, lacks) {
  const views = Object.keys(steps),
    here = views.indexOf(place.view);
  const go = (view, verb) => [`${verb}: ${steps[view]}`, () => show_view(view)];
  const blocks = (view) => lacks[view] && !lacks[view].is_advice;
  // A model makes the steps before it needless.
  const earlier = views.slice(0, here).find(blocks);
  const needs_model = blocks("model") && !(is_shown("study") && project.results.length);
  if (earlier && (needs_model || here < views.indexOf("model")) && !running())
    return { text: lacks[earlier].text, action: go(earlier, "Back to") };
  const lack = lacks[place.view];
  if (is_shown("classify") && blocks("model")) return lacks.model;
  // What is counted for the old map would be lost.
  if (here > views.indexOf("model") && lacks.model?.action && has_new_strokes()) return lacks.model;
  if (lack && (lack.action || !lack.is_advice)) return lack;
  const later = views.slice(here + 1),
    next = later.find((view) => lacks[view]) ?? later.at(-1);
  if (!next || is_shown("classify")) {
    const text = lacks.model?.action && `${lacks.model.text} Train again under Model.`;
    return { text, action: next ? go(next, "Next") : ["Export", press("export")] };
  }
  const trains = next === "model" && lacks.model.action;
  return { text: lack?.text, action: trains || go(next, "Next") };
}

function step_item([view, name], number, lack) {
  const attributes = { id: `${view}-tab` };
  if (is_shown(view)) attributes["aria-current"] = "step";
  const mark = make("span", { class: "mark" }, `${number}`);
  const done = lack ? "" : make("span", { role: "img", "aria-label": "done" }, " ✓");
  return make(
    "li",
    {},
    button(attributes, () => show_view(view), mark, name, done),
  );
}

let shown_steps = "";
function show_way() {
  $("way").hidden = !place.task;
  if (!place.task) return;
  const { name, steps } = TASKS[place.task];
  const lacks = Object.fromEntries(Object.keys(steps).map((view) => [view, LACKS[view]()]));
  const { text = "", action } = way_onward(steps, lacks);
  $("task-name").textContent = name;
  $("missing").textContent = text;
  $("onward").disabled = !action;
  [$("onward").textContent, $("onward").onclick] = action || ["Next", null];
  // They stay the same elements if they can, so that a click under way is not lost.
  const key = JSON.stringify([place, Object.values(lacks).map(Boolean)]);
  if (key === shown_steps) return;
  shown_steps = key;
  refill(
    $("steps").lastChild,
    Object.entries(steps).map((step, i) => step_item(step, i + 1, lacks[step[0]])),
  );
}

let last_task = null;
function choose_suitable_model() {
  if (!place.task || place.task === last_task) return;
  last_task = place.task;
  const newest = project.models.findLast(suits);
  if (newest && project.model && !suits(project.model)) attempt(() => choose_model(newest.number));
}

export function start_guide() {
  on("view", choose_suitable_model);
  for (const what of ["view", "images", "corrections", "own", "model", "progress", "task"])
    on(what, show_way);
}
