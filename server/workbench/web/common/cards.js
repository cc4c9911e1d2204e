// SPDX-License-Identifier: Apache-2.0
//
// Images as captioned thumbnails, which open the viewer.
import { make } from "../asking.js";
import { address, class_of, correct, has_marks, on, project } from "./project.js";
import { button, option } from "./words.js";

const AT_ONCE = 60;

// That of an image with a map has its overlay.
export function thumbnail(item, onclick) {
  const { pixels, result, image: source } = item;
  const overlay = pixels ? { result: result.number, source, when: result.when } : {};
  const image = make("img", {
    src: address("thumbnail.jpg", item, overlay),
    alt: item.name,
    loading: "lazy",
  });
  const opener = button({ class: "thumbnail", title: item.name }, onclick, image);
  image.onerror = () => image.replaceWith("cannot be shown");
  return opener;
}

// `lines` are texts or elements below its name.
export function caption(item, ...lines) {
  const texts = lines
    .filter((line) => line)
    .map((line) => (line instanceof Node ? line : make("span", {}, line)));
  const name = make("span", { title: item.name }, item.name.split("/").at(-1));
  return make("figcaption", {}, name, ...texts);
}

export const card = (item, onclick, ...lines) =>
  make("figure", {}, thumbnail(item, onclick), caption(item, ...lines));

// Adds elements for the first items, and more whenever the last one comes into view.
const watchers = new WeakMap();
export function show_growing(parent, items, element_of, count = AT_ONCE) {
  watchers.get(parent)?.disconnect();
  let shown = 0;
  const watcher = new IntersectionObserver((seen) => seen.at(-1).isIntersecting && grow(AT_ONCE));
  function grow(more) {
    watcher.disconnect();
    parent.append(
      ...items.slice(shown, shown + more).map((item, i) => element_of(item, shown + i)),
    );
    shown += more;
    if (shown < items.length) watcher.observe(parent.lastElementChild);
  }
  watchers.set(parent, watcher);
  parent.replaceChildren();
  grow(Math.max(AT_ONCE, count));
}

let all_classes = [];
on("images", () => {
  const given = new Set(project.listing.images.map((row) => row.class || class_of(row)));
  all_classes = [...given].filter((name) => !project.settings.ignored.includes(name)).sort();
});

function show_class(select) {
  select.value = class_of(select.entry);
  select.classList.toggle("corrected", select.value !== (select.entry.class || select.value));
}
on("corrections", () => document.querySelectorAll("select.class-of").forEach(show_class));

// A list that corrects the class of an item; null if it has none of its own.
export function class_chooser({ entry, name }) {
  if (!entry || has_marks() || !(entry.class || class_of(entry))) return null;
  const names = new Set([...all_classes, entry.class, class_of(entry)].filter((one) => one));
  const select = make(
    "select",
    { class: "class-of", "aria-label": `Class of ${name}` },
    ...[...names].map((one) => option(one, one === entry.class ? `${one} (as given)` : one)),
    option("", "Leave it out"),
  );
  select.entry = entry;
  select.onchange = () => correct(entry, select.value);
  show_class(select);
  return select;
}
