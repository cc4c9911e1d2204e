// SPDX-License-Identifier: Apache-2.0
//
// The page of the workbench: five views of one project.
import "./access.js";
import { $ } from "./asking.js";
import { choose_result, start_classify_view } from "./classify_view.js";
import { start_images_view } from "./images_view.js";
import { start_label_controls } from "./label_controls.js";
import { start_model_actions, train } from "./model_actions.js";
import { show_tests, start_model_view } from "./model_view.js";
import { start_paint_view } from "./paint_view.js";
import {
  attempt,
  choose_model,
  load_images,
  load_project,
  project,
  remembered,
} from "./project.js";
import { start_sort_view } from "./sort_view.js";
import { running, start_watching } from "./task.js";
import { start_viewer } from "./viewer.js";
import { show_view, start_tabs } from "./views.js";

async function show_done({ kind, number }) {
  await load_project();
  if (kind === "classify") return choose_result(number);
  if (kind === "test") return show_tests(number);
  await load_images();
  await choose_model(number);
}

// A folder of loose images, without a table, begins under Sort.
function first_view() {
  const { listing, settings, models } = project;
  const busy = { classify: "classify" }[running()] ?? (running() && "model");
  const loose = listing.left_out.filter(({ name }) => !name.includes("/")).length;
  const is_bare =
    2 * loose > listing.files.length && !listing.tables.length && !settings.recipe.labels;
  const own = { images: "sort", pixels: "paint" }[settings.own];
  return busy ?? own ?? (is_bare && !models.length ? "sort" : "images");
}

async function start() {
  start_tabs();
  start_viewer();
  start_label_controls();
  start_images_view();
  start_sort_view();
  start_paint_view();
  start_model_view();
  start_model_actions();
  start_classify_view();
  $("train").onclick = () => attempt(train);
  await load_project();
  $("title").textContent = project.root.split("/").at(-1);
  $("title").title = `Images: ${project.root}\nResults: ${project.work}`;
  document.title = `${$("title").textContent}: workbench`;
  await start_watching(show_done);
  await load_project(); // a task may have ended between the two requests
  try {
    await load_images();
  } finally {
    $("main").hidden = false;
  }
  show_view(remembered("view") ?? first_view());
  $("load").textContent = "";
  await choose_model();
  await choose_result();
  show_view(remembered("view"));
}

attempt(start);
