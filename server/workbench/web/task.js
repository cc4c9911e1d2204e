// SPDX-License-Identifier: Apache-2.0
//
// Starts the one task that runs at a time, and shows its progress, its output and how it has ended.
import { $, get_json, make, pause, say_problem } from "./asking.js";
import { curves_of } from "./curves.js";
import { NO_ANSWER, attempt, project, saved, send } from "./project.js";
import { command_details, is_confirmed, sentence } from "./words.js";

const BUSY_MS = 300,
  IDLE_MS = 2000;
const NEEDS_TRUST = 412;

const PHASES = {
  measure: "Measuring",
  cut: "Reading images",
  embed: "Computing features",
  validate: "Testing on held-out images",
  report: "Writing the report",
  download: "Downloading the encoder",
  predict: "Classifying",
  components: "Looking at the images",
};
const NAMES = { train: "Training", open: "Opening", test: "Testing", classify: "Classifying" };
// The kinds of task that each panel shows.
const PANELS = { train: ["train", "open"], test: ["test"], classify: ["classify", "open"] };

let task = null,
  known = false,
  asked = 0;
let copying = null; // an AbortController, while files are uploaded
let when_done = () => {};

export const running = () => (task?.state === "running" ? task.kind : null);

function show_busy(text, share) {
  $("busy").hidden = !text;
  $("train").hidden = $("drop").disabled = $("again").disabled = Boolean(text);
  $("busy-text").textContent = text;
  if (share === undefined) $("busy-bar").removeAttribute("value");
  else $("busy-bar").value = share;
}

function time_left(seconds) {
  if (seconds === null) return "";
  if (seconds < 100) return `, about ${5 * Math.max(1, Math.round(seconds / 5))} s left`;
  return `, about ${Math.round(seconds / 60)} min left`;
}

// The `text` and `share` for an event of progress, which may be null. `name` stands for any phase.
export function progress_of(event, name) {
  if (!event) return { text: `${name} …` };
  const { phase, done, total, unit, fraction, seconds_left } = event;
  const doing = phase ? (PHASES[phase] ?? phase[0].toUpperCase() + phase.slice(1)) : name;
  const count = (number) => number.toLocaleString("en");
  const counts = total ? `: ${count(done)} of ${count(total)} ${unit}` : "";
  return { text: doing + counts + time_left(seconds_left), share: fraction ?? undefined };
}

function show_progress() {
  if (!running()) return show_busy("");
  const { text, share } = progress_of(task.progress, NAMES[task.kind]);
  show_busy(text, share);
}

function state_line() {
  const name = NAMES[task.kind];
  if (task.state === "failed")
    return make("p", { class: "bad" }, `${name} has failed: ${sentence(task.problem)}`);
  if (task.state === "stopped") {
    return make(
      "p",
      {},
      `${name} was stopped.${task.kind === "train" ? " Its features are kept." : ""}`,
    );
  }
  return make(
    "p",
    {},
    task.resumed
      ? `${name} was interrupted when the workbench ended, and continues.`
      : `${name} is running. You can close this page; it continues.`,
  );
}

// The details stay the same element while a task runs, so that they stay open.
function show_panel() {
  for (const [name, kinds] of Object.entries(PANELS)) {
    const panel = $(`${name}-task`);
    const is_here = kinds.includes(task?.kind) && task.state !== "done";
    const key = is_here ? JSON.stringify([task.command, task.state, task.problem]) : "";
    panel.className = "notice";
    if (panel.dataset.key !== key) {
      panel.dataset.key = key;
      panel.replaceChildren(
        ...(key
          ? [state_line(), make("div"), command_details(project.work, task.command, make("pre"))]
          : []),
      );
    }
    if (!key) continue;
    panel.children[1].replaceChildren(...curves_of(task.curves));
    panel.lastChild.lastChild.textContent = task.output;
  }
  $("no-model").hidden = project.models.length > 0 || running() === "train";
}

// An answer that arrives after a later one is dropped.
async function take(request) {
  const number = ++asked;
  const { task: now } = await request;
  if (number !== asked) return;
  const summary = (one) => `${one?.kind} ${one?.number} ${one?.state}`;
  const has_ended = known && now?.state === "done" && summary(now) !== summary(task);
  [task, known] = [now, true];
  if (has_ended) await when_done(now);
  if (!copying) show_progress();
  show_panel();
}

let wake = () => {};
export async function start_task(json) {
  await saved();
  try {
    await take(send("/v1/task", { json }));
  } catch (error) {
    if (error.status !== NEEDS_TRUST) throw error;
    if (await is_confirmed(`${sentence(error.message)}.`, "I trust it; run it"))
      await start_task({ ...json, trust: true });
  }
  wake();
}

// Runs `work(signal, tell)`, which the button Stop can abort; `tell` takes a text and a share.
export async function while_copying(work) {
  copying = new AbortController();
  try {
    return await work(copying.signal, show_busy);
  } finally {
    copying = null;
    show_progress();
  }
}

async function watch() {
  for (;;) {
    await Promise.race([
      pause(running() ? BUSY_MS : IDLE_MS),
      new Promise((resolve) => (wake = resolve)),
    ]);
    try {
      await take(get_json("/v1/task"));
      say_problem("task", "");
    } catch (error) {
      say_problem("task", error instanceof TypeError ? NO_ANSWER : error.message);
    }
  }
}

// `done` is called with each task that succeeds from now on.
export async function start_watching(done) {
  when_done = done;
  $("stop").onclick = () => (copying ? copying.abort() : attempt(() => send("/v1/task/stop")));
  await take(get_json("/v1/task"));
  watch();
}
