// SPDX-License-Identifier: Apache-2.0
//
// The page of the workbench: four tasks, whose steps are views of one project.
import { change_session, is_in_laboratory } from "./common/access.js";
import { start_adding } from "./tasks/adding.js";
import { $ } from "./asking.js";
import { start_channel_choice } from "./images/channel_choice.js";
import { choose_result, start_classify_view } from "./results/classify_view.js";
import { start_export_menu, take_export } from "./results/export_menu.js";
import { first_open_view, start_guide } from "./guide.js";
import { start_help } from "./common/help.js";
import { start_images_view } from "./images/images_view.js";
import { start_label_controls } from "./images/label_controls.js";
import { start_model_actions } from "./models/model_actions.js";
import { show_tests, start_model_view } from "./models/model_view.js";
import { start_other_projects } from "./models/other_projects.js";
import { load_own } from "./common/own_labels.js";
import { start_paint_view } from "./painting/paint_view.js";
import {
  attempt,
  choose_model,
  load_images,
  load_project,
  on,
  project,
  task_of_model,
  tell,
} from "./common/project.js";
import { start_project_view } from "./images/project_view.js";
import { start_scaling } from "./viewer/scaling.js";
import { start_sort_view } from "./sorting/sort_view.js";
import { start_specimens_view } from "./images/specimens_view.js";
import { start_start_view } from "./images/start_view.js";
import { start_study_view, update_study } from "./study/study_view.js";
import { running, start_watching } from "./tasks/task.js";
import { start_threshold } from "./viewer/threshold.js";
import { start_viewer } from "./viewer/viewer.js";
import { follow_address, show_view } from "./common/views.js";

async function show_done({ kind, number }) {
  await load_project();
  await update_study({ kind, number });
  if (kind === "study") return;
  if (kind === "classify") {
    $("last-images").hidden = true;
    return choose_result(number);
  }
  if (kind === "test") return show_tests(number);
  if (kind === "export") {
    take_export(number);
    return choose_result();
  }
  await load_images();
  await load_own();
  await choose_model(number);
}

async function load_all() {
  await load_project();
  await load_images();
  await choose_model();
  await choose_result();
}

// A project that is under way opens at its current step, and a new one at the start.
function show_first_view() {
  const { settings, models } = project;
  const newest = models.at(-1);
  let task = { images: "classify", pixels: "measure" }[settings.own];
  if (settings.per === "object") task = "count";
  if (newest) task = newest.file ? "use" : task_of_model(newest);
  show_view("start"); // so that Back stays in the project
  if (running() === "train") show_view("model", task ?? "classify");
  else if (task) show_view(first_open_view(task), task);
}

function show_name() {
  project.name ??= project.root.split("/").at(-1);
  $("title").textContent = project.name;
  document.title = `${project.name}: libfrag`;
}

async function start() {
  for (const start_part of [
    start_viewer,
    start_label_controls,
    start_start_view,
    start_images_view,
    start_channel_choice,
    start_scaling,
    start_sort_view,
    start_paint_view,
    start_specimens_view,
    start_model_view,
    start_model_actions,
    start_classify_view,
    start_threshold,
    start_study_view,
    start_export_menu,
    start_help,
    start_guide,
  ])
    start_part();
  on("name", show_name);
  if (is_in_laboratory) {
    Object.assign($("product"), { href: "/", title: "Go to all your projects" });
    await change_session();
    await start_project_view(load_all);
    await start_adding();
    start_other_projects();
  }
  await load_project();
  tell("name");
  await start_watching(show_done);
  try {
    await load_own();
    await load_all(); // a task may have ended since the first request
  } finally {
    $("main").hidden = !project.listing;
    if (project.listing && !follow_address()) show_first_view();
    $("load").textContent = "";
    tell("loaded");
  }
}

// The second click of a double click would press whatever the main button has become.
const is_repeated = ({ detail, target }) => detail > 1 && target.closest("#onward");
addEventListener("click", (event) => is_repeated(event) && event.stopPropagation(), true);

attempt(start).then(() => ($("load").textContent = "")); // also if the project is gone
