// SPDX-License-Identifier: Apache-2.0
//
// The point count: a person names the class at random points, and `fragtrain count` corrects the
// area fractions by them. The model's map is never shown meanwhile.
import { $, get_json, make, number } from "../asking.js";
import { class_of_key, key_mark } from "../common/class_list.js";
import { for_page } from "../common/notices.js";
import { in_order, item_for, project, send, tell } from "../common/project.js";
import { with_notices } from "../common/records.js";
import { say_in_viewer, step, view_items } from "./viewer.js";
import { area_text, colour_at, count_of, list_button, refill, swatch } from "../common/words.js";

const REACH = 30; // pixels around a point, of which the viewer shows three times as many
const NO_CLASSES = [
  ["other", "none of these", "-"],
  ["?", "I cannot tell", "?"],
];

// The `number` of the result, its `classes` with their `colour_of`, and its `points`.
let count = null;
let open = null; // the count in the viewer: that one, or one with the number of a `study`
let shown = null, // the point
  cross = null;
let is_counting = false,
  is_due = false;

const path_of = ({ study, number: result }) =>
  study ? `v1/studies/${study}/points` : `v1/results/${result}/points`;

const tenths = (share) => (100 * share).toFixed(1);

// Of the result that is shown: how many points are in its figures.
export const counted_points = () => (count ? Number($("counted").dataset.points) : 0);

function share_row({ name, share, interval, um2, um2_interval }) {
  const area = typeof um2 === "number" ? `; ${area_text(um2, um2_interval)}` : "";
  const named = make("span", {}, swatch(count.colour_of(name)), name);
  if (share === null)
    return make("li", {}, named, make("span", { class: "soft" }, `left out${area}`));
  const [low, high] = interval ?? [0, share];
  const [range, mark] = [make("span"), make("b")];
  const colour = count.colour_of(name);
  Object.assign(range.style, {
    left: `${100 * low}%`,
    width: `${100 * (high - low)}%`,
    background: colour_at(colour),
  });
  mark.style.left = `${100 * share}%`;
  return make(
    "li",
    {},
    named,
    make(
      "span",
      {},
      make("b", {}, `${tenths(share)}\u00a0%`),
      interval ? ` (${tenths(low)} to ${tenths(high)})` : "",
      area,
    ),
    make("span", { class: "interval" }, range, mark),
  );
}

function show_shares(found) {
  const told = with_notices(found)?.notes ?? [];
  const notes = told.filter(({ kind }) => kind !== "unfinished_count");
  const parts = count.result.regions ? "regions" : "images";
  const text = found
    ? `From ${count_of(found.points, "point")}, with 95\u00a0% intervals for these ${parts} ` +
      "together."
    : "The model's map has errors. Random points correct its area fractions, and give intervals.";
  for (const id of ["counted", "counted-so-far"]) {
    $(id).dataset.points = found?.points ?? 0;
    $(id).replaceChildren(
      make(
        "ul",
        { class: "counted" },
        ...(found?.classes ?? (id === "counted" ? count.mapped : [])).map(share_row),
      ),
      make("p", { class: "soft" }, [text, ...notes.map((one) => for_page(one).text)].join(" ")),
    );
  }
  $("fractions").hidden = !found;
  Object.assign($("fractions"), {
    href: `${project.files}fractions.csv?result=${count.number}`,
    download: `fractions-${count.number}.csv`,
  });
  tell("progress");
}

// One count runs at a time, and the last one has all points.
async function update_shares() {
  is_due = true;
  if (is_counting) return;
  is_counting = true;
  try {
    while (is_due) {
      is_due = false;
      const asked = count;
      const has_class = asked.points.some((point) => point.class && point.class !== "?");
      const found = has_class ? await get_json(`v1/results/${asked.number}/count`) : null;
      if (asked === count) show_shares(found);
    }
  } finally {
    is_counting = false;
  }
}

// A key that comes before the next point is shown is dropped, because that point was not seen.
function name_point(name) {
  const point = shown;
  if (!point) return;
  shown = null;
  const own = open;
  in_order(async () => {
    try {
      const json = { point: point.point, x: point.x, y: point.y, class: name };
      await send(path_of(own), { json });
    } finally {
      shown = point;
    }
    point.class = name;
    show_names();
    if (!own.study) update_shares().catch(say_in_viewer);
    if (point !== own.points.at(-1) && $("viewer").open) step(1);
  });
}

function show_names() {
  const line = (name, text, ...before) =>
    make(
      "li",
      {},
      list_button(
        { "aria-current": name === shown.class },
        () => name_point(name),
        text,
        "",
        ...before,
      ),
    );
  refill($("count-classes"), [
    ...open.classes.map((name, i) => line(name, name, key_mark(i), swatch(open.colour_of(name)))),
    ...NO_CLASSES.map(([name, text, key]) => line(name, text, make("kbd", {}, key))),
  ]);
  const named = open.points.filter((point) => point.class).length;
  $("count-title").textContent = `Point ${shown.point}; ${number(named)} saved`;
}

const tool = {
  id: "counting",
  enter(map, { item: { point } }) {
    shown = point;
    const [x, y] = [point.x + 0.5, point.y + 0.5];
    const arms = [
      [0, 1],
      [0, -1],
      [1, 0],
      [-1, 0],
    ].map(([down, across]) => [2, 9].map((far) => [y + far * down, x + far * across]));
    const line = (color, weight) => L.polyline(arms, { color, weight, interactive: false });
    cross = L.layerGroup([line("#000", 5), line("#ffd23f", 2)]).addTo(map);
    show_names();
    $("counting").dataset.point = point.point;
  },
  leave() {
    cross?.remove();
    shown = null;
  },
  press(event) {
    if (event.key === "Backspace") return !step(-1);
    const special = NO_CLASSES.find(([, , key]) => key === event.key)?.[0];
    const name = special ?? class_of_key(event, open.classes);
    if (name !== undefined && !event.repeat) name_point(name);
    return name !== undefined;
  },
};

async function with_points(given) {
  // In the order of their colours, which is that of their keys under Paint.
  const classes = [...given.classes].sort((a, b) => given.colour_of(a) - given.colour_of(b));
  return { ...given, classes, points: await get_json(path_of(given)) };
}

function view_points(chosen, item_of, with_tool) {
  open = chosen;
  $("counted-so-far").hidden = $("count-hint").hidden = Boolean(open.study);
  $("blind-hint").hidden = !open.study;
  const items = open.points.map((point) => ({
    ...item_of(point),
    entry: null,
    box: [point.x - REACH, point.y - REACH, 2 * REACH + 1, 2 * REACH + 1],
    point,
  }));
  const first = open.points.findIndex((point) => !point.class);
  view_items(items, Math.max(0, first), with_tool);
}

// `result` has its `number`, `classes`, `colour_of`, the `place` of its images, the `result`
// itself, and the `mapped` area of each class.
export async function show_count(result) {
  count = await with_points(result);
  $("count").onclick = () =>
    in_order(async () => {
      count = await with_points(result); // another tab may have counted
      const item_of = ({ image }) => ({ ...item_for(image, result.place), result: result.result });
      view_points(count, item_of, tool);
    });
  await update_shares();
}

// The count of a `study`, with its `classes` and their `colour_of`. No figure is shown meanwhile,
// because its change would tell the condition of a point.
export async function count_blindly(study, close) {
  const item_of = (point) => {
    const result = project.results.find((one) => one.number === point.result);
    const { upload, folder } = result;
    return { ...item_for(point.image, { upload, folder }), result, key: "", name: "Blind count" };
  };
  view_points(await with_points(study), item_of, { ...tool, is_blind: true, close });
}
