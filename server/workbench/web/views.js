// SPDX-License-Identifier: Apache-2.0
//
// The tabs of the page.
import { $ } from "./asking.js";
import { project, remember, tell } from "./project.js";

const VIEWS = ["images", "sort", "paint", "model", "classify"];

export const is_shown = (name) => !$("main").hidden && !$(name).hidden;

export function show_view(name) {
  remember("view", name);
  for (const view of VIEWS) {
    $(view).hidden = view !== name;
    $(`${view}-tab`).setAttribute("aria-selected", view === name);
    $(`${view}-tab`).tabIndex = view === name ? 0 : -1;
  }
  $("train").classList.toggle("primary", name !== "classify" || !project.model);
  tell("view");
}

// Brings a control to the front, wherever it is.
export function show_control(selector) {
  const control = document.querySelector(selector);
  show_view(control.closest("[role=tabpanel]").id);
  control.closest("details")?.setAttribute("open", "");
  control.focus();
}

export function start_tabs() {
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
