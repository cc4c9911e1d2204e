// SPDX-License-Identifier: Apache-2.0
//
// Where the classes and groups of some files could be. Pure functions. A choice has the `heading`
// and `text` that people see, and its `value` for the recipe (docs/reference/labels.md).
import { count_of, some_of, sorted_into } from "./words.js";

const FOLDERS = ["Top folder", "Subfolder", "Third-level folder", "Fourth-level folder"],
  PARTS = [0, 1, 2, 3, 4];
const PLACES = ["First", "Second", "Third", "Fourth", "Fifth"];
const WORD = "[^-_. /]+",
  GAP = "[-_. ]";

const in_folder = (level, role) => `^(?:[^/]+/){${level}}(?P<${role}>[^/]+)/`;

// The words `from` to `to` of a file's name, without its extension.
export const in_name = (from, to, role, ending = "\\.[^/.]+") =>
  `(?:^|/)(?:${WORD}${GAP}+){${from}}` +
  `(?P<${role}>(?:${WORD}${GAP}+){${to - from}}${WORD})(?:${GAP}[^/]*)?${ending}$`;

export const pattern_of = (expression) => new RegExp(expression.replace("?P<", "?<"));

// A map from each capture to its names.
export function groups_by(expression, names) {
  const pattern = pattern_of(expression);
  return sorted_into(names, (name) => pattern.exec(name)?.[1] ?? "");
}

// Null unless it sorts the names into 2 to `most` heaps.
function path_choice(heading, title, expression, names, most) {
  const pattern = pattern_of(expression);
  const values = new Set();
  let missed = 0;
  for (const name of names) {
    const match = pattern.exec(name);
    if (match) values.add(match[1]);
    else ++missed;
  }
  if (values.size < 2 || values.size > most) return null;
  const lack = missed ? `; not in ${count_of(missed, "image")}` : "";
  return {
    heading,
    title,
    text: `${title}: ${some_of(values)} (${values.size}${lack})`,
    expression,
    missed,
  };
}

function path_choices(names, role, most) {
  const depths = new Set(names.map((name) => name.split("/").length).filter((one) => one > 1));
  const starts = role === "group" ? PARTS.slice(1) : [];
  return [
    ...FOLDERS.map((title, level) => ["Folders", title, in_folder(level, role)]),
    ...(depths.size > 1 ? [["Folders", "Innermost folder", `(?P<${role}>[^/]+)/[^/]*$`]] : []),
    ...(role === "group" ? [["Folders", "Whole path of folders", "^(?P<group>.+)/[^/]*$"]] : []),
    ...PARTS.map((part) => ["Names", `${PLACES[part]} word`, in_name(part, part, role)]),
    ...starts.map((to) => ["Names", `First ${to + 1} words`, in_name(0, to, role)]),
  ]
    .map((parts) => path_choice(...parts, names, most))
    .filter((choice) => choice);
}

function split_path(path) {
  const [, folder = "", name] = /^(?:(.*)\/)?([^/]*)$/s.exec(path);
  return { folder, name, stem: name.replace(/\.[^.]*$/, "") };
}

// Patterns such as "{dir}/{stem}_mask.png" that lead from several images to other files.
function sidecar_patterns(images, files) {
  const others = files
    .filter((file) => /mask|label|\.(geojson|json|xml|roi|zip)$/i.test(file))
    .map((file) => ({ file, ...split_path(file) }));
  const counts = new Map();
  const step = Math.ceil(images.length / 40);
  for (const image of images.filter((_, i) => i % step === 0)) {
    const { folder, name, stem } = split_path(image);
    for (const other of others) {
      if (other.file === image || !other.name.startsWith(stem)) continue;
      if (!/^[-_. ]/.test(other.name.slice(stem.length))) continue;
      const ends_with_folder = folder && `/${other.folder}`.endsWith(`/${folder}`);
      const above = ends_with_folder
        ? `${other.folder.slice(0, -folder.length)}{dir}`
        : other.folder;
      // Masks in train/masks/ would leave the images of test/ without any.
      const parent = `${split_path(above).folder}/`;
      if (image.startsWith(parent) && !images.every((one) => one.startsWith(parent))) continue;
      const rest = other.name.startsWith(`${name}.`)
        ? `{name}${other.name.slice(name.length)}`
        : `{stem}${other.name.slice(stem.length)}`;
      const pattern = above ? `${above}/${rest}` : rest;
      counts.set(pattern, (counts.get(pattern) ?? 0) + 1);
    }
  }
  return [...counts]
    .sort((one, other) => other[1] - one[1])
    .slice(0, 4)
    .map(([one]) => one);
}

function sidecar_choice(pattern) {
  const text = pattern.replace("{dir}", "…").replace(/\{(stem|name)\}/, "NAME");
  if (/\.(geojson|json|xml|roi|zip)$/i.test(pattern)) {
    return { heading: "Outlines", text, value: { from: "geojson", annotations: pattern } };
  }
  return { heading: "Masks", text, value: { from: "mask", mask: pattern } };
}

// The value is the table `labels`; that of the first folder is the default. Masks lack `values`.
export function class_choices(names, { files, tables }) {
  const by_path = path_choices(names, "class", names.length - 1).map((choice) => ({
    ...choice,
    value:
      choice.expression === in_folder(0, "class")
        ? { from: "folder" }
        : { from: "path", expression: choice.expression },
  }));
  const whole = tables
    .filter(({ recipe }) => recipe)
    .map(({ name, recipe }) => ({
      heading: name,
      text: "All that this table says",
      value: { ...recipe.labels, recipe },
    }));
  const by_column = tables.flatMap(({ name, columns, recipe }) =>
    (recipe ? [] : columns)
      .filter((title) => title)
      .map((title) => ({
        heading: name.replace(/^\*\/(.*)/, "$1 of all folders").replaceAll("|", " and "),
        text: `Column ${title}`,
        value: { from: "csv", file: name, columns: { class: title } },
      })),
  );
  const by_sidecar = sidecar_patterns(names, files).map(sidecar_choice);
  return [...whole, ...by_path, ...by_column, ...by_sidecar];
}

// The value has the `expression` or the `column`. `columns` are those of the table of classes.
export function group_choices(names, columns) {
  const none = {
    kind: "unknown",
    text: "Unknown: look for it",
    value: columns ? { column: "" } : {},
  };
  const separate = {
    kind: "separate",
    text: "Nowhere: all are separate",
    value: { ...none.value, expression: "(.*?)(?:#[#0-9,]*)?$" },
  };
  const by_path = path_choices(names, "group", names.length - 1)
    .filter(({ missed }) => missed < names.length / 2)
    .map((choice) => ({ ...choice, value: { ...none.value, expression: choice.expression } }));
  if (!columns) return [none, separate, ...by_path];
  return [
    { text: "A column such as patient, if any", value: {} },
    none,
    separate,
    ...by_path,
    ...columns.map((column) => ({
      heading: "Columns",
      text: `Column ${column}`,
      value: { column },
    })),
  ];
}
