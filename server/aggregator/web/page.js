// SPDX-License-Identifier: Apache-2.0
//
// The aggregator's page: polls the status of a job and shows it. Text from a job is never
// interpreted as markup.
import { $, get, get_json, make, pause, say_problem, token } from "./asking.js";
import { show_attention } from "./attention.js";
import { draw_charts, forget_charts } from "./charts.js";
import { show_grid } from "./grid.js";
import { has_ended, show_job, show_time, state_of } from "./job.js";
import { show_sites } from "./sites.js";
import { show_workers } from "./workers.js";

const STATUS_MS = 1500;
const LIST_MS = 10000;

// The job that is shown: the one that started last, or the one that the user chose.
const view = { chosen: null, status: null, tag: null, fetched: 0, listed: -Infinity };

// --- Choice of the job ---------------------------------------------------------------------------

function name_of(one) {
  const name = one.owner ? `${one.name}, by ${one.owner}` : one.name;
  const progress = one.state === "queued" ? `${one.ahead} ahead`
    : `${one.closed} of ${one.rounds} rounds`;
  return `${one.job}: ${name} (${state_of(one)}, ${progress})`;
}

async function list_jobs() {
  const { jobs, current } = await get_json("/v1/jobs");
  if (!jobs.some((one) => one.job === view.chosen)) view.chosen = null;
  view.listed = performance.now();
  const shown = [...$("jobs").options].map((one) => `${one.value} ${one.textContent}`).join();
  if (shown !== jobs.map((one) => `${one.job} ${name_of(one)}`).join()) {
    const options = jobs.map((one) => make("option", { value: one.job }, name_of(one)));
    $("jobs").replaceChildren(...options);
  }
  $("which").hidden = jobs.length < 2;
  if (jobs.length > 0) $("jobs").value = view.chosen ?? current;
  return current || null;
}

// The job and the sites show their own warnings, and the trouble that makes this request fail.
async function show_health() {
  const { warnings } = await (await fetch("/healthz")).json();
  $("health").textContent = warnings?.connections ? `Too busy: ${warnings.connections}.` : "";
}

function choose(job) {
  view.chosen = job;
  view.tag = null;
  forget_charts();
  update();
}

// --- Status --------------------------------------------------------------------------------------

async function ask_status(job) {
  const response = await get(`/v1/jobs/${job}`, undefined, view.tag);
  if (response.status === 304) return;
  const status = await response.json();
  if (view.chosen !== null && view.chosen !== status.job) return;  // the user chose another job
  if (status.job !== view.status?.job) forget_charts();
  view.tag = response.headers.get("ETag");
  view.status = status;
  view.fetched = performance.now();
  $("main").hidden = $("job").hidden = false;
  show_job(status);
  show_attention(status, 0);
  draw_charts(status);
  $("main").dataset.loaded = status.job;
}

// Updates the page once. Calls during an update cause one more update after it.
let updating = false, again = false;
async function update() {
  if (updating) {
    again = true;
    return;
  }
  updating = true;
  try {
    do {
      again = false;
      if (performance.now() - view.listed > LIST_MS || view.status === null) {
        view.newest = await list_jobs();
        show_sites(await get_json("/v1/sites"));
        view.grid = await get_json("/v1/grid");
        show_grid(view.grid);
        await show_health();
      }
      const job = view.chosen ?? view.newest;
      if (job === null) {
        $("load").textContent = "";
        $("main").hidden = $("job").hidden = true;
        $("empty").hidden = !$("sites").hidden;
      } else {
        $("empty").hidden = true;
        if (view.status?.job !== job) view.tag = null;
        await ask_status(job);
        $("load").textContent = has_ended(view.status) ? "" : "Live.";
      }
      show_workers(job === null ? [] : view.status?.workers, view.grid?.workers);
    } while (again);
    say_problem("status", "");
  } catch (error) {
    $("load").textContent = "";
    say_problem("status", error instanceof TypeError
      ? "The aggregator is not responding. Trying again." : error.message);
  } finally {
    updating = false;
  }
}

// --- Downloads: a link cannot send a token -------------------------------------------------------

async function save(event) {
  const link = event.target.closest("a[download]");
  if (!link || !token || link.href.startsWith("blob:")) return;
  event.preventDefault();
  try {
    const blob = await (await get(link.getAttribute("href"))).blob();
    const url = URL.createObjectURL(blob);
    make("a", { href: url, download: link.download }).click();
    setTimeout(() => URL.revokeObjectURL(url), 60000);
    say_problem("download", "");
  } catch (error) {
    say_problem("download", error.message);
  }
}

// --- Start ---------------------------------------------------------------------------------------

async function watch() {
  for (;;) {
    if (document.hidden) {
      await new Promise((resolve) => {
        document.addEventListener("visibilitychange", resolve, { once: true });
      });
      continue;
    }
    await update();
    const later = (performance.now() - view.fetched) / 1000;
    if (view.status) show_time(view.status, later);
    if (view.status) show_attention(view.status, later);
    await pause(STATUS_MS);
  }
}

$("jobs").onchange = () => choose(Number($("jobs").value));
document.addEventListener("click", save);
const redraw = () => view.status && (forget_charts(), draw_charts(view.status));
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", redraw);
let resized = 0;
addEventListener("resize", () => {
  clearTimeout(resized);
  resized = setTimeout(() => view.status && draw_charts(view.status), 200);
});
watch();
