// SPDX-License-Identifier: Apache-2.0
//
// The table of which class was taken for which: a matrix for a few classes, else a list with the
// commonest mistakes first. For pixels, it has the overlap of each class, and for objects their
// fates.
import { make, number } from "../asking.js";
import { button, percent, percent_range, swatch } from "../common/words.js";

const MOST_IN_MATRIX = 12;

const row = (...cells) => make("tr", {}, ...cells);
const titles = (...texts) => texts.map((text) => make("th", { scope: "col" }, text));

// A map from each answer to how often the class got it.
function answers_to({ name, items, mistaken_for }) {
  const answers = new Map(mistaken_for.map((one) => [one.class, one.items]));
  const wrong = mistaken_for.reduce((sum, one) => sum + one.items, 0);
  return items > wrong ? answers.set(name, items - wrong) : answers;
}

function count_cell({ name, items }, answer, count, choose) {
  if (!count) return make("td", { class: "soft" }, "·");
  const title = answer === name ? `of ${name}, recognised` : `of ${name}, taken for ${answer}`;
  const attributes = { class: answer === name ? "hit" : "miss", title: `${count} ${title}` };
  const cell = choose
    ? button(attributes, () => choose(title, name, answer), number(count))
    : make("span", attributes, number(count));
  cell.style.setProperty("--share", `${15 + (35 * count) / items}%`);
  return make("td", {}, cell);
}

function matrix(classes, named, choose) {
  const row_of = (one, i) => {
    const answers = answers_to(one);
    return row(
      make("th", { scope: "row" }, `${i + 1}\u2002`, ...named(one.name)),
      ...classes.map(({ name }) => count_cell(one, name, answers.get(name), choose)),
      make(
        "td",
        {},
        one.items ? percent((answers.get(one.name) ?? 0) / one.items) : "",
        one.sensitivity_interval
          ? make("span", { class: "soft" }, ` (${percent_range(one.sensitivity_interval)})`)
          : "",
      ),
    );
  };
  const columns = classes.map(({ name }, i) => make("th", { scope: "col", title: name }, i + 1));
  return [
    "Rows: the labels. Columns: the answers, by the numbers of the rows.",
    [...titles("Label"), ...columns, ...titles("Sensitivity")],
    classes.map(row_of),
  ];
}

function list(classes, named, choose) {
  const mistakes = classes
    .flatMap((one) => one.mistaken_for.map((mistake) => [one, mistake]))
    .sort((a, b) => b[1].items - a[1].items);
  const row_of = ([one, { class: answer, items }]) =>
    row(
      ...[one.name, answer].map((name) => make("th", { scope: "row" }, ...named(name))),
      count_cell(one, answer, items, choose),
      make("td", {}, percent(items / one.items)),
    );
  return [
    mistakes.length ? "All mistakes, the commonest first." : "There was no mistake.",
    titles("Label", "Taken for", "Count", "Of its class"),
    mistakes.map(row_of),
  ];
}

function overlaps(classes, named) {
  const columns = [
    ["IoU", "iou", (value) => value.toFixed(2)],
    ["Interval", "iou_interval", (ends) => ends.map((end) => end.toFixed(2)).join(" to ")],
    ["Area fraction is off by", "share_error", (value) => `${(100 * value).toFixed(1)} points`],
  ].filter(([, key]) => classes.some((one) => (one[key] ?? null) !== null));
  const row_of = (one) =>
    row(
      make("th", { scope: "row" }, ...named(one.name)),
      ...columns.map(([, key, text]) =>
        make("td", {}, (one[key] ?? null) === null ? "–" : text(one[key])),
      ),
    );
  return [
    "IoU is the overlap of map and labels, divided by their union.",
    titles("Class", ...columns.map(([title]) => title)),
    classes.map(row_of),
  ];
}

function fates({ labelled, ...counts }) {
  const meanings = {
    matched: "Found",
    missed: "Missed",
    merged: "Merged with another",
    split: "Split",
    invented: "Invented in addition",
  };
  const row_of = ([key, text]) =>
    row(
      make("th", { scope: "row" }, text),
      make("td", {}, number(counts[key])),
      make("td", {}, percent(counts[key] / labelled)),
    );
  return [
    "An object is found if its outline and its label overlap by more than half of their union.",
    titles("Objects", "Count", `Of the ${number(labelled)} labelled ones`),
    Object.entries(meanings).map(row_of),
  ];
}

// `choose` takes a title, a class and its answer, or is null if the cells are no buttons.
export function show_confusion(table, verdict, colour_of, choose) {
  if (!verdict?.estimated && !verdict?.images)
    return table.replaceChildren(make("caption", {}, "No image was tested."));
  const { classes, unit } = verdict;
  const named = (name) => [swatch(colour_of(name)), name];
  const of_images = classes.length > MOST_IN_MATRIX ? list : matrix;
  const [caption, head, rows] = verdict.objects
    ? fates(verdict.objects)
    : (["pixel", "object"].includes(unit) ? overlaps : of_images)(classes, named, choose);
  table.replaceChildren(
    make("caption", {}, caption, choose ? " A count opens its images." : ""),
    make("thead", {}, row(...head)),
    make("tbody", {}, ...rows),
  );
}
