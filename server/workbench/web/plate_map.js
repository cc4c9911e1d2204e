// SPDX-License-Identifier: Apache-2.0
//
// The wells in the names of images, and the plate map on which a person gives each its dose. A
// plate has the levels by well for each of FACTORS.
import { $, get_json, make } from "./asking.js";
import { project } from "./project.js";
import { option, refill } from "./words.js";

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

// Those that a person has filled in.
export const factors_of_plate = (plate) =>
  FACTORS.filter((title) => Object.values(plate[title] ?? {}).some((level) => level));

export const levels_of_well = (plate, well) =>
  factors_of_plate(plate).map((title) => plate[title][well] ?? "");

// The titles and the rows of the table for the study, with the wells that have all levels.
export function table_of_plate(plate, wells) {
  const rows = wells.map((well) => [well, ...levels_of_well(plate, well)]);
  return [["Well", ...factors_of_plate(plate)], ...rows.filter((row) => row.every(Boolean))];
}

// The numbers of the column of wells, or of those of rows and columns; nothing without them.
function columns_of_wells(titles) {
  const at = (ending) => titles.findIndex((title) => new RegExp(`(^|[ _])${ending}$`, "i").test(title));
  const found = [[at("well([ _]?(id|name|position))?")], [at("row"), at("col(umn)?")]];
  return found.find((columns) => !columns.includes(-1));
}

export const names_wells = (titles) => Boolean(columns_of_wells(titles));

async function levels_in_table({ title, ...table }, wells) {
  const [titles, ...rows] = await get_json(`v1/table?${new URLSearchParams(table)}`);
  const levels = new Map();
  for (const row of rows) {
    const well = plain_well(columns_of_wells(titles).map((i) => row[i]).join("-"));
    const level = row[titles.indexOf(title)].trim();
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
  const columns = tables.flatMap(({ titles, ...table }) =>
    titles
      .filter((title, i) => title && columns_of_wells(titles)?.includes(i) === false)
      .map((title) => ({ ...table, title })),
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
  const rows = [...new Set(wells.map((well) => plain_well(well)[0]))].sort();
  const columns = [...new Set(wells.map((well) => Number(plain_well(well).slice(1))))];
  columns.sort((one, other) => one - other);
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
      const lines = event.clipboardData.getData("text").trimEnd().split(/\r?\n/);
      lines.forEach((line, down) => {
        const own = String.fromCharCode(row.charCodeAt(0) + down);
        line.split("\t").forEach((level, across) => fill(wells_at(own, column + across), level));
      });
      touch();
    };
    return make("td", {}, field);
  }
  const of_column = (column) => head(`${column}`, rows.flatMap((row) => wells_at(row, column)));
  const of_row = (row) => head(row, columns.flatMap((column) => wells_at(row, column)));
  const line = (row) => make("tr", {}, of_row(row), ...columns.map((column) => cell(row, column)));
  const titles = make("tr", {}, make("td"), ...columns.map(of_column));
  return make("div", { class: "wide" }, make("table", { class: "plate" }, titles, ...rows.map(line)));
}

// Those among the images, each with its `name` and `titles`. What cannot be read is not offered.
export async function tables_for_plate() {
  const read = async ({ name }) => {
    const path = `v1/table?${new URLSearchParams({ name, titles: 1 })}`;
    return { name, titles: (await get_json(path).catch(() => [[]]))[0] };
  };
  return Promise.all(project.listing.tables.map(read));
}

// `change` takes an edit and shows all again, and `touch` notes one that keeps these fields.
export function show_plate(plate, wells, tables, change, touch) {
  $("study-plate").hidden = !plate;
  if (!plate) return;
  for (const title of FACTORS) {
    const fill = (column) =>
      change(async () => touch((plate[title] = await levels_in_table(column, wells))));
    refill($(`plate-${title.toLowerCase()}`), [
      grid_of(title, (plate[title] ??= {}), wells, touch),
      table_choice(tables, fill),
    ]);
  }
  $("plate-treatment").parentElement.open ||= factors_of_plate(plate).includes("Treatment");
}
