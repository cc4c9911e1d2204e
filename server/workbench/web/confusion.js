// SPDX-License-Identifier: Apache-2.0
//
// The table of which class was taken for which. Its cells choose their images.
import { $, make, number } from "./asking.js";
import { button, percent, sorted_into, swatch } from "./words.js";

const MOST_CLASSES = 40;

// Of many classes, those that take part in the most mistakes.
function shown_classes(classes, items) {
  const mistakes = new Map(classes.map((name) => [name, 0]));
  for (const item of items.filter((one) => one.class !== one.predicted)) {
    for (const name of [item.class, item.predicted]) mistakes.set(name, mistakes.get(name) + 1);
  }
  const worst = new Set(
    [...classes].sort((a, b) => mistakes.get(b) - mistakes.get(a)).slice(0, MOST_CLASSES),
  );
  return classes.filter((name) => worst.has(name));
}

// `choose` takes a title and items.
export function show_confusion({ classes, items, verdict }, choose) {
  if (!verdict.estimated) {
    return $("confusion").replaceChildren(make("caption", {}, "No image could be tested."));
  }
  const shown = shown_classes(classes, items);
  const by_class = sorted_into(items, (item) => item.class);
  const title_of = (name, scope, ...before) =>
    make("th", { scope, title: name }, make("span", {}, ...before, name));
  const row_of = (name) => {
    const own = by_class.get(name) ?? [];
    const by_answer = sorted_into(own, (item) => item.predicted);
    const cells = shown.map((answer) => {
      const found = by_answer.get(answer);
      if (!found) return make("td", { class: "soft" }, "·");
      const title = answer === name ? `of ${name}, recognised` : `of ${name}, taken for ${answer}`;
      const cell = button(
        { class: answer === name ? "hit" : "miss", "aria-label": `${found.length} ${title}` },
        () => choose(title, found),
        number(found.length),
      );
      cell.style.setProperty("--share", `${15 + (35 * found.length) / own.length}%`);
      return make("td", {}, cell);
    });
    const right = own.length ? percent((by_answer.get(name)?.length ?? 0) / own.length) : "";
    return make(
      "tr",
      {},
      title_of(name, "row", swatch(classes.indexOf(name))),
      ...cells,
      make("td", {}, right),
    );
  };
  const limit =
    shown.length < classes.length
      ? ` Only the ${shown.length} classes with the most mistakes.`
      : "";
  $("confusion").replaceChildren(
    make(
      "caption",
      {},
      `Rows: your labels. Columns: the answers. A cell opens its images.${limit}`,
    ),
    make(
      "thead",
      {},
      make(
        "tr",
        {},
        make("td"),
        ...shown.map((name) => title_of(name, "col")),
        make("th", { scope: "col" }, "Right"),
      ),
    ),
    make("tbody", {}, ...shown.map(row_of)),
  );
}
