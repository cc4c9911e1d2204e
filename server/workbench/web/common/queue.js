// SPDX-License-Identifier: Apache-2.0
//
// The queue of a laboratory, as its pages show it.
import { make } from "../asking.js";

export const TASK_NAMES = {
  train: "Training",
  open: "Opening",
  test: "Testing",
  classify: "Applying a model",
  study: "Evaluating a study",
  export: "Exporting",
};

export function time_left(seconds) {
  if (typeof seconds !== "number") return "";
  if (seconds < 100) return `, about ${5 * Math.max(1, Math.round(seconds / 5))} s left`;
  return `, about ${Math.round(seconds / 60)} min left`;
}

function queue_line({ kind, by, name, waiting, seconds_left }) {
  const state = waiting ? "waits" : `runs${time_left(seconds_left)}`;
  return make("li", {}, `${TASK_NAMES[kind]} for ${by}${name ? `, in ${name}` : ""}: ${state}`);
}

export function show_queue(box, queue) {
  box.replaceChildren(
    queue.length
      ? make("ol", {}, ...queue.map(queue_line))
      : make("p", { class: "soft" }, "No training, classification or export runs or waits."),
  );
}
