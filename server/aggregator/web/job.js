// SPDX-License-Identifier: Apache-2.0
//
// Shows a job as text and tables.
import { $, make, number } from "./asking.js";

const TABLE_ROWS = 200;  // maximum rounds in the table; the CSV has all

export const closed_of = (status) => status.history.filter((round) => round.state === "closed");
export const was_reported = (round) => round.loss !== 0 || round.accuracy !== 0;
export const bytes_text = (bytes) => {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  for (; bytes >= 1024 && unit < units.length - 1; ++unit) bytes /= 1024;
  return `${unit === 0 ? bytes : bytes.toFixed(1)} ${units[unit]}`;
};
export const seconds_text = (seconds) => (seconds < 60 ? `${seconds.toFixed(1)} s`
  : seconds < 3600 ? `${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s`
    : `${Math.floor(seconds / 3600)} h ${Math.floor(seconds % 3600 / 60)} min`);
// The history has only the newest rounds. `earlier` has the totals of the rounds before them.
const earlier = (status, key) => status.earlier?.[key] ?? 0;
export const rounds_so_far = (status) => earlier(status, "closed") + status.history.length;
const words = (text) => text.replaceAll("_", " ");

// A job ends by itself, is stopped by a person or a rule, or cannot continue.
const STATES = { open: "running", finished: "ended" };
export const state_of = ({ state }) => STATES[state] ?? words(state);
export const has_ended = ({ state }) => state === "finished" || state === "stopped";

export function show_job(status) {
  const state = status.trouble ? "cannot continue" : state_of(status);
  document.title = `${status.name}: ${state}`;
  $("title").textContent = status.name;
  const reason = status.reason ? `: ${status.reason}` : "";
  const owner = status.owner ? ` by ${status.owner}` : "";
  const ahead = status.state === "queued" ? ` with ${number(status.ahead)} ahead` : "";
  $("state").textContent = `Job ${status.job}${owner}, ${state}${ahead}${reason}`;
  $("trouble").textContent = status.trouble ? `The job cannot continue: ${status.trouble}` : "";
  show_figures(status);
  show_weights(status);
  show_rounds(status);
  show_events(status.events);
  show_time(status, 0);
}

// Seconds since the job began and until its last round closes, by the mean of its newest rounds.
function times_of(status) {
  const newest = closed_of(status).slice(-20), last = status.history.at(-1);
  if (!newest.length) return {};
  const mean = newest.reduce((all, round) => all + round.seconds, 0) / newest.length;
  const since = last.opened + last.seconds - status.history[0].opened;
  const left = mean * (status.rounds - earlier(status, "closed") - closed_of(status).length);
  return { elapsed: since + mean * earlier(status, "closed"), left };
}

function show_figures(status) {
  const closed = earlier(status, "closed") + closed_of(status).length;
  const open = status.history.at(-1);
  const here = status.workers.filter((worker) => !["gone", "left"].includes(worker.state)).length;
  const measured = status.measurements.at(-1);
  const { elapsed, left } = times_of(status);
  const figures = {};
  if (measured) figures.accuracy = measured.accuracy.toFixed(3);
  figures["rounds closed"] = `${number(closed)} of ${number(status.rounds)}`;
  if (elapsed) figures.elapsed = seconds_text(elapsed);
  if (left > 0 && !has_ended(status)) figures["expected to remain"] = seconds_text(left);
  if (open && open.state !== "closed") {
    figures[`results in round ${open.round}`] = `${open.taken} of ${status.needed}`;
  } else {
    figures.quorum = String(status.needed);
  }
  figures["workers connected"] = `${here} of ${status.workers.length}`;
  $("figures").replaceChildren(...Object.entries(figures).map(([name, value]) =>
    make("div", {}, make("dt", {}, name), make("dd", {}, value))));
  $("progress").setAttribute("aria-valuemax", status.rounds);
  $("progress").setAttribute("aria-valuenow", closed);
  $("done").style.width = `${100 * closed / Math.max(1, status.rounds)}%`;
}

function show_weights({ job, name, weights }) {
  const file = `${name.replace(/[^\w.-]+/g, "-")}-${weights}.safetensors`;
  $("weights").replaceChildren(weights < 0 ? "There are no weights yet."
    : make("a", { href: `/v1/weights/${weights}`, download: file },
      `Newest weights, version ${weights}`));
  for (const table of ["rounds", "measurements"]) {
    $(`${table}-csv`).setAttribute("href", `/v1/jobs/${job}/${table}.csv`);
    $(`${table}-csv`).setAttribute("download", `job-${job}-${table}.csv`);
  }
}

// Fills a table. The first column has the row headers. `numeric[i]`: column i contains numbers.
export function fill_table(table, caption, columns, numeric, rows) {
  const kind = (i) => (numeric[i] ? { class: "number" } : {});
  const head = columns.map((name, i) => make("th", { scope: "col", ...kind(i) }, name));
  const cell_of = (cell, i) => (cell instanceof Node ? cell
    : make(i ? "td" : "th", i ? kind(i) : { scope: "row" }, cell));
  const body = rows.map((cells) => make("tr", {}, ...cells.map(cell_of)));
  table.replaceChildren(make("caption", {}, caption), make("thead", {}, make("tr", {}, ...head)),
    make("tbody", {}, ...body));
}

function show_rounds(status) {
  const newest = status.history.slice(-TABLE_ROWS).reverse();
  const all = newest.length === rounds_so_far(status);
  // Columns that are shown only if a round has such a result.
  const rare = ["repeated", "foreign", "extended"]
    .filter((key) => newest.some((round) => round[key] > 0));
  const columns = ["Round", "State", "Nodes", "Taken", "Late", "Refused", "Reissued",
    ...rare.map((key) => key[0].toUpperCase() + key.slice(1)),
    "Time", "Received", "Sent", "Loss", "Accuracy"];
  const rows = newest.map((round) => [
    String(round.round), words(round.state), number(round.nodes), number(round.taken),
    number(round.late), number(round.refused), number(round.reissued),
    ...rare.map((key) => number(round[key])),
    seconds_text(round.seconds), bytes_text(round.received), bytes_text(round.sent),
    was_reported(round) ? round.loss.toFixed(4) : "",
    was_reported(round) ? round.accuracy.toFixed(3) : "",
  ]);
  const caption = all ? "Newest first"
    : `The newest ${TABLE_ROWS}; the CSV has all ${number(rounds_so_far(status))}`;
  const numeric = [false, false, ...Array(10 + rare.length).fill(true)];
  fill_table($("rounds"), caption, columns, numeric, rows);
  $("rounds").rows[1]?.cells[7 + rare.length].setAttribute("id", "newest-time");
}

// The time of day, and the date unless it is today.
function time_text(at) {
  const time = at.toLocaleTimeString("en-GB");
  return at.toDateString() === new Date().toDateString() ? time
    : `${at.toLocaleDateString("en-GB", { day: "numeric", month: "short" })} ${time}`;
}

function show_events(events) {
  const item = ({ when, round, kind, text }) => {
    const at = new Date(1000 * when);
    const time = { datetime: at.toISOString(), title: at.toLocaleString() };
    return make("li", {}, make("time", time, time_text(at)),
      make("span", { class: "round" }, round > 0 ? `round ${round}` : ""),
      make("span", { class: "kind" }, words(kind)), make("span", { class: "text" }, text));
  };
  const items = [...events].reverse().map(item);
  $("events").replaceChildren(...(items.length ? items : [make("li", {}, "No events yet.")]));
}

// Updates the time of the open round, `later` seconds after the status was received.
export function show_time(status, later) {
  const round = status.history.at(-1);
  const cell = $("newest-time");
  if (round && cell && round.state === "open") {
    cell.textContent = seconds_text(round.seconds + later);
  }
}
