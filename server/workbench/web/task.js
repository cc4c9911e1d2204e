// SPDX-License-Identifier: Apache-2.0
//
// Starts the one task that runs at a time, and shows its progress, its output and how it has ended.
import { $, get_json, make, pause, say_problem } from "./asking.js";
import { curves_of } from "./curves.js";
import { NO_ANSWER, attempt, project, saved, send } from "./project.js";
import { command_details, sentence } from "./words.js";

const BUSY_MS = 300,
  IDLE_MS = 2000;

// A line of libfrag/base/progress.cc.
const PROGRESS = /^([\w ]+) ([\d,]+)\/([\d,]+) (\w+)(?:, ([^,]+ left))?/;
const PHASES = {
  measure: "Measuring",
  cut: "Reading images",
  embed: "Computing features",
  download: "Downloading the encoder",
  predict: "Classifying",
};
const NAMES = { train: "Training", classify: "Classifying" };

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

function show_progress() {
  if (!running()) return show_busy("");
  const match = PROGRESS.exec(task.output.trimEnd().split("\n").at(-1));
  if (!match) return show_busy(`${NAMES[task.kind]} …`);
  const [, phase, done, all, unit, left] = match;
  const count = (text) => Number(text.replaceAll(",", ""));
  const name = PHASES[phase] ?? phase[0].toUpperCase() + phase.slice(1);
  const text = `${name}: ${done} of ${all} ${unit}`;
  show_busy(left ? `${text}, ${left}` : text, count(done) / count(all));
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
  for (const kind of Object.keys(NAMES)) {
    const panel = $(`${kind}-task`);
    const key = task?.kind === kind && task.state !== "done" ? `${task.number} ${task.state}` : "";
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
    panel.lastChild.lastChild.textContent = task.output
      .split("\n")
      .filter((line) => !PROGRESS.test(line))
      .join("\n");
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
  await take(send("/v1/task", { json }));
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
