// SPDX-License-Identifier: Apache-2.0
//
// Draws a job as charts. If there are too many rounds for a chart's width, each bar shows the mean
// of several neighbouring rounds.
import { $, number } from "./asking.js";
import { base_options, colour, has_charts, legend } from "./chart_style.js";
import { bytes_text, closed_of, rounds_so_far, was_reported } from "./job.js";

const PIXELS = 5;  // minimum width of a bar
const COLOURS = { taken: "#0072b2", late: "#a9b4c0", refused: "#d55e00", measured: "#009e73",
  workers: "#8a8f99", sent: "#56b4e9" };

const charts = {};

export function forget_charts() {
  for (const name of Object.keys(charts)) {
    charts[name].destroy();
    delete charts[name];
  }
}

const mean = (list) => list.reduce((all, one) => all + one, 0) / list.length;

// Divides `rounds` into at most `most` groups of neighbours. Only the last group may be smaller.
function grouped(rounds, most) {
  const size = Math.max(1, Math.ceil(rounds.length / Math.max(1, most)));
  const groups = [];
  for (let at = 0; at < rounds.length; at += size) groups.push(rounds.slice(at, at + size));
  return { size, groups };
}

const label_of = (group) =>
  (group.length === 1 ? `${group[0].round}` : `${group[0].round}–${group.at(-1).round}`);

function options_of(title, settings = {}) {
  const { stacked = false, linear = false, ticks = {}, top, text = number } = settings;
  const soft = colour("--soft");
  return {
    ...base_options(),
    // Lines have different rounds, so their points with the same index do not belong together.
    interaction: { mode: linear ? "nearest" : "index", axis: "x", intersect: false },
    plugins: {
      title: { display: true, text: title, align: "start", color: colour("--ink"),
        font: { weight: "normal", size: 13 }, padding: { bottom: 2 } },
      legend: { ...legend(), labels: { usePointStyle: true, boxHeight: 8 } },
      tooltip: { callbacks: {
        title: (items) => (items[0] ? `round ${linear ? items[0].parsed.x : items[0].label}` : ""),
        label: (item) => ` ${item.dataset.label}: ${text(item.parsed.y)}`,
      } },
    },
    scales: {
      x: { type: linear ? "linear" : "category", stacked, grid: { display: false },
        title: { display: true, text: "round", color: soft, padding: 0 },
        ticks: { color: soft, maxRotation: 0, autoSkip: true, autoSkipPadding: 12, precision: 0 } },
      y: { stacked, beginAtZero: true, suggestedMax: top, grid: { color: colour("--line") },
        ticks: { color: soft, maxTicksLimit: 6, ...ticks } },
    },
  };
}

// Draws or updates a chart. `description` is its text for screen readers.
function draw(name, description, type, data, options) {
  $(name).setAttribute("aria-label", description);
  if (charts[name]) {
    charts[name].data.labels = data.labels;
    charts[name].data.datasets = data.datasets;
    charts[name].options = options;
    charts[name].update("none");
  } else {
    charts[name] = new Chart($(name), { type, data, options });
  }
}

const bars = (label, groups, key, fill) => ({
  label, data: groups.map((group) => mean(group.map((round) => round[key]))),
  backgroundColor: fill, maxBarThickness: 28, categoryPercentage: .95, barPercentage: .9,
  pointStyle: "rect",
});

const tidy = (value) => number(Math.round(100 * value) / 100);

function draw_rounds(status) {
  const width = $("rounds-chart").parentElement.clientWidth;
  const { size, groups } = grouped(status.history, width / PIXELS);
  const level = (label, values, ink, dash) => ({
    type: "line", label, stack: label, data: values, borderColor: ink, borderWidth: 1.5,
    borderDash: dash, pointStyle: groups.length === 1 ? "circle" : "line",
    pointRadius: groups.length === 1 ? 3 : 0,
  });
  const counts = groups.map((group) => mean(group.map((round) => round.nodes)));
  const nodes = level("workers", counts, colour("--soft"), [1, 3]);
  const quorum = level("quorum", groups.map(() => status.needed), colour("--ink"), [6, 4]);
  const labels = groups.map(label_of);
  const description = `Results of ${status.history.length} rounds: taken, late and refused. ` +
    `There are ${status.nodes} nodes, and the quorum is ${status.needed}. ` +
    "The table below has the numbers.";
  const results = ["taken", "late", "refused"].map((key) => bars(key, groups, key, COLOURS[key]));
  const datasets = [nodes, quorum, ...results];
  draw("rounds-chart", description, "bar", { labels, datasets },
    options_of("Results per round", { stacked: true, ticks: { precision: 0 }, text: tidy }));
  const shown = status.history.length, all = rounds_so_far(status);
  $("rounds-note").textContent = [
    shown < all ? `The newest ${number(shown)} of ${number(all)} rounds.` : "",
    size > 1 ? `Each bar above is the mean of ${size} rounds.` : "",
  ].join(" ").trim();
}

// A round number of bytes, in the unit of `most` and about a quarter of it.
function byte_step(most) {
  const unit = 1024 ** Math.floor(Math.log2(most) / 10);
  const steps = [.25, .5, 1, 2, 5, 10, 20, 50, 100, 200, 256];
  return unit * steps.find((step) => 4 * step * unit >= most);
}

function draw_costs(status) {
  const width = $("seconds-chart").parentElement.clientWidth;
  const { groups } = grouped(closed_of(status), width / PIXELS);
  const labels = groups.map(label_of);
  draw("seconds-chart", "Seconds per closed round", "bar",
    { labels, datasets: [bars("time", groups, "seconds", COLOURS.workers)] },
    options_of("Seconds per round", { text: (value) => `${tidy(value)} s` }));
  const totals = groups.map((group) => mean(group.map((one) => one.received + one.sent)));
  const ticks = { callback: (value) => bytes_text(value).replace(".0 ", " "),
    stepSize: byte_step(Math.max(1, ...totals)) };
  const datasets = [bars("received", groups, "received", COLOURS.taken),
    bars("sent", groups, "sent", COLOURS.sent)];
  draw("bytes-chart", "Bytes received and sent per closed round", "bar", { labels, datasets },
    options_of("Bytes per round",
      { stacked: true, ticks, text: (value) => bytes_text(Math.round(value)) }));
}

const line = (label, points, fill, dashed) => ({
  label, data: points, borderColor: fill, backgroundColor: fill, borderWidth: dashed ? 1.5 : 2,
  borderDash: dashed ? [5, 4] : [], pointRadius: points.length > 60 ? 0 : dashed ? 2 : 3,
  pointHitRadius: 8, tension: 0,
});

function draw_learning(status) {
  const measured = status.measurements, reported = closed_of(status).filter(was_reported);
  const points = (list, key) => list.map((one) => ({ x: one.round, y: one[key] }));
  for (const [key, title] of [["accuracy", "Accuracy"], ["loss", "Loss"]]) {
    const datasets = [];
    if (measured.length) {
      datasets.push(line("measured", points(measured, key), COLOURS.measured, false));
    }
    if (reported.length) {
      datasets.push(line("workers' means", points(reported, key), COLOURS.workers, true));
    }
    const last = measured.at(-1);
    const newest = last ? `: ${last[key].toFixed(3)} after round ${last.round}` : " by round";
    draw(`${key}-chart`, `${title}${newest}`, "line", { datasets },
      options_of(`${title}${newest}`, { linear: true, top: key === "accuracy" ? 1 : undefined,
        text: (value) => value.toFixed(4) }));
  }
  $("learning-note").textContent = [
    measured.length ? "" : "No measurements yet. Set them up in a job's [evaluation].",
    reported.length ? "Workers' means are training figures, measured on their own fragments." : "",
  ].join(" ").trim();
}

export function draw_charts(status) {
  const there = has_charts();
  for (const box of document.querySelectorAll("[data-chart]")) box.hidden = !there;
  if (!there) return;
  draw_rounds(status);
  draw_costs(status);
  draw_learning(status);
}
