// SPDX-License-Identifier: Apache-2.0
//
// The classes of new images as a table that can be sorted. A row opens the image with its map.
import { $, make } from "./asking.js";
import { show_growing, thumbnail } from "./cards.js";
import { view_items } from "./viewer.js";
import { button, colour_at, percent, refill, swatch } from "./words.js";

const COLUMNS = [
  ["Image", (item) => item.name],
  ["Class", (item) => item.class],
  ["Probability", (item) => item.probability],
  ["Unfamiliar", (item) => item.unfamiliar ?? -1],
  ["Area", (item) => item.shares[item.class]],
];
const collator = new Intl.Collator("en", { numeric: true });

let order = { column: 0, sign: 1 };

const shares_of = (item) =>
  Object.entries(item.shares)
    .filter(([, share]) => share > 0)
    .sort((a, b) => b[1] - a[1]);

function share_bar(item) {
  return make(
    "span",
    { class: "shares" },
    ...shares_of(item).map(([name, share]) => {
      const part = make("span", { title: `${name}: ${percent(share)}` });
      Object.assign(part.style, { flex: share, background: colour_at(item.classes.indexOf(name)) });
      return part;
    }),
  );
}

function unfamiliar_cell({ unfamiliar }) {
  if (unfamiliar === null) return make("td", { class: "soft" }, "not known");
  return unfamiliar > 1
    ? make("td", { class: "bad" }, `yes (${unfamiliar.toFixed(2)})`)
    : make("td", { class: "soft" }, `no (${unfamiliar.toFixed(2)})`);
}

function about(item) {
  const line = ([name, share]) =>
    make("li", {}, swatch(item.classes.indexOf(name)), `${name}: ${percent(share)}`);
  return [
    make(
      "p",
      {},
      make("b", {}, item.class),
      `, with a probability of ${percent(item.probability)}`,
    ),
    item.unfamiliar > 1
      ? make("p", { class: "bad" }, "It is unlike the training images; do not trust its class.")
      : "",
    make("h2", {}, "Share of its area"),
    make("p", { class: "soft" }, "Each part is judged alone, so less surely than the image."),
    make("ul", { class: "list" }, ...shares_of(item).map(line)),
    make(
      "p",
      {},
      make("a", { href: item.outlines, download: item.outlines_name }, "Download for QuPath"),
    ),
  ];
}

function row_of(items, index) {
  const item = items[index];
  const open = () =>
    view_items(
      items.map((one) => ({ ...one, about: () => about(one) })),
      index,
    );
  const shares = shares_of(item);
  const text =
    shares
      .slice(0, 2)
      .map(([name, share]) => `${name} ${percent(share)}`)
      .join(", ") + (shares.length > 2 ? ", …" : "");
  return make(
    "tr",
    {},
    make("td", {}, thumbnail(item, open)),
    make("th", { scope: "row" }, item.name),
    make("td", {}, swatch(item.classes.indexOf(item.class)), item.class),
    make("td", {}, percent(item.probability)),
    unfamiliar_cell(item),
    make("td", {}, share_bar(item), text),
  );
}

// Items as the viewer takes them, with the keys of `fragtrain predict --json`.
export function show_answers(items) {
  const value_of = COLUMNS[order.column][1];
  const compare = (a, b) => (typeof a === "string" ? collator.compare(a, b) : a - b);
  const sorted = [...items].sort((a, b) => order.sign * compare(value_of(a), value_of(b)));
  const titles = COLUMNS.map(([title], column) => {
    const sign = column === order.column ? order.sign : 0;
    const sort = () => {
      order = { column, sign: -sign || 1 };
      show_answers(items);
    };
    return make(
      "th",
      { scope: "col", "aria-sort": ["descending", "none", "ascending"][sign + 1] },
      button({}, sort, title),
    );
  });
  refill($("answers").createTHead(), [make("tr", {}, make("td"), ...titles)]);
  show_growing($("answers").tBodies[0] ?? $("answers").createTBody(), sorted, (_, i) =>
    row_of(sorted, i),
  );
}
