// SPDX-License-Identifier: Apache-2.0
//
// A sheet of images of which some are selected, by mouse and by keys.
import { caption, card, show_growing } from "../common/cards.js";

// `open` takes the items and an index. Returns an object with show(), items(), all(), focus(), and
// picks(), which counts how often the person has selected.
export function selectable_sheet(sheet, open, when_changed) {
  let items = [],
    selected = new Set(),
    anchor = 0, // from which Shift selects
    cursor = 0,
    picks = 0,
    lines_of;

  function paint() {
    [...sheet.children].forEach((figure, i) => {
      figure.firstChild.setAttribute("aria-pressed", selected.has(items[i].name));
      figure.firstChild.tabIndex = i === cursor ? 0 : -1;
    });
    when_changed();
  }

  const focus = () => (sheet.children[cursor]?.firstChild ?? sheet).focus();

  function pick(index, event) {
    const { shiftKey, ctrlKey, metaKey } = event ?? {};
    if (event) ++picks;
    cursor = Math.max(0, Math.min(index, items.length - 1));
    if (!shiftKey) anchor = cursor;
    const names = items
      .slice(Math.min(anchor, cursor), Math.max(anchor, cursor) + 1)
      .map(({ name }) => name);
    if (!ctrlKey && !metaKey) selected = new Set(names);
    else if (shiftKey || !selected.delete(names[0])) names.forEach((name) => selected.add(name));
    paint();
  }

  sheet.addEventListener("keydown", (event) => {
    const columns = getComputedStyle(sheet).gridTemplateColumns.split(" ").length;
    const by = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns }[event.key];
    if (!by && event.key !== "Enter") return;
    event.preventDefault();
    if (!by) return open(items, cursor);
    pick(Math.min(cursor + by, sheet.childElementCount - 1), { shiftKey: event.shiftKey });
    focus();
  });

  return {
    // `of_item` gives what stands below an item's name. With `keeps`, the selection stays as far
    // as its images do, or else moves to the first one that follows.
    show(shown, of_item, keeps) {
      lines_of = of_item;
      const is_same =
        shown.length === items.length && shown.every((one, i) => one.name === items[i].name);
      if (keeps && is_same) {
        items = shown; // the thumbnails stay, so that a click under way is not lost
        [...sheet.children].forEach((figure, i) =>
          figure.lastChild.replaceWith(caption(items[i], ...lines_of(items[i]))),
        );
        return paint();
      }
      const names = new Set(shown.map(({ name }) => name));
      const had_focus = sheet.contains(document.activeElement);
      const place = items.slice(0, cursor).filter(({ name }) => names.has(name)).length;
      const count = keeps ? sheet.childElementCount : 0;
      items = shown;
      selected = new Set([...selected].filter((name) => keeps && names.has(name)));
      anchor = cursor = keeps ? place : 0;
      const card_of = (_, i) => {
        const item = items[i];
        const figure = card(item, (event) => pick(i, event), ...lines_of(item));
        figure.firstChild.ondblclick = () => open(items, i);
        figure.firstChild.setAttribute("aria-pressed", selected.has(item.name));
        figure.firstChild.tabIndex = -1;
        return figure;
      };
      show_growing(sheet, items, card_of, count);
      if (selected.size) paint();
      else pick(cursor);
      if (had_focus) focus();
    },
    items: () => items.filter(({ name }) => selected.has(name)),
    picks: () => picks,
    all() {
      ++picks;
      selected = new Set(items.map(({ name }) => name));
      paint();
    },
    focus,
  };
}
