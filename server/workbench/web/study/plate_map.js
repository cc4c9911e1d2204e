// SPDX-License-Identifier: Apache-2.0
//
// The wells in the names of images, and the plate map on which a person gives each its dose. A
// plate has the levels by well for each of FACTORS.
import { $, get_json, make } from "../asking.js";
import { project } from "../common/project.js";
import { option, refill, some_of, sorted_into } from "../common/words.js";

const FACTORS = ["Treatment", "Dose"];

// As A01 or A-01, as A1, and as r01c01. RE2 and the browser read them alike.
export const WELLS = [
  "(?:^|[^A-Za-z0-9])([A-P][-_ ]?(?:0[1-9]|1[0-9]|2[0-4]))(?:[^0-9]|$)",
  "(?:^|[^A-Za-z0-9])([A-P](?:[1-9]|1[0-9]|2[0-4]))(?:[^0-9]|$)",
  "(r[01][0-9]c[0-2][0-9])",
];

const letter_of = (row) => String.fromCharCode(64 + row);

// "B7" for B-07, r02c07, and the row 2 or b with the column 7.
function plain_well(text) {
  const [, row, letter, column] = /^(?:r?(\d+)\D+|([a-p])\D?)(\d+)$/i.exec(text.trim()) ?? [];
  return column && (letter?.toUpperCase() ?? letter_of(Number(row))) + Number(column);
}

const levels_in = (plate, title) => Object.values(plate[title] ?? {}).filter((level) => level);
const filled_in = (plate) => FACTORS.filter((title) => levels_in(plate, title).length);

// A vehicle shares no dose with the drugs, so it could not be compared with them as two factors.
function is_one_factor(plate) {
  if (filled_in(plate).length < 2) return false;
  const wells = Object.keys(plate.Dose).filter((well) => plate.Dose[well] && plate.Treatment[well]);
  const has_partner = (well) =>
    wells.some(
      (other) =>
        plate.Dose[other] === plate.Dose[well] && plate.Treatment[other] !== plate.Treatment[well],
    );
  const paired = new Set(wells.filter(has_partner).map((well) => plate.Treatment[well]));
  const all = new Set(wells.map((well) => plate.Treatment[well]));
  return all.size > 1 && paired.size < all.size;
}

// The `titles` of its factors, and a function that gives the levels of a well.
export function design_of_plate(plate) {
  const titles = filled_in(plate);
  const own = (well) => titles.map((title) => plate[title][well] ?? "");
  if (!is_one_factor(plate)) return { titles, levels_of: own };
  const joined = (well) => [own(well).every(Boolean) ? own(well).join(" ") : ""];
  return { titles: ["Treatment and dose"], levels_of: joined };
}

// The titles and the rows of the table for the study, with the wells that have all levels.
export function table_of_plate(plate, wells) {
  const { titles, levels_of } = design_of_plate(plate);
  const rows = wells.map((well) => [well, ...levels_of(well)]);
  return [["Well", ...titles], ...rows.filter((row) => row.every(Boolean))];
}

// Two spellings of one level, such as 0,5 µM and 0.50 uM, if it has any.
export function twins_on(plate) {
  const plain = (level) =>
    level
      .toLowerCase()
      .replaceAll(/[µμ]/g, "u")
      .replaceAll(/\d*[.,]?\d+/g, (digits) => Number(digits.replace(",", ".")))
      .replaceAll(" ", "");
  return FACTORS.flatMap((title) => [
    ...sorted_into(new Set(levels_in(plate, title)), plain).values(),
  ]).find((same) => same.length > 1);
}

// Whether these rows of cells are laid out as a plate, with its letters and numbers.
const has_headings = ([[, ...numbers], ...rows]) =>
  numbers.length > 1 &&
  numbers.every((one, i) => one.trim() && Number(one) === Number(numbers[0]) + i) &&
  rows.every(([letter]) => /^[A-P]$/i.test(letter.trim()));

// Pairs of a well and its level. A pasted block without headings begins at that well.
function cells_of_block(block, corner) {
  const [titles, ...rows] = block;
  if (rows.length && has_headings(block))
    return rows.flatMap(([letter, ...levels]) =>
      levels.map((level, i) => [plain_well(letter.trim() + titles[i + 1]), level]),
    );
  const [top, left] = [corner.charCodeAt(0) - 64, Number(corner.slice(1))];
  return block.flatMap((levels, down) =>
    levels.map((level, across) => [letter_of(top + down) + (left + across), level]),
  );
}

// The `titles` and `wells` of a table, as the command reads it; none unless it is a plate map.
export const plate_map_in = ({ name, upload }) =>
  get_json(`v1/plate-map?${new URLSearchParams(upload ? { name, upload } : { name })}`);

async function levels_in_table({ title, ...table }, wells) {
  const map = await plate_map_in(table),
    levels = new Map();
  for (const { well: name, cells } of map.wells) {
    const [well, level] = [plain_well(name), cells[map.titles.indexOf(title)]];
    if (well && (levels.get(well) ?? level) !== level)
      throw new Error(
        `${table.name} gives the well ${well} both "${levels.get(well)}" and "${level}". Keep ` +
          "the rows of one plate, or use a table with a row for each image.",
      );
    levels.set(well, level);
  }
  return Object.fromEntries(wells.map((well) => [well, levels.get(plain_well(well)) ?? ""]));
}

function table_choice(tables, take) {
  const columns = tables.flatMap(({ of_plate = [], ...table }) =>
    of_plate.map((title) => ({ ...table, title })),
  );
  const select = make(
    "select",
    {},
    option("", "Choose a column …"),
    ...columns.map(({ name, title }, i) => option(i, `${title} (${name})`)),
  );
  select.onchange = () => select.value && take(columns[select.value]);
  return columns.length ? make("label", {}, "Or fill it from a table ", select) : "";
}

// The field of a row or a column fills all its wells, and a block of cells can be pasted.
function grid_of(title, levels, wells, touch) {
  const fields = new Map(); // by well
  const between = (all) =>
    Array.from({ length: Math.max(...all) - Math.min(...all) + 1 }, (_, i) => Math.min(...all) + i);
  const rows = between(wells.map((well) => plain_well(well).charCodeAt(0) - 64)).map(letter_of);
  const columns = between(wells.map((well) => Number(plain_well(well).slice(1))));
  const note = make("p", { class: "bad", role: "status" });
  const wells_at = (row, column) => wells.filter((well) => plain_well(well) === row + column);
  const fill = (some, level) => {
    for (const well of some) fields.get(well).value = levels[well] = level.trim();
  };
  function field_for(name, some, more) {
    const field = make("input", { "aria-label": `${title} of ${name}`, ...more });
    field.onchange = () => touch(fill(some, field.value));
    return field;
  }
  const head = (name, some) =>
    make("th", {}, field_for(`all of ${name}`, some, { placeholder: name, class: "all" }));
  function cell(row, column) {
    const some = wells_at(row, column);
    if (!some.length) return make("td");
    const field = field_for(row + column, some, { value: levels[some[0]] ?? "" });
    for (const well of some) fields.set(well, field);
    field.onpaste = (event) => {
      event.preventDefault();
      const lines = event.clipboardData.getData("text").replace(/\s*\n$/, "").split(/\r?\n/);
      const cells = cells_of_block(lines.map((line) => line.split("\t")), row + column);
      for (const [well, level] of cells) fill(wells_at(well, ""), level);
      const lost = cells.filter(([well, level]) => level && !wells_at(well, "").length);
      note.textContent = lost.length
        ? `Not used, because these wells have no image: ${some_of(lost.map(([well]) => well))}`
        : "";
      touch();
    };
    return make("td", {}, field);
  }
  const of_column = (column) => head(`${column}`, rows.flatMap((row) => wells_at(row, column)));
  const of_row = (row) => head(row, columns.flatMap((column) => wells_at(row, column)));
  const line = (row) => make("tr", {}, of_row(row), ...columns.map((column) => cell(row, column)));
  const titles = make("tr", {}, make("td"), ...columns.map(of_column));
  const table = make("table", { class: "plate" }, titles, ...rows.map(line));
  return make("div", { class: "wide" }, table, note);
}

// Those among the images, each with its `name` and the titles `of_plate`. What cannot be read is
// not offered.
export async function tables_for_plate() {
  const read = async ({ name }) => {
    const { titles } = await plate_map_in({ name }).catch(() => ({}));
    return { name, of_plate: titles };
  };
  return Promise.all(project.listing.tables.map(read));
}

// `change` takes an edit and shows all again, and `touch` notes one that keeps these fields.
export function show_plate(plate, wells, tables, change, touch) {
  $("study-plate").hidden = !plate;
  if (!plate || !wells.length) return;
  for (const title of FACTORS) {
    const fill = (column) =>
      change(async () => touch((plate[title] = await levels_in_table(column, wells))));
    refill($(`plate-${title.toLowerCase()}`), [
      grid_of(title, (plate[title] ??= {}), wells, touch),
      table_choice(tables, fill),
    ]);
  }
  $("plate-treatment").parentElement.open ||= filled_in(plate).includes("Treatment");
}
