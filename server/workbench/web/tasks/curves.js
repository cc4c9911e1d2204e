// SPDX-License-Identifier: Apache-2.0
//
// The curves of a training from random weights: a line for each network.
import { make } from "../asking.js";
import { sorted_into } from "../common/words.js";

const WIDTH = 420,
  HEIGHT = 150,
  LEFT = 36,
  TOP = 8,
  BOTTOM = 22;

function shape(tag, attributes, ...children) {
  const one = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) one.setAttribute(name, value);
  one.append(...children);
  return one;
}

function chart(title, rows, column, top) {
  const epochs = Math.max(2, ...rows.map((row) => Number(row[1])));
  const x = (epoch) => LEFT + ((WIDTH - LEFT - 8) * (epoch - 1)) / (epochs - 1);
  const y = (value) => TOP + (HEIGHT - TOP - BOTTOM) * (1 - value / top);
  const levels = [0, top / 2, top].flatMap((value) => [
    shape("line", { x1: LEFT, x2: WIDTH - 8, y1: y(value), y2: y(value) }),
    shape("text", { x: LEFT - 6, y: y(value) + 4, "text-anchor": "end" }, String(value)),
  ]);
  const ends = [
    [1, "start"],
    [epochs, "end"],
  ].map(([epoch, anchor]) =>
    shape("text", { x: x(epoch), y: HEIGHT - 6, "text-anchor": anchor }, `epoch ${epoch}`),
  );
  const lines = [...sorted_into(rows, (row) => row[0])].reverse().map(([network, own]) =>
    shape("polyline", {
      class: network === "all" ? "all" : "",
      // The first point twice, so that it shows while it is alone.
      points: [own[0], ...own].map((row) => `${x(row[1])},${y(row[column])}`).join(" "),
    }),
  );
  const svg = shape(
    "svg",
    {
      class: "curve",
      viewBox: `0 0 ${WIDTH} ${HEIGHT}`,
      role: "img",
      "aria-label": `${title}; last value ${rows.at(-1)[column]}`,
    },
    ...levels,
    ...ends,
    ...lines,
  );
  return make("figure", {}, make("h2", {}, title), svg);
}

// `table` is curves.csv as rows, or null. Returns a list of elements.
export function curves_of(table) {
  if (!table || table.length < 2) return [];
  const rows = table.slice(1);
  const highest = Math.ceil(Math.max(...rows.map((row) => Number(row[2]))));
  return [
    make(
      "div",
      { class: "pair" },
      chart("Loss in training", rows, 2, highest || 1),
      chart("Accuracy in training", rows, 3, 1),
    ),
    make(
      "p",
      { class: "soft" },
      "Grey: the networks for the test, each without some images. Blue: the model itself.",
    ),
  ];
}
