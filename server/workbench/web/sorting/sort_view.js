// SPDX-License-Identifier: Apache-2.0
//
// The view Labels: a person labels whole images, and `fragtrain sort` offers the next ones and
// proposes the rest. Images of the random sample show only in their own list, one at a time.
import { $, make, number } from "../asking.js";
import { assistant } from "../tasks/assistant.js";
import { class_list, class_of_key } from "../common/class_list.js";
import { feature_map } from "./feature_map.js";
import { note_items } from "../common/notices.js";
import {
  SMALL_SAMPLE,
  change_own,
  has_small_sample,
  load_own,
  note_on_replacing,
  own,
  own_item,
} from "../common/own_labels.js";
import { class_of, colour_of, correct, key_of, on, project, tell } from "../common/project.js";
import { selectable_sheet } from "./selection.js";
import { view_items } from "../viewer/viewer.js";
import { is_shown, show_view } from "../common/views.js";
import {
  command_details,
  count_of,
  is_letter,
  is_typing,
  list_button,
  percent,
  percent_range,
  presses_button,
  refresh,
  some_of,
  sorted_into,
  swatch,
} from "../common/words.js";

const OFFERED = 12, // at a time
  AT_ONCE = 2000; // labels in a request

let sorting = null; // the newest answer, with `items`, and `visible`: those outside the sample
let is_current = false; // it knows all labels
// Its `kind`, a `name`, and the `names` of its images if they do not follow from the labels.
let chosen = { kind: "next" };
let sheet, map, show_classes, ask;
const undone = []; // functions that take back the last changes, and return whether they could

const label_of = ({ name }) => own.labels.get(name);
const proposal_of = (item) => (label_of(item) ? undefined : item.proposed);
const at = (rows) => rows.map((row) => sorting.items[row]);
const unlabelled = (items) => items.filter((item) => !label_of(item));

function take_sorting(answer) {
  const items = answer.images.map((row) => ({ ...own_item(row.name), ...row }));
  const sampled = new Set(answer.sample);
  sorting = { ...answer, items, visible: items.filter((_, row) => !sampled.has(row)) };
  is_current = answer.next.length + answer.sample.length === unlabelled(items).length;
  $("sort-more").replaceChildren(command_details(project.work, answer.command));
  show(true);
}

// --- The lists -----------------------------------------------------------------------------------

// They stay until all have a label, so that nothing moves under the pointer.
function offered() {
  const left = () => unlabelled(sorting.items.filter(({ name }) => chosen.names?.has(name)));
  if (left().length || !is_current) return left();
  const rows = sorting.next.slice(0, Math.min(OFFERED, sorting.varied || OFFERED));
  chosen.names = new Set(at(rows).map(({ name }) => name));
  chosen.is_varied = sorting.varied > 0 || sorting.classes.length < 2;
  return left();
}

// The title, a hint, and the items.
function chosen_list() {
  const { kind, name } = chosen,
    { visible, items } = sorting;
  const having = (test) => visible.filter(test);
  if (kind === "next") {
    const some = offered();
    const hint = chosen.is_varied
      ? "Each stands for a cluster of similar images."
      : "The proposals for these are the least sure, so they teach the most.";
    return ["to label next", hint, some];
  }
  if (kind === "sample") {
    const some = unlabelled(at(sorting.sample)).slice(0, 1);
    const hint = some.length
      ? "It has no proposal, so your label is a fair test. Label the hard ones too."
      : "All images of the sample have a label.";
    return ["of the random sample", hint, some];
  }
  if (kind === "proposed") {
    const some = having((item) => proposal_of(item) === name).sort((a, b) => b.margin - a.margin);
    return [`proposed as ${name}`, "The surest come first. They count once you accept them.", some];
  }
  if (kind === "labelled") {
    const title = name ? `labelled ${name}` : "left out";
    return [title, "", items.filter((item) => label_of(item)?.class === name)];
  }
  if (kind === "cluster") return [`in cluster ${name}`, "", having((one) => one.cluster === name)];
  return [name, "", having((item) => chosen.names.has(item.name))];
}

function choose(list) {
  chosen = list;
  keys.picks = -1;
  show(false);
  $("sort-sheet").scrollTop = 0;
  sheet.focus();
}

function list_line(list, text, count, ...before) {
  const is_chosen = list.kind === chosen.kind && list.name === chosen.name;
  const attributes = { "aria-current": is_chosen, "data-list": list.kind };
  return make(
    "li",
    {},
    list_button(attributes, () => choose(list), text, number(count), ...before),
  );
}

function show_lists() {
  const lines = (kind, items, value_of, text_of, colour) =>
    [...sorted_into(items, value_of)].map(([name, some]) =>
      list_line({ kind, name }, text_of(name), some.length, colour ? swatch(colour(name)) : ""),
    );
  const { visible, items } = sorting;
  refresh($("sort-lists"), [
    list_line({ kind: "next" }, "Label next", unlabelled(at(sorting.next)).length),
    list_line({ kind: "sample" }, "Random sample", unlabelled(at(sorting.sample)).length),
  ]);
  const named = (name) => name || "Left out";
  for (const [kind, ...rest] of [
    ["proposed", visible.filter(proposal_of), proposal_of, named, colour_of],
    ["labelled", items.filter(label_of), (item) => label_of(item).class, named, colour_of],
    ["cluster", visible, (item) => item.cluster, (name) => `Cluster ${name}`],
  ]) {
    refresh($(`sort-${kind}`), lines(kind, ...rest));
    $(`sort-${kind}`).parentElement.hidden = !$(`sort-${kind}`).childElementCount;
  }
}

// --- The rest of the view ------------------------------------------------------------------------

function lines_of(item) {
  const label = label_of(item),
    proposed = proposal_of(item);
  const line = (kind, name, text) =>
    make("span", { class: kind, title: text }, name ? swatch(colour_of(name)) : "", text);
  const author = own.sort.authors[key_of(item)];
  if (label)
    return [line("labelled", label.class, label.class || "left out"), author && `by ${author}`];
  return [proposed ? line("proposed", proposed, `${proposed}?`) : "no label"];
}

function show_test() {
  const { right, tested, untested, classes } = sorting;
  let text = "Proposals begin once two classes have labels.";
  if (classes.length > 1) text = "To learn how many proposals are right, label the random sample.";
  if (right)
    text =
      `${percent(right.share)} (${percent_range(right.interval)}) are right, ` +
      `in a random sample of ${number(tested)}.`;
  if (right && untested) text += ` You have left out ${number(untested)} more, which do not count.`;
  $("sort-test").textContent = text;
}

function show_notes() {
  const { skipped = [], notes = [], strangers = [] } = sorting ?? {};
  const twins = [...sorted_into(own.sort.classes, (name) => name.toLowerCase()).values()]
    .filter((same) => same.length > 1)
    .flat();
  const warnings = [
    ...own.sort.notes,
    strangers.length > 0 && `labels of images that are not here: ${some_of(strangers)}`,
    skipped.length > 0 &&
      `left out: ${skipped[0].name}: ${skipped[0].reason}` +
        (skipped.length > 1 ? `; and ${number(skipped.length - 1)} more` : ""),
    twins.length > 0 && `classes differ only by letter case: ${some_of(twins)}`,
  ];
  const given = (texts) => texts.filter((text) => text);
  $("sort-notes").replaceChildren(
    ...note_items(
      given(warnings),
      given([note_on_replacing("images"), has_small_sample() && SMALL_SAMPLE, ...notes]),
    ),
  );
}

function show_actions() {
  const items = sheet.items();
  $("sort-accept").disabled = !items.some(proposal_of);
  $("sort-skip").disabled = !items.length;
  $("sort-undo").disabled = !undone.length;
  $("sort-selected").textContent = items.length > 1 ? `${number(items.length)} selected` : "";
  map.mark(chosen.kind === "sample" ? [] : items);
}

function show(keeps) {
  const counts = sorted_into(own.labels.values(), (label) => label.class);
  show_classes(own.sort.classes.map((name) => [name, number(counts.get(name)?.length ?? 0)]));
  show_notes();
  $("sort-saved").textContent = `${count_of(own.labels.size, "label")} saved`;
  $("sort-work").hidden = !sorting;
  if (!sorting) return;
  const [title, hint, items] = chosen_list();
  $("sort-title").textContent = `${count_of(items.length, "image")} ${title}`;
  const first_step = own.sort.classes.length
    ? "To label the selected image, click its class on the left, or press the class's number."
    : "Add your classes on the left: type each name, and press Enter.";
  $("sort-hint").textContent = own.labels.size ? hint : first_step;
  $("sort-sheet").dataset.list = chosen.kind;
  const class_in = (item) => label_of(item)?.class || proposal_of(item) || "";
  map.show(
    sorting.visible,
    [
      ["class", class_in, colour_of],
      ["cluster", (item) => item.cluster],
    ],
    (item) => !label_of(item),
    own.labels.size ? undefined : 1,
  );
  sheet.show(items, lines_of, keeps);
  show_lists();
  show_test();
  tell("progress");
}

// --- Labelling -----------------------------------------------------------------------------------

// Keys wait for the labels before them. If one of those could not be stored, they are dropped.
const keys = { last: Promise.resolve(), waiting: 0, has_failed: false, picks: 0 };
function in_order_of_keys(work) {
  if (keys.waiting++ === 0) keys.has_failed = false;
  keys.last = keys.last.then(async () => {
    keys.has_failed ||= !(await work());
    --keys.waiting;
  });
}

const row_for = (item, label) => ({
  image: key_of(item),
  class: label?.class ?? null,
  how: label?.how ?? "",
});

// Returns whether all were stored.
async function store(rows) {
  let stored = 0;
  for (let first = 0; first === stored && first < rows.length; first += AT_ONCE) {
    const labels = rows.slice(first, first + AT_ONCE);
    await change_own("v1/labels", { labels }, () => (stored += labels.length));
  }
  return stored === rows.length;
}

// The same for pairs of an image with a class of its own, and its corrected class.
async function store_corrections(pairs) {
  for (const [entry, name] of pairs) await correct(entry, name);
  await load_own();
  return pairs.every(([entry, name]) => class_of(entry) === name);
}

// `name_of` gives the class of each selected item, or nothing. A key that comes before the last
// label is stored is meant for the next image, unless the person has selected others since.
function label(name_of, how = "chosen") {
  const is_ahead = keys.waiting > 0 && keys.picks === sheet.picks();
  const is_sample = chosen.kind === "sample";
  if (!sorting || (is_ahead && is_sample)) return; // its next image has not been seen
  const selected = is_ahead ? null : sheet.items();
  keys.picks = sheet.picks();
  in_order_of_keys(async () => {
    const items = (selected ?? sheet.items()).filter((item) => name_of(item) !== undefined);
    if (!items.length) return true;
    const before = items.map((item) => row_for(item, label_of(item)));
    const rows = items.map((item) => {
      const is_blind = is_sample || label_of(item)?.how === "sample";
      return row_for(item, { class: name_of(item), how: is_blind ? "sample" : how });
    });
    // To leave an image out is no reason to drop the classes that the others have.
    const entries = items.map(({ name }) => project.by_name.get(name));
    const corrects =
      note_on_replacing("images") && rows.every((row, i) => row.class === "" && entries[i]);
    const earlier = corrects && entries.map((entry) => [entry, class_of(entry)]);
    const is_stored = await (corrects
      ? store_corrections(entries.map((entry) => [entry, ""]))
      : store(rows));
    if (is_stored) undone.push(() => (corrects ? store_corrections(earlier) : store(before)));
    show_actions();
    if (document.activeElement !== $("sort-new")) sheet.focus(); // its next name may be under way
    return is_stored;
  });
}

const accept = () => label(proposal_of, "accepted");
const leave_out = () => label(() => "");
const undo = () =>
  in_order_of_keys(async () => {
    const is_stored = (await undone.at(-1)?.()) ?? true;
    if (is_stored) undone.pop();
    show_actions();
    return is_stored;
  });

function press(event) {
  if (!is_shown("sort") || !sorting || document.querySelector("dialog[open]")) return;
  if (event.target === $("sort-new") && event.key === "Escape") return sheet.focus();
  if (is_typing(event) || presses_button(event)) return;
  if (is_letter(event)) return $("sort-new").focus();
  const name = class_of_key(event, own.sort.classes);
  const commands =
    event.ctrlKey || event.metaKey ? { a: sheet.all, z: undo } : { " ": accept, delete: leave_out };
  const command = name === undefined ? commands[event.key.toLowerCase()] : () => label(() => name);
  if (!command) return;
  event.preventDefault();
  if (!event.repeat) command();
}

// How many images of the random sample are `left`, whether it `is_open`, and whether others wait.
export const sample_state = () => ({
  left: sorting ? unlabelled(at(sorting.sample)).length : 0,
  has_next: Boolean(sorting) && unlabelled(at(sorting.next)).length > 0,
  is_open: chosen.kind === "sample",
});

export function show_sample() {
  show_view("sort");
  choose({ kind: "sample" });
}

export function start_sort_view() {
  const open = (items, index) => view_items(items, index, {});
  sheet = selectable_sheet($("sort-sheet"), open, show_actions);
  map = feature_map("sort-", {
    choose: (name, items) =>
      choose({ kind: "map", name, names: new Set(items.map((one) => one.name)) }),
    open: (item) => open([item], 0),
  });
  show_classes = class_list("sort", "images", (name) => label(() => name));
  ask = assistant({
    path: "v1/sorting",
    status: $("sort-status"),
    question: () => (is_shown("sort") && own.images?.length ? {} : null),
    take: take_sorting,
  });
  on("own", () => {
    is_current = false;
    if (sorting?.items[0]?.folder !== project.settings.folder) sorting = null;
    show(true);
    ask();
  });
  on("renamed", () => {
    undone.length = 0; // they have the old name
    show_actions();
  });
  $("sort-accept").onclick = accept;
  $("sort-skip").onclick = leave_out;
  $("sort-undo").onclick = undo;
  $("sort-all").onclick = sheet.all;
  document.addEventListener("keydown", press);
}
