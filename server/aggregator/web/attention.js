// SPDX-License-Identifier: Apache-2.0
//
// What an operator should look at first, from the status of a job.
import { $, make, number } from "./asking.js";
import { closed_of, seconds_text } from "./job.js";

const RECENT = 10;  // rounds
const NAMED = 3;  // workers that fail
const SLOW = 3;  // times the usual length of a round
const FALL = 0.1;  // of the accuracy, from its best

const sum = (rounds, key) => rounds.reduce((all, round) => all + round[key], 0);

function about_workers({ workers, stranded, shortage }) {
  const lost = workers.filter(({ state }) => state === "gone").map(({ name }) => name);
  if (workers.every(({ state }) => ["gone", "left"].includes(state))) {
    if (shortage) return "This job needs frag worker, or other settings.";
    return "No worker is connected. The end of this page says how to start one.";
  }
  if (stranded) return `The job is stranded: ${stranded}.`;
  const more = lost.length > 5 ? ` and ${number(lost.length - 5)} more` : "";
  return lost.length > 0 && `Gone: ${lost.slice(0, 5).join(", ")}${more}. Others do their work.`;
}

function about_failures({ workers, shortage }) {
  const failing = workers.filter(({ failure }) => failure);
  const more = failing.length - NAMED;
  return [
    shortage && `The job has too few able workers: ${shortage}.`,
    ...failing.slice(0, NAMED).map(({ name, failure }) => `The worker ${name} fails: ${failure}`),
    more > 0 && `Further workers that fail: ${number(more)}.`,
  ];
}

function about_open_round(status, recent, later) {
  const open = status.history.at(-1);
  if (status.state === "paused" || open?.state !== "open" || !recent.length) return "";
  const usual = sum(recent, "seconds") / recent.length;
  return open.seconds + later > Math.max(60, SLOW * usual)
    && `Round ${open.round} is slow: it has ${open.taken} of ${status.needed} results, and others `
      + `took ${seconds_text(usual)}.`;
}

function about_results(status) {
  const recent = status.history.slice(-RECENT);
  const [taken, late, refused] = ["taken", "late", "refused"].map((key) => sum(recent, key));
  return [
    refused > 0 && `Refused results in the newest rounds: ${number(refused)}. The events say why.`,
    late > taken && "Most results come too late to count. Raise the quorum, or use fewer workers.",
  ];
}

function about_accuracy({ measurements }) {
  const best = Math.max(...measurements.map(({ accuracy }) => accuracy));
  const last = measurements.at(-1)?.accuracy;
  return best - last > FALL
    && `The accuracy has fallen from ${best.toFixed(3)} to ${last.toFixed(3)}.`;
}

// `later`: seconds since the status was received.
export function show_attention(status, later) {
  const is_running = !["finished", "stopped", "queued"].includes(status.state);
  const recent = closed_of(status).slice(-RECENT);
  const texts = [
    ...(is_running ? [about_workers(status), about_open_round(status, recent, later)] : []),
    ...(is_running ? about_failures(status) : []),
    is_running && status.links && `Links are the limit: ${status.links}.`,
    ...about_results(status), about_accuracy(status),
  ].filter((text) => text);
  const is_calm = !texts.length && !status.trouble && !status.stopped;
  const lines = is_calm ? [make("p", { class: "calm" }, "Nothing needs attention.")]
    : texts.map((text) => make("p", { class: "bad" }, text));
  // Unchanged lines stay, or a screen reader would repeat them.
  if ($("attention").textContent !== lines.map((line) => line.textContent).join("")) {
    $("attention").replaceChildren(...lines);
  }
}
