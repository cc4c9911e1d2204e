// SPDX-License-Identifier: Apache-2.0
//
// The specimen and the condition of each image of a study: where they can be, and what follows.
// `from` has the choices for "specimen", "condition" and any "second" factor, each with an
// `expression` or a `column`, and for the `rows` of a table the column of the `image` or of the
// `specimen`. If the condition has an expression for `wells`, only the `plate` counts.
import { $, make } from "../asking.js";
import { in_name, pattern_of } from "../common/label_choices.js";
import { WELLS, design_of_plate, table_of_plate, twins_on } from "./plate_map.js";
import { by_numbers, count_of, option, some_of, sorted_into } from "../common/words.js";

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

// Pairs of a text and a choice, for each part of the names that may be the well.
export function plate_choices(images) {
  const seen = new Set(),
    measured = images.filter((one) => !one.left_out);
  return WELLS.flatMap((first) => [first, `^.*${first}`]).flatMap((expression) => {
    const wells = values_by(expression, measured);
    if (!wells.every(Boolean) || new Set(wells).size < 2 || seen.has(wells.join())) return [];
    seen.add(wells.join());
    return [[`A plate map of the wells ${some_of(new Set(wells))}`, { wells: expression }]];
  });
}

export const plate_in = (from) => (from.condition?.wells ? from.plate : undefined);
export const wells_in = (from, images) =>
  plate_in(from) ? [...new Set(values_by(from.condition.wells, images))].filter(Boolean) : [];

// Whether a well has images whose names begin differently, in a way that is no running number.
export function has_several_plates({ condition }, images) {
  const found = values_by(condition.wells, images).map((well, i) => {
    const { image, result } = images[i];
    return { well, start: `${result.name}/${image.split(well)[0]}` };
  });
  const wells_by_start = [...sorted_into(found, ({ start }) => start).values()]
    .map((own) => [...new Set(own.map(({ well }) => well))])
    .filter((wells) => wells.length > 1);
  return new Set(wells_by_start.flat()).size < wells_by_start.flat().length;
}

// Only two levels of folders that both vary suggest an answer, and wells if it `has_objects`.
export function usual_design(images, has_objects) {
  const [specimen, condition] = [0, 1].map((level) => ({ expression: in_folder(level) }));
  const varies = ({ expression }) => new Set(values_by(expression, images)).size > 1;
  const is_sorted = images.every(({ image }) => image.split("/").length > 2);
  if (is_sorted && varies(specimen) && varies(condition)) return { specimen, condition };
  const plates = has_objects ? plate_choices(images).map(([, one]) => ({ condition: one })) : [];
  return plates.length === 1 && !has_several_plates(plates[0], images) ? plates[0] : {};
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

const factors_in = (from) =>
  plate_in(from)
    ? design_of_plate(from.plate).titles.map((column) => ({ column }))
    : [from.condition, from.second].filter((one) => one?.expression ?? one?.column);
export const has_columns = (from) => factors_in(from).some((one) => one.column);
const uses_table = (from) => has_columns(from) || Boolean(from.specimen?.column);

// As the command knows them; none unless there are two.
export const titles_of_factors = (from) =>
  factors_in(from).length < 2
    ? []
    : factors_in(from).map((one, i) => one.column ?? `Factor ${i + 1}`);

// The keys of the task.
export function options_of_design({ from, table }, images = []) {
  const factors = factors_in(from);
  const only = factors.length === 1 ? factors[0] : {};
  const options = { specimen: from.specimen?.expression, condition: only.expression };
  if (factors.length > 1)
    options.factor = titles_of_factors(from).map(
      (title, i) => factors[i].column ?? `${title}=${factors[i].expression}`,
    );
  if (plate_in(from)) {
    const plate = table_of_plate(from.plate, wells_in(from, images));
    const columns = only.column && `condition=${only.column}`;
    return { ...options, specimen: from.condition.wells, plate, columns };
  }
  if (!uses_table(from)) return options;
  const { image = "", specimen = from.specimen?.column ?? "" } = from.rows ?? {};
  const columns = `image=${image},specimen=${specimen},condition=${only.column ?? ""}`;
  return { ...options, table, columns };
}

// The images with their `specimen` and `condition`, which are undefined if they are not found.
export function preview(from, images) {
  if (plate_in(from)) {
    const { levels_of } = design_of_plate(from.plate);
    return values_by(from.condition.wells, images).map((specimen, i) => {
      const own = levels_of(specimen);
      return { ...images[i], specimen, condition: own.every(Boolean) ? own.join("/") : "" };
    });
  }
  const values_of = (choice) => {
    if (choice?.expression) return values_by(choice.expression, images);
    return images.map(() => choice && (choice.column ? "(from the table)" : "all"));
  };
  const specimens = values_of(from.specimen);
  const levels = (factors_in(from).length ? factors_in(from) : [from.condition]).map(values_of);
  return images.map((one, i) => {
    const own = levels.map((values) => values[i]);
    return { ...one, specimen: specimens[i], condition: own.every(Boolean) ? own.join("/") : "" };
  });
}

const is_excluded = ({ image, result }) => result.exclude.includes(image);

// What the person must still do, if anything.
export function lack_of_design(from, images) {
  const lost = preview(from, images).find(
    (one) => !(one.specimen && one.condition) && !one.left_out && !is_excluded(one),
  );
  if (plate_in(from) && lost?.specimen)
    return `Fill in the well ${lost.specimen} on the plate map, or remove its tick below.`;
  const twins = plate_in(from) && twins_on(from.plate);
  if (twins) return `“${twins[0]}” and “${twins[1]}” look like one level. Write them alike.`;
  if (plate_in(from)) return lost && `${lost.image} names no well. Leave it out.`;
  const roles = plate_choices(images).length ? ROLES.toReversed() : ROLES;
  const open = roles.find((role) => !from[role]);
  if (open) return `Choose where the ${open} is named.`;
  if (uses_table(from) && (!from.rows || (from.rows.specimen && from.specimen.column)))
    return "Choose what the rows of the table are.";
  if (options_of_design({ from }).columns?.split(",").length > 3)
    return "Remove the commas from the titles of these columns, and choose the table again.";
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
  const only = ["There is only one condition", {}];
  fill_choices("condition", from.condition, [...plate_choices(images), ...both, only]);
  fill_choices("second", from.second ?? {}, [["There is none", {}], ...both]);
  fill_choices("rows", from.rows, [
    ...columns("Images, named in", "image"),
    ...(from.specimen?.column ? [] : columns("Specimens, named in", "specimen")),
  ]);
  for (const key of ["specimen", "second", "rows"])
    $(`study-${key}`).parentElement.hidden = Boolean(plate_in(from));
  $("study-rows").parentElement.hidden ||= !uses_table(from);
  $("study-table").textContent = table ? `Replace ${table.name} …` : "Use a table …";
}

function exclude({ image, result }, is_out) {
  result.exclude = result.exclude.filter((name) => name !== image);
  if (is_out) result.exclude.push(image);
}

// The cells of a specimen and of its images, each with a tick.
function cells_of_specimen(images, changed) {
  const name = images[0].specimen || "none";
  const whole = make("input", { type: "checkbox", "aria-label": `Use the specimen ${name}` });
  const summary = make("summary");
  const count = () => {
    const out = images.filter((one) => one.left_out || is_excluded(one)).length;
    summary.textContent = count_of(images.length - out, "image") + (out ? `, ${out} left out` : "");
    whole.checked = out < images.length;
  };
  const line = (one) => {
    const { image, result, left_out } = one;
    const box = make("input", { type: "checkbox", value: image });
    Object.assign(box, { checked: !left_out && !is_excluded(one), disabled: Boolean(left_out) });
    box.onchange = () => {
      exclude(one, !box.checked);
      count();
      changed();
    };
    return make("label", {}, box, ` ${image} (${left_out ?? result.name})`);
  };
  const details = make("details", {}, summary);
  details.addEventListener("toggle", () => details.append(...images.map(line)), { once: true });
  whole.onchange = () => {
    for (const one of images) if (!one.left_out) exclude(one, !whole.checked);
    for (const box of details.querySelectorAll("input:enabled")) box.checked = whole.checked;
    count();
    changed();
  };
  count();
  return [make("td", {}, make("label", { class: "tick" }, whole, name)), make("td", {}, details)];
}

// A row per specimen. `changed` is called when an image is left out or taken back.
export function show_assignment(assigned, changed) {
  const cell = (name) => (name ? make("td", {}, name) : make("td", { class: "soft" }, "none"));
  const key_of = (one) => `${one.condition ?? ""}\n${one.specimen ?? ""}`;
  const specimens = sorted_into(assigned, key_of, by_numbers);
  $("study-assignment").replaceChildren(
    ...[...specimens.values()].map((own) =>
      make("tr", {}, cell(own[0].condition), ...cells_of_specimen(own, changed)),
    ),
  );
}
