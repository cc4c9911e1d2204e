// SPDX-License-Identifier: Apache-2.0
//
// Sets the threshold above which an object is positive. The histogram pools all images, which come
// in random order and without their names, so that no condition can guide the choice.
import { $, get_json, make, number } from "../asking.js";
import { is_seen } from "./channels.js";
import { NEGATIVE, POSITIVE, show_histogram } from "./histogram.js";
import { regions_in } from "./layers.js";
import { are_means, objects_of, threshold_for, title_of_column } from "./object_columns.js";
import { object_layer, word_of } from "./object_layer.js";
import { address, attempt, change_settings, on, project, tell } from "../common/project.js";
import { say_in_viewer, view_items } from "./viewer.js";
import { count_of, option } from "../common/words.js";

let tried = null; // the `column`, its values by `images` and `sorted`, and the threshold `above`
let layer = null,
  show_on_histogram = null;

// `state` returns the `images` of a column and the threshold `above`.
function layer_by_threshold(objects, image, state) {
  const [positive, negative, unknown] = [POSITIVE, NEGATIVE, "#bbb"].map(word_of);
  return object_layer(objects, (one) => {
    const { images, above } = state();
    const value = images[image]?.[one.number - 1] ?? null;
    if (value === null) return unknown;
    return value > above ? positive : negative;
  });
}

function legend() {
  const entry = (colour, text) => {
    const dot = make("span", { class: "swatch" });
    dot.style.background = colour;
    return make("span", {}, dot, text);
  };
  return [entry(POSITIVE, "positive"), entry(NEGATIVE, "negative"), entry("#bbb", "no value")];
}

// The layer for the objects of an image of a result; nothing without a threshold.
export async function by_threshold(result, image, objects) {
  const positive = threshold_for(result.columns);
  if (!positive) return undefined;
  const { images } = await objects_of(result, positive.column);
  $("marks-legend").replaceChildren(...legend());
  const state = { images, above: positive.above };
  return layer_by_threshold(objects, image, () => state);
}

function move(above) {
  if (!Number.isFinite(above)) return;
  const { sorted } = Object.assign(tried, { above });
  if (document.activeElement !== $("threshold")) $("threshold").value = above;
  const over = sorted.length - 1 - sorted.findLastIndex((value) => value <= above);
  $("threshold-count").textContent =
    `${number(over)} of ${count_of(sorted.length, "object")} in all images are above it.`;
  show_on_histogram(above);
  layer?.recolour();
}

async function take_column() {
  const { result } = project,
    column = $("threshold-column").value;
  const { images } = await objects_of(result, column);
  if (column !== $("threshold-column").value) return;
  const values = Object.values(images).flatMap((own) => own.filter((value) => value !== null));
  const sorted = Float64Array.from(values).sort();
  tried = { column, images, sorted };
  $("ring-note").hidden = !/^(ratio|ring)_/.test(column);
  show_on_histogram = show_histogram($("histogram"), sorted, move);
  const middle = Number((sorted[sorted.length >> 1] ?? 0).toPrecision(3));
  move(threshold_for([column])?.above ?? middle);
}

const tool = {
  id: "thresholding",
  async enter(map, { item, info, signal }) {
    const objects = regions_in(await get_json(item.outlines, signal), info);
    signal.throwIfAborted();
    layer = layer_by_threshold(objects, item.image, () => tried).addTo(map);
  },
  leave() {
    layer?.remove();
    layer = null;
  },
};

async function open() {
  const { items, columns } = project.result;
  const { channels } = await get_json(address("image", items[0], { box: undefined }));
  const of_marker = channels.filter((one) => !is_seen(one)).map(({ name }) => `mean_${name}`);
  const liked = [threshold_for(columns)?.column, ...of_marker, columns.find(are_means)];
  const of_levels = columns.slice(Math.max(0, columns.findIndex(are_means)));
  const offered = new Set([...of_levels, ...columns]);
  $("threshold-column").replaceChildren(
    ...[...offered].map((column) => option(column, title_of_column(column, channels))),
  );
  $("threshold-column").value = liked.find((one) => offered.has(one)) ?? columns[0];
  $("threshold-legend").replaceChildren(...legend());
  await take_column();
  // The labels of one file stand for all, since they too may tell the condition.
  const label_of = ({ name }) => channels.find((one) => one.name === name)?.label ?? name;
  const shuffled = items.map((item) => [Math.random(), item]).sort(([a], [b]) => a - b);
  view_items(
    shuffled.map(([, item]) => ({ ...item, key: "", name: "One of your images" })),
    0,
    { ...tool, label_of },
  );
}

async function store(positive) {
  await change_settings((settings) => void (settings.positive = positive));
  $("viewer").close();
  tell("threshold");
}

function show_state() {
  const positive = threshold_for(project.result?.columns ?? []);
  const rule = ({ above, column }) => `above ${above} in “${title_of_column(column)}”`;
  const is_lost = !positive && Boolean(project.settings.positive);
  let text = "To tell positive from negative objects, set a threshold on a level or a size.";
  if (positive) text = `An object is positive ${rule(positive)}.`;
  if (is_lost)
    text =
      `Your threshold (${rule(project.settings.positive)}) does not apply to these objects, ` +
      "which have another unit or other channels. Set it again.";
  $("positive-text").textContent = text;
  $("positive-text").classList.toggle("bad", is_lost);
  $("set-threshold").textContent = `${positive ? "Change" : "Set"} the threshold`;
}

export function start_threshold() {
  $("set-threshold").onclick = () => attempt(open);
  $("threshold-column").onchange = () => take_column().catch(say_in_viewer);
  $("threshold").oninput = () => move($("threshold").valueAsNumber);
  $("no-threshold").onclick = () => store(null);
  $("thresholding").onsubmit = (event) => {
    event.preventDefault();
    store({ column: tried.column, above: tried.above });
  };
  for (const what of ["images", "progress"]) on(what, show_state);
}
