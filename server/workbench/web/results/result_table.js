// SPDX-License-Identifier: Apache-2.0
//
// The classes of new images as a table that can be sorted, at first by what needs checking. A row
// opens the image with its map.
import { $, make, number } from "../asking.js";
import { show_growing, thumbnail } from "../common/cards.js";
import { paint_on } from "../painting/paint_view.js";
import { attempt } from "../common/project.js";
import { review_text, reviewing } from "../viewer/reviewing.js";
import { view_items } from "../viewer/viewer.js";
import { area_text, button, by_numbers, option, percent, refill, swatch } from "../common/words.js";

let order = null; // the `title` of a column, and a `sign`
let listed = []; // the items, in that order

const is_unfamiliar = ({ unfamiliar }) => unfamiliar > 1;
export const class_given = (item) => item.review?.given()?.class;
export const needs_check = (item) => Boolean(item.check) && !class_given(item);

const shares_of = (item) =>
  Object.entries(item.shares)
    .filter(([, share]) => share > 0)
    .sort((a, b) => b[1] - a[1]);

function share_text({ um2 }, name, share) {
  return percent(share) + (typeof um2?.[name] === "number" ? ` (${area_text(um2[name])})` : "");
}

// An item's `review` has the classes() to choose from, its given() one with its author, and
// store(). If the image `has_label` for the training, they read and correct that label.
function review_control(item) {
  const { classes, given, store, has_label } = item.review;
  const text_of = (name) => (has_label ? `Labelled: ${name}` : review_text(item, name));
  const select = make(
    "select",
    { "aria-label": `Your class for ${item.name}` },
    has_label ? "" : option("", text_of("")),
    ...classes().map((name) => option(name, text_of(name))),
  );
  const confirm = button({ title: `Confirm ${item.class}` }, () => take(item.class), "Confirm");
  const { class: name = "", by } = given() ?? {};
  select.value = name;
  confirm.disabled = Boolean(name);
  // The rows keep their places, so that none moves under the pointer.
  const take = (chosen) =>
    store(chosen || null).then(() => show_rows($("answers").tBodies[0].rows.length));
  select.onchange = () => take(select.value);
  const author = make("span", { class: "soft" }, by ? `by ${by}` : "");
  return make("span", { class: "buttons review" }, confirm, select, author);
}

// For each class that counts, a column with its area fraction; with a scale, also with its area.
// For objects, a column with their count instead.
function area_columns(items) {
  const largest = items.reduce((most, { um2 }) => Math.max(most, ...Object.values(um2 ?? {})), 0);
  const columns = (key, unit, text_of) =>
    Object.keys(items[0]?.[key] ?? {})
      .filter((name) => items.some((item) => item[key][name] !== null))
      .map((name) => [
        `${name}, ${unit}`,
        key,
        (item) => item[key][name] ?? -1,
        ({ [key]: { [name]: value } }) =>
          make("td", { class: "figure" }, value === null ? "–" : text_of(value)),
      ]);
  const positive = [
    "Positive, count",
    "positive",
    (item) => item.positive,
    (item) => make("td", { class: "figure" }, number(item.positive)),
  ];
  if (items[0]?.counts)
    return [...columns("counts", "count", number), ...(items[0].positive >= 0 ? [positive] : [])];
  return [
    ...columns("shares", "area fraction", (share) => `${(100 * share).toFixed(1)}\u00a0%`),
    ...columns("um2", "area", (area) => area_text(area, null, largest)),
  ];
}

function check_cell(item) {
  if (!needs_check(item))
    return make("td", { class: "soft" }, item.check === null && !class_given(item) ? "–" : "no");
  return make("td", {}, is_unfamiliar(item) ? "yes: unlike the training images" : "yes: unsure");
}

function class_cell(item) {
  const name = class_given(item) ?? item.class;
  const note =
    name === item.class ? "" : make("span", { class: "soft" }, ` (model: ${item.class})`);
  return make("td", {}, make("span", { class: "named" }, swatch(item.colour_of(name)), name), note);
}

function probability_cell(item) {
  const is_overruled = (class_given(item) ?? item.class) !== item.class;
  return make("td", {}, percent(item.probability), is_overruled ? ` for ${item.class}` : "");
}

// A column has a title, the key of an item that it needs, a value to sort by, and a cell.
const COLUMNS = [
  ["Image", "name", (item) => item.name, (item) => make("th", { scope: "row" }, item.name)],
  [
    "Check it",
    "class",
    (item) =>
      item.probability - needs_check(item) * (1 + is_unfamiliar(item)) + Boolean(class_given(item)),
    check_cell,
  ],
  [
    "Class",
    "class",
    (item) => class_given(item) ?? item.class,
    class_cell,
  ],
  [
    "Probability",
    "class",
    (item) => item.probability,
    probability_cell,
  ],
  [
    "Unlike the training images",
    "pixels",
    (item) => -(item.unfamiliar ?? 0),
    (item) =>
      is_unfamiliar(item)
        ? make("td", {}, "yes")
        : make("td", { class: "soft" }, item.unfamiliar === null ? "not known" : "no"),
  ],
  [
    "Your review",
    "review",
    (item) => item.review.given()?.class ?? "",
    (item) => make("td", {}, review_control(item)),
  ],
];

function about(item) {
  const line = ([name, share]) =>
    make(
      "li",
      {},
      swatch(item.colour_of(name)),
      `${name}: ${share === null ? "left out" : share_text(item, name, share)}`,
    );
  const left_out = () => Object.entries(item.shares).filter(([, share]) => share === null);
  const count = ([name, all]) => make("li", {}, `${name}: ${number(all)}`);
  const lines = () =>
    item.counts
      ? Object.entries(item.counts).map(count)
      : [...shares_of(item), ...left_out()].map(line);
  const where = item.result.regions ? " in the region" : "";
  const paint = () => attempt(() => paint_on(item));
  const probability = () => `, with a probability of ${percent(item.probability)}`;
  return [
    item.class && make("p", {}, make("b", {}, item.class), probability()),
    is_unfamiliar(item) &&
      make("p", { class: "bad" }, "It is unlike the training images; check its result."),
    item.class &&
      make(
        "p",
        { class: "soft" },
        "The tick below colours each part of the image by its own class. These colours are less " +
          "reliable than the class of the whole image.",
      ),
    (item.counts || item.shares) &&
      make("h2", {}, (item.counts ? "Objects" : "Area fractions") + where),
    (item.counts || item.shares) && make("ul", { class: "list" }, ...lines()),
    item.judged && item.judged(),
    item.pixels && make("p", {}, button({ id: "paint-on" }, paint, "Paint on this image")),
  ].filter((part) => part);
}

function open(index) {
  const close = () => show_answers(listed, $("answers").tBodies[0].rows.length);
  view_items(
    listed.map((one) => ({ ...one, about: () => about(one) })),
    index,
    listed[index].review ? { ...reviewing, close } : null,
  );
}

// It begins at the first image to which nobody has given a class.
export function review_open_ones() {
  const first = listed.findIndex((one) => !class_given(one));
  return open(Math.max(0, first));
}

function columns_of(items) {
  const columns = COLUMNS.filter(([, key]) => items[0]?.[key] !== undefined);
  return [...columns, ...area_columns(items)];
}

function show_rows(count) {
  const columns = columns_of(listed);
  const row_of = (item, index) =>
    make(
      "tr",
      {},
      make("td", {}, item.outlines ? thumbnail(item, () => open(index)) : ""),
      ...columns.map(([, , , cell_of]) => cell_of(item)),
    );
  const body = $("answers").tBodies[0] ?? $("answers").createTBody();
  const controls = () => [...body.querySelectorAll("button, select")];
  const focused = controls().indexOf(document.activeElement);
  show_growing(body, listed, row_of, count);
  controls()[focused]?.focus();
}

// Items as the viewer takes them, with the keys of `fragtrain predict --json`.
export function show_answers(items, count = undefined) {
  const columns = columns_of(items);
  $("answers").classList.toggle("maps", Boolean(items[0]?.pixels));
  const named = (wanted) => columns.find(([title]) => title === wanted);
  const chosen = named(order?.title);
  const [first, , value_of] =
    chosen ?? named("Check it") ?? named("Unlike the training images") ?? COLUMNS[0];
  const sign = chosen ? order.sign : 1;
  const compare = (a, b) => (typeof a === "string" ? by_numbers(a, b) : a - b);
  listed = items.toSorted((a, b) => sign * compare(value_of(a), value_of(b)));
  const titles = columns.map(([title]) => {
    const own = title === first ? sign : 0;
    const sort = () => {
      order = { title, sign: -own || 1 };
      show_answers(items);
    };
    const is_of_groups = title === "Image" && !items[0].outlines;
    return make(
      "th",
      { scope: "col", "aria-sort": ["descending", "none", "ascending"][own + 1] },
      button({}, sort, is_of_groups ? "Patient or specimen" : title),
    );
  });
  refill($("answers").createTHead(), [
    make(
      "tr",
      {},
      make("th", { scope: "col" }, make("span", { class: "skip" }, "Picture")),
      ...titles,
    ),
  ]);
  show_rows(count);
}
