// SPDX-License-Identifier: Apache-2.0
//
// The page of the workbench: three views of one project.
import "./access.js";
import { $ } from "./asking.js";
import { choose_result, start_classify_view } from "./classify_view.js";
import { start_images_view } from "./images_view.js";
import { start_label_controls } from "./label_controls.js";
import { start_model_view } from "./model_view.js";
import {
  attempt,
  choose_model,
  load_images,
  load_project,
  project,
  remember,
  remembered,
} from "./project.js";
import { running, start_task, start_watching } from "./task.js";
import { start_viewer } from "./viewer.js";

const VIEWS = ["images", "model", "classify"];

function show_view(name) {
  remember("view", name);
  for (const view of VIEWS) {
    $(view).hidden = view !== name;
    $(`${view}-tab`).setAttribute("aria-selected", view === name);
    $(`${view}-tab`).tabIndex = view === name ? 0 : -1;
  }
  $("train").classList.toggle("primary", name !== "classify" || !project.model);
}

function start_tabs() {
  VIEWS.forEach((view, i) => {
    $(`${view}-tab`).onclick = () => show_view(view);
    $(`${view}-tab`).onkeydown = ({ key }) => {
      const next = VIEWS[i + { ArrowLeft: -1, ArrowRight: 1 }[key]];
      if (!next) return;
      show_view(next);
      $(`${next}-tab`).focus();
    };
  });
}

async function train() {
  await start_task({ do: "train" });
  show_view("model");
  $("model-tab").focus();
}

async function show_done({ kind, number }) {
  await load_project();
  if (kind === "classify") return choose_result(number);
  await load_images();
  await choose_model(number);
}

async function start() {
  start_tabs();
  start_viewer();
  start_label_controls();
  start_images_view();
  start_model_view();
  start_classify_view(() => show_view("classify"));
  $("train").onclick = () => attempt(train);
  await load_project();
  $("title").textContent = project.root.split("/").at(-1);
  $("title").title = `Images: ${project.root}\nResults: ${project.work}`;
  document.title = `${$("title").textContent}: workbench`;
  await start_watching(show_done);
  await load_project(); // a task may have ended between the two requests
  const busy = { train: "model", classify: "classify" }[running()];
  show_view(remembered("view") ?? busy ?? "images");
  $("main").hidden = false;
  await load_images();
  $("load").textContent = "";
  await choose_model();
  await choose_result();
  show_view(remembered("view"));
}

attempt(start);
