// SPDX-License-Identifier: Apache-2.0
//
// The specimen and the condition of each image of a study: where they can be, and what follows.
// `from` has the choices for "specimen" and "condition", each with an `expression` or a `column`,
// and for the `rows` of a table the column of the `image` or of the `specimen`.
import { $, make } from "./asking.js";
import { in_name, pattern_of } from "./label_choices.js";
import { count_of, option, some_of, sorted_into } from "./words.js";

const FOLDERS = ["Its folder", "The folder above", "Two folders above", "Three folders above"],
  WORDS = [0, 1, 2, 3, 4, 5];
const ROLES = ["specimen", "condition"];

// From the inside, so that deliveries in folders of different names and depths agree.
const in_folder = (level) => `([^/]+)(?:/[^/]+){${level + 1}}$`;

// As the command does it, but only for a preview. Each of `images` has its `image` and `result`.
function values_by(expression, images) {
  const pattern = pattern_of(expression);
  const find = (name) => pattern.exec(name.normalize())?.[1];
  return images.map(({ image, result }) => find(image) ?? find(`${result.name}/${image}`));
}

// Pairs of a text and a choice, without those that repeat an earlier one.
function choices_in_names(images) {
  // The names of a model's groups have no extension.
  const ending = images.some(({ image }) => /\.[^/.]+$/.test(image)) ? undefined : "";
  const words = (from, to) => [
    `${from === to ? "Word" : `Words ${from + 1} to`} ${to + 1} of the name`,
    in_name(from, to, "group", ending),
  ];
  const seen = new Set();
  return [
    ...FOLDERS.map((title, level) => [title, in_folder(level)]),
    ...WORDS.map((at) => words(at, at)),
    ...WORDS.flatMap((from) => WORDS.slice(from + 1).map((to) => words(from, to))),
  ].flatMap(([title, expression]) => {
    const values = values_by(expression, images).filter(Boolean);
    const key = title.includes("folder") + values.join("/");
    if (!values.length || seen.has(key)) return [];
    seen.add(key);
    return [[`${title}: ${some_of(new Set(values))}`, { expression }]];
  });
}

// Only two levels of folders that both vary suggest an answer.
export function usual_design(images) {
  const [specimen, condition] = [0, 1].map((level) => ({ expression: in_folder(level) }));
  const varies = ({ expression }) => new Set(values_by(expression, images)).size > 1;
  const is_sorted = images.every(({ image }) => image.split("/").length > 2);
  return is_sorted && varies(specimen) && varies(condition) ? { specimen, condition } : {};
}

export function design_by_table(titles, from) {
  const [image, specimen, condition] = [
    /^(image|file|path)/i,
    /^(specimen|sample|patient|subject|animal)/i,
    /^(condition|treatment)/i,
  ].map((pattern) => titles.find((title) => pattern.test(title)));
  const unless_column = (choice) => (choice?.column ? undefined : choice);
  return {
    specimen: image && specimen ? { column: specimen } : unless_column(from.specimen),
    condition: condition && { column: condition },
    rows: image ? { image } : specimen && { specimen },
  };
}

const uses_table = (from) => ROLES.some((role) => from[role]?.column);

// The keys of the task.
export function options_of_design({ from, table }) {
  const options = { specimen: from.specimen?.expression, condition: from.condition?.expression };
  if (!uses_table(from)) return options;
  const { image = "", specimen = from.specimen?.column ?? "" } = from.rows ?? {};
  const columns = `image=${image},specimen=${specimen},condition=${from.condition?.column ?? ""}`;
  return { ...options, table, columns };
}

// The images with their `specimen` and `condition`, which are undefined if they are not found.
export function preview(from, images) {
  const [specimens, conditions] = ROLES.map((role) => {
    if (from[role]?.expression) return values_by(from[role].expression, images);
    return images.map(() => from[role] && (from[role].column ? "(from the table)" : "all"));
  });
  return images.map((one, i) => ({ ...one, specimen: specimens[i], condition: conditions[i] }));
}

const is_excluded = ({ image, result }) => result.exclude.includes(image);

// What the person must still do, if anything.
export function lack_of_design(from, images) {
  const open = ROLES.find((role) => !from[role]);
  if (open) return `Choose where the ${open} is named.`;
  if (uses_table(from) && (!from.rows || (from.rows.specimen && from.specimen.column)))
    return "Choose what the rows of the table are.";
  if (options_of_design({ from }).columns?.split(",").length > 3)
    return "Remove the commas from the titles of these columns, and choose the table again.";
  const lost = preview(from, images).find(
    (one) => !(one.specimen && one.condition) && !one.left_out && !is_excluded(one),
  );
  return lost && `${lost.image} does not fit. Choose another rule, or leave it out.`;
}

function fill_choices(key, chosen, choices) {
  const select = $(`study-${key}`),
    value = JSON.stringify(chosen) ?? "";
  select.replaceChildren(...choices.map(([text, one]) => option(JSON.stringify(one), text)));
  if (![...select.options].some((one) => one.value === value))
    select.prepend(option(value, value ? "As before" : "Choose …"));
  select.value = value;
}

export function show_choices({ from, table }, images) {
  const titles = table?.titles ?? [];
  const columns = (text, key) => titles.map((title) => [`${text} ${title}`, { [key]: title }]);
  const both = [...choices_in_names(images), ...columns("Column", "column")];
  const each = ["Each file is a specimen", { expression: "^(.*?)(?:#[#0-9,]*)?$" }];
  fill_choices("specimen", from.specimen, [...both, each]);
  fill_choices("condition", from.condition, [...both, ["There is only one condition", {}]]);
  fill_choices("rows", from.rows, [
    ...columns("Images, named in", "image"),
    ...(from.specimen?.column ? [] : columns("Specimens, named in", "specimen")),
  ]);
  $("study-rows").parentElement.hidden = !uses_table(from);
  $("study-table").textContent = table ? `Replace ${table.name} …` : "Use a table …";
}

function list_of_images(images, changed) {
  const summary = make("summary");
  const count = () => {
    const out = images.filter((one) => one.left_out || is_excluded(one)).length;
    summary.textContent = count_of(images.length - out, "image") + (out ? `, ${out} left out` : "");
  };
  const line = (one) => {
    const { image, result, left_out } = one;
    const box = make("input", { type: "checkbox", value: image });
    Object.assign(box, { checked: !left_out && !is_excluded(one), disabled: Boolean(left_out) });
    box.onchange = () => {
      result.exclude = result.exclude.filter((name) => name !== image);
      if (!box.checked) result.exclude.push(image);
      count();
      changed();
    };
    return make("label", {}, box, ` ${image} (${left_out ?? result.name})`);
  };
  const details = make("details", {}, summary);
  details.addEventListener("toggle", () => details.append(...images.map(line)), { once: true });
  count();
  return details;
}

// A row per specimen. `changed` is called when an image is left out or taken back.
export function show_assignment(assigned, changed) {
  const cell = (name) => (name ? make("td", {}, name) : make("td", { class: "soft" }, "none"));
  const specimens = sorted_into(assigned, (one) => `${one.condition ?? ""}\n${one.specimen ?? ""}`);
  $("study-assignment").replaceChildren(
    ...[...specimens.values()].map((own) => {
      const images = make("td", {}, list_of_images(own, changed));
      return make("tr", {}, cell(own[0].condition), cell(own[0].specimen), images);
    }),
  );
}
