// SPDX-License-Identifier: Apache-2.0
//
// The one table of workers. Those of the job have the words and figures of `frag status`, and the
// others those of `frag status --grid`.
import { $, make, number } from "./asking.js";
import { bytes_text, fill_table, seconds_text } from "./job.js";

const SHOWN = 500;
// Only the top of a long table is in view, so those that need attention come first.
const ORDER = [
  "failing",
  "gone",
  "silent",
  "training",
  "measuring",
  "working",
  "waiting",
  "resting",
  "left",
];

// In whole minutes, because the status is only sent again when its minutes change.
export const heard_text = (seconds) =>
  seconds < 60
    ? "< 1 min ago"
    : `${seconds_text(60 * Math.floor(seconds / 60)).replace(" 0 s", "")} ago`;

function spent_text({ download_s, download_bytes, compute_s, upload_s, upload_bytes }) {
  return (
    `${seconds_text(download_s)} download (${bytes_text(download_bytes)}), ` +
    `${seconds_text(compute_s)} computing, ` +
    `${seconds_text(upload_s)} upload (${bytes_text(upload_bytes)})`
  );
}

function cells_of(worker) {
  const { name, system, device, state, phase, reason, taken, late, speed, heard, spent } = worker;
  const small = (text) => (text ? make("small", {}, text) : "");
  return [
    make("th", { scope: "row" }, name, small([device, system].filter((one) => one).join(", "))),
    make("td", { class: state }, phase ? `${state} (${phase})` : state, small(reason)),
    ...[taken, late].map((count) => (count === undefined ? "" : number(count))),
    speed > 0 ? speed.toFixed(1) : "",
    make("td", { class: "heard" }, heard_text(heard)),
    make("td", {}, small(spent && spent_text(spent))),
  ];
}

// What was shown last. An unchanged table stays, so that its text can be selected.
let shown = "";

export function show_workers(of_job = [], of_grid = []) {
  const all = new Map(of_grid.map((one) => [one.name, one]));
  // A worker that rests has said so to the grid, so its job must not call it lost.
  for (const one of of_job) {
    const known = all.get(one.name);
    const state = known?.state === "resting" ? known.state : one.state;
    all.set(one.name, { ...known, ...one, state, reason: one.failure || known?.reason });
  }
  const workers = [...all.values()].sort((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state));
  const as_shown = (key, value) => (key === "heard" ? heard_text(value) : value);
  const now = JSON.stringify(workers, as_shown);
  if (now === shown) return;
  shown = now;
  const counts = [...Map.groupBy(workers, ({ state }) => state)]
    .map(([state, some]) => `${number(some.length)} ${state}`)
    .join(", ");
  const more = workers.length > SHOWN ? `; the first ${SHOWN} are shown` : "";
  fill_table(
    $("workers"),
    counts ? counts + more : "No worker has been here in the last day.",
    ["Worker", "State", "Taken", "Late", "Fragments/s", "Last contact", "Newest task"],
    [false, false, true, true, true],
    workers.slice(0, SHOWN).map(cells_of),
  );
}
