// SPDX-License-Identifier: Apache-2.0
//
// Shows the newest job of sites: what needs attention, and which site counts in which sum.
import { $, make, number } from "./asking.js";
import { bytes_text, fill_table, seconds_text } from "./job.js";
import { heard_text } from "./workers.js";

const SHOWN_SUMS = 200;
const STATES = { silent: "silent: computing or gone" };

function state_text({ name, state, secure, quorum, sites, sums }) {
  const newest = sums.at(-1);
  const kind = secure ? "Secure sums: this aggregator learns only totals."
    : "Plain sums: this aggregator can read what each site sends.";
  const awaited = sites.map((site) => site.name).filter((one) => newest?.sites[one] === "awaited");
  const now = state === "finished" ? "ended"
    : awaited.length ? `${newest.title} waits for ${awaited.join(", ")}` : "running";
  return `${name}: ${now}. ${kind} A total needs ${quorum} of ${sites.length} sites.`;
}

function problems_of({ trouble, sites, sums, warnings }) {
  const newest = sums.at(-1);
  return [
    trouble && `The job cannot continue: ${trouble}`,
    newest?.stage === "refused" && `The sum "${newest.title}" was refused: ${newest.reason}`,
    ...sites.map((site) => site.declines && `${site.name} declines: ${site.declines}`),
    ...sites.map((site) => site.state === "gone" && `${site.name} is gone; ask it to start again`),
    ...warnings.map((warning) => warning[0].toUpperCase() + warning.slice(1)),
  ].filter((text) => text);
}

function show_attendance({ sites, sums }) {
  const fate_cell = (fate) => make("td", { class: `fate ${fate}` }, fate);
  const rows = sums.slice(-SHOWN_SUMS).reverse().map((sum) => [
    sum.title, sum.stage, sum.seconds === null ? "" : seconds_text(sum.seconds),
    ...sites.map((site) => fate_cell(sum.sites[site.name])),
  ]);
  const caption = sums.length > SHOWN_SUMS ? `The newest ${SHOWN_SUMS} sums` : "Newest sum first";
  fill_table($("sums"), caption, ["Sum", "Stage", "Time", ...sites.map((site) => site.name)],
    [false, false, true], rows);
}

export function show_sites(status) {
  $("sites").hidden = status.job === 0;
  if (status.job === 0) return;
  $("sites-state").textContent = state_text(status);
  $("sites-problems").replaceChildren(
    ...problems_of(status).map((text) => make("p", { class: "bad" }, text)));
  const rows = status.sites.map((site) => [
    site.name, make("td", { class: `site-state ${site.state}` }, STATES[site.state] ?? site.state),
    `${number(site.counted)} of ${number(status.done)}`, site.missed,
    bytes_text(site.bytes), site.heard === null ? "" : heard_text(site.heard),
    ...(status.secure ? [make("td", {}, make("code", {}, site.fingerprint))] : []),
  ]);
  fill_table($("site-list"), "No site stands in for another",
    ["Site", "State", "Counted", "Missed", "Sent", "Last contact",
      ...(status.secure ? ["Key"] : [])],
    [false, false, true, false, true], rows);
  show_attendance(status);
  $("sites").dataset.loaded = status.job;
}
