// SPDX-License-Identifier: Apache-2.0
//
// Starts the one task that runs at a time, and shows its progress, its output and how it has ended.
import { $, get_json, make, pause, say_problem } from "../asking.js";
import { curves_of } from "./curves.js";
import { sentence, shown } from "../common/notices.js";
import { attempt, on, project, saved, send, tell, text_of_error } from "../common/project.js";
import { TASK_NAMES as NAMES, time_left } from "../common/queue.js";
import { message_of, with_notices } from "../common/records.js";
import { with_remedy } from "./result_options.js";
import { is_shown, place } from "../common/views.js";
import { button, command_details, count_of, is_confirmed, percent } from "../common/words.js";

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
  choose: "Comparing classifiers",
  try: "Trying settings",
  judge: "Testing what was trained",
  folds: "Training networks for the test",
  refining: "Learning from all images",
  describe: "Describing the training images",
  similar: "Testing with similar images held out",
  overlap: "Looking for overlapping images",
  features: "Computing features",
  components: "Looking at the images",
  changes: "Trying changed images",
};

let task = null,
  known = false,
  asked = 0;
let copying = null; // an AbortController, while files are uploaded
let when_done = () => {};
let assisting = null; // the `text` and `share` of a command that starts for sorting
let dismissed = "";
let known_withdrawal; // the last one before the page was loaded

export const running = () => (task?.state === "running" ? task.kind : null);

function show_busy(text, share) {
  $("busy").hidden = !text;
  $("stop").hidden = !running() && !copying;
  for (const id of ["train", "drop", "again", "draw-regions", "study-count", "study-estimate"])
    $(id).disabled = Boolean(copying || running());
  $("adding").disabled = Boolean(copying);
  $("busy-text").textContent = text;
  if (share === undefined) $("busy-bar").removeAttribute("value");
  else $("busy-bar").value = share;
}

// The `text` and `share` for an event of progress, which may be null. `name` stands for any phase.
export function progress_of(event, name) {
  if (!event) return { text: `${name} …` };
  const { phase, done, total, unit, fraction, seconds_left } = event;
  const doing = phase ? (PHASES[phase] ?? phase[0].toUpperCase() + phase.slice(1)) : name;
  const count = (number) => Math.round(number).toLocaleString("en");
  const [size, units] = unit === "bytes" ? [2 ** 20, "MiB"] : [1, unit];
  // The bar stands for the whole task, so the counts of a later phase would contradict it.
  const is_counted = total && ["cut", "download", "predict"].includes(phase);
  const counts = is_counted ? `: ${count(done / size)} of ${count(total / size)} ${units}` : "";
  const part = phase === "predict" && fraction ? `, ${percent(fraction)}` : "";
  return { text: doing + counts + part + time_left(seconds_left), share: fraction ?? undefined };
}

// The page has one bar, so a command that starts in the background borrows it. Null frees it.
export function show_assisting(progress) {
  assisting = progress;
  show_progress();
}

function queue_text() {
  const queue = project.queue ?? [];
  const own = queue.findIndex((one) => location.pathname === `/projects/${one.project}/`);
  const trains = ({ kind }) => kind === "train";
  const ahead = queue.slice(0, Math.max(0, own)).filter((one) => trains(one) === trains(task));
  if (!ahead.length) return " …";
  const people = [...new Set(ahead.map(({ by }) => by))];
  return `, after ${count_of(ahead.length, "task")} of ${people.join(", ")}`;
}

function show_progress() {
  if (copying) return;
  if (!running()) return show_busy(assisting?.text ?? "", assisting?.share);
  if (task.waiting) return show_busy(`${NAMES[task.kind]} waits for its turn${queue_text()}`, 0);
  const { text, share } = progress_of(task.progress, NAMES[task.kind]);
  show_busy(text, share);
}

function state_line() {
  const { problem } = with_notices(task);
  const name = NAMES[task.kind];
  if (task.state === "failed" && task.kind === "classify" && task.left_out) {
    const { image, reason, notice } = task.left_out;
    const failure = `${name} has failed: ${sentence(problem)}. ${image}: `;
    return make("p", { class: "bad" }, failure, ...with_remedy(message_of(reason, notice)));
  }
  if (task.state === "stopped" && task.kind === "classify") {
    const resume = () => attempt(() => start_task({ do: task.kind, resume: task.number }));
    return make("p", {}, `${name} was stopped. `, button({ id: "resume" }, resume, "Resume"));
  }
  if (task.state === "failed" && task.kind === "study")
    return make("p", { class: "bad" }, `${name} has failed: ${shown(task.problem)}`);
  if (task.state === "failed")
    return make("p", { class: "bad" }, `${name} has failed: ${sentence(problem)}`);
  if (task.state === "stopped") {
    const why = task.problem ? `, because ${task.problem}` : "";
    return make(
      "p",
      {},
      `${name} was stopped${why}.${task.kind === "train" ? " Its features are kept." : ""}`,
    );
  }
  return make(
    "p",
    {},
    task.resumed
      ? `${name} was interrupted when the workbench ended, and continues.`
      : `${name} ${task.waiting ? "is queued" : "is running"}. You can close this page.`,
    task.announced ? ` ${sentence(task.announced)}.` : "",
  );
}

// The details stay the same element while a task runs, so that they stay open.
function show_panel() {
  const panel = $("task-note");
  const { command, state = "done", problem, waiting, announced } = task ?? {};
  const key = state === "done" ? "" : JSON.stringify([command, state, problem, waiting, announced]);
  const has_news = running() === "train" ? is_shown("model") : announced && is_shown("classify");
  const is_relevant = running() ? has_news : Boolean(place.view);
  const frame = place.view && ($(place.view).querySelector(".content") ?? $(place.view));
  if (frame && panel.parentElement !== frame) frame.prepend(panel);
  panel.hidden = !key || key === dismissed || !is_relevant;
  $("no-model").hidden = project.models.length > 0 || running() === "train";
  if (panel.dataset.key !== key) {
    panel.dataset.key = key;
    const dismiss = () => {
      dismissed = key;
      show_panel();
    };
    const first =
      key &&
      make(
        "div",
        { class: "heading" },
        state_line(),
        running() ? "" : button({}, dismiss, "Dismiss"),
      );
    panel.replaceChildren(
      ...(key
        ? [
            first,
            make("div"),
            command_details(project.work, task.command, make("pre", { tabindex: 0 })),
          ]
        : []),
    );
  }
  if (!key) return;
  panel.children[1].replaceChildren(...curves_of(task.curves));
  panel.querySelector("pre + pre")?.replaceChildren(task.output);
}

// An answer that arrives after a later one is dropped.
async function take(request) {
  const number = ++asked;
  const { task: now } = await request;
  if (number !== asked) return;
  const summary = (one) => `${one?.kind} ${one?.number} ${one?.state} ${one?.asked}`;
  const has_ended = known && now?.state === "done" && summary(now) !== summary(task);
  [task, known] = [now, true];
  if (has_ended) await when_done(now);
  show_progress();
  show_panel();
  tell("task");
}

async function send_task(json, begun) {
  await saved();
  try {
    const answer = await send("v1/task", { json });
    begun(answer.task);
    dismissed = "";
    await take(answer);
  } catch (error) {
    if (error.status !== NEEDS_TRUST) throw error;
    if (await is_confirmed(`${sentence(error.message)}.`, "I trust it; run it"))
      await send_task({ ...json, trust: true }, begun);
  }
  wake();
}

let wake = () => {};
let starting = null; // the request under way, which a second click must not repeat
// `begun` gets the task before anything else hears of it.
export function start_task(json, begun = () => {}) {
  starting ??= send_task(json, begun).finally(() => (starting = null));
  return starting;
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

// Any view may hold a withdrawn image or model, so the page loads again. An upload ends first.
async function follow({ withdrawal, removal }) {
  if (withdrawal === known_withdrawal) {
    if (removal !== project.departures.removal) tell("removal");
    return;
  }
  $("main").hidden = true;
  $("viewer").close();
  if (copying) return;
  await saved();
  location.reload();
}

// The page is left if its project was deleted, or this person was removed from it.
const poll = (path) =>
  get_json(path).catch((error) => {
    if (project.shared && error.status === 404) location.assign("/");
    throw error;
  });

async function watch() {
  for (;;) {
    await Promise.race([
      pause(running() ? BUSY_MS : IDLE_MS),
      new Promise((resolve) => (wake = resolve)),
    ]);
    try {
      if (project.shared && (task?.waiting || is_shown("project"))) {
        project.queue = await poll("v1/queue");
        tell("queue");
      }
      const answer = poll("v1/task");
      await take(answer);
      await follow((await answer).departures);
      say_problem("task", "");
    } catch (error) {
      say_problem("task", text_of_error(error));
    }
  }
}

// `done` is called with each task that succeeds from now on.
export async function start_watching(done) {
  when_done = done;
  known_withdrawal = project.departures.withdrawal;
  on("view", () => {
    show_panel();
    wake();
  });
  $("stop").onclick = () => (copying ? copying.abort() : attempt(() => send("v1/task/stop")));
  await take(get_json("v1/task"));
  watch();
}
