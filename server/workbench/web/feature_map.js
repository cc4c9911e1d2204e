// SPDX-License-Identifier: Apache-2.0
//
// All images of a model as points, near those with similar features. Pointing shows an image, a
// click opens it, and a dragged box or the legend chooses several.
import { $, make } from "./asking.js";
import { colour } from "./chart_style.js";
import { address } from "./project.js";
import { button, colour_at, option, sorted_into, swatch } from "./words.js";

const MARGIN = 14,
  REACH = 10,
  MOST_IN_LEGEND = 24;

let items = [],
  ways = [],
  heaps = new Map(),
  marked = null,
  extent = [1, 1];
let actions = {},
  dragged = null;

function place_of({ x, y }) {
  const { clientWidth, clientHeight } = $("map");
  return [
    MARGIN + (x / extent[0]) * (clientWidth - 2 * MARGIN),
    MARGIN + (y / extent[1]) * (clientHeight - 2 * MARGIN),
  ];
}

function draw() {
  const canvas = $("map"),
    context = canvas.getContext("2d");
  canvas.width = canvas.clientWidth * devicePixelRatio;
  canvas.height = canvas.clientHeight * devicePixelRatio;
  context.scale(devicePixelRatio, devicePixelRatio);
  const radius = items.length > 3000 ? 1.5 : 4;
  [...heaps.values()].forEach((heap, i) => {
    context.fillStyle = colour_at(i);
    for (const item of heap) {
      context.beginPath();
      context.arc(...place_of(item), radius, 0, 2 * Math.PI);
      context.fill();
    }
  });
  context.strokeStyle = colour("--ink");
  context.lineWidth = radius / 2.5;
  for (const item of marked ?? []) {
    context.beginPath();
    context.arc(...place_of(item), 1.5 * radius, 0, 2 * Math.PI);
    context.stroke();
  }
  if (dragged)
    context.strokeRect(...dragged.from, ...[0, 1].map((i) => dragged.to[i] - dragged.from[i]));
}

function colour_by() {
  const [title, value_of] = ways[$("colour-by").value];
  heaps = sorted_into(items, value_of);
  const entries = [...heaps]
    .slice(0, MOST_IN_LEGEND)
    .map(([value, heap], i) =>
      button(
        {},
        () => actions.choose(`with ${title} ${value || "empty"}`, heap),
        swatch(i),
        value || "(empty)",
      ),
    );
  const rest = heaps.size - entries.length;
  $("map-legend").replaceChildren(
    ...entries,
    rest ? make("span", { class: "soft" }, `and ${rest} more`) : "",
  );
  draw();
}

function item_near([x, y]) {
  let nearest = null,
    least = REACH;
  for (const item of items) {
    const place = place_of(item),
      distance = Math.hypot(place[0] - x, place[1] - y);
    if (distance < least) [nearest, least] = [item, distance];
  }
  return nearest;
}

function show_tip(item, x) {
  const tip = $("map-tip");
  tip.hidden = !item;
  if (!item || tip.item === item) return;
  tip.item = item;
  tip.style.left = x > $("map").clientWidth / 2 ? ".4rem" : "calc(100% - 9.4rem)";
  tip.replaceChildren(
    make("img", { src: address("thumbnail.jpg", item), alt: "" }),
    make(
      "figcaption",
      {},
      make("span", {}, item.name),
      make("span", {}, ways[$("colour-by").value][1](item)),
    ),
  );
}

function end_drag() {
  const { from, to } = dragged;
  dragged = null;
  draw();
  if (Math.hypot(to[0] - from[0], to[1] - from[1]) < 4)
    return item_near(to) && actions.open(item_near(to));
  const is_inside = (item) => place_of(item).every((at, i) => (at - from[i]) * (at - to[i]) <= 0);
  actions.choose("in the box on the map", items.filter(is_inside));
}

export function mark_on_map(some) {
  marked = some;
  draw();
}

export function show_map(model) {
  ({ items } = model);
  extent = ["x", "y"].map((axis) => items.reduce((most, item) => Math.max(most, item[axis]), 1e-6));
  ways = [
    ["class", (item) => item.class],
    ["group", (item) => item.group],
    ...(model.verdict.estimated ? [["answer", (item) => item.predicted]] : []),
    ...model.columns.map((title, i) => [title, (item) => item.columns[i]]),
  ];
  $("colour-by").replaceChildren(...ways.map(([title], i) => option(i, title)));
  colour_by();
}

// `choose` takes a title and items, `open` an item.
export function start_map(choose, open) {
  actions = { choose, open };
  const canvas = $("map"),
    at = (event) => [event.offsetX, event.offsetY];
  canvas.onpointerdown = (event) => {
    dragged = { from: at(event), to: at(event) };
    canvas.setPointerCapture(event.pointerId);
  };
  canvas.onpointermove = (event) => {
    show_tip(dragged ? null : item_near(at(event)), event.offsetX);
    if (!dragged) return;
    dragged.to = at(event);
    draw();
  };
  canvas.onpointerup = () => dragged && end_drag();
  canvas.onpointerleave = () => show_tip(null);
  $("colour-by").onchange = colour_by;
  new ResizeObserver(draw).observe(canvas);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", draw);
}
