// SPDX-License-Identifier: Apache-2.0
//
// The values that the masks have, each with a field for the name of its class.
import { $, get_json, make, number } from "../asking.js";
import { for_page } from "../common/notices.js";
import { change_settings, project, text_of_error } from "../common/project.js";
import { percent, sorted_into, swatch } from "../common/words.js";

let last = {}; // the `key` of the last request, and its `answer`
let shown = null; // the answer that the fields were made from

// As GET /v1/masks answers. The masks are read again only if they may be others.
export function read_masks(pattern, is_due = false) {
  const key = JSON.stringify([project.settings.folder, pattern, project.listing.files.length]);
  if (is_due || key !== last.key) {
    last = { key, answer: get_json(`v1/masks?${new URLSearchParams({ pattern })}`) };
    $("masks").hidden = false;
    $("mask-names").replaceChildren();
    $("mask-note").textContent = "Reading the masks …";
  }
  return last.answer;
}

// Pairs of a value or range, and its class. The empty value stands for all others.
const pairs_of = ({ values, rest }) => [
  ...Object.entries(values).flatMap(([name, all]) => `${all}`.split("+").map((one) => [one, name])),
  ...(rest ? [["", rest]] : []),
];

const name_value = (value, name) =>
  change_settings(({ recipe: { labels } }) => {
    const names = new Map(pairs_of(labels)).set(value, name);
    const named = [...names.keys()].filter((one) => one && names.get(one));
    const classes = [...sorted_into(named, (one) => names.get(one))];
    labels.values = Object.fromEntries(classes.map(([one, values]) => [one, values.join("+")]));
    labels.rest = names.get("") || undefined;
  });

function field_of({ value, share }) {
  const field = make("input", { "data-value": value, placeholder: "not learned" });
  field.onchange = () => name_value(value, field.value.trim().normalize());
  const colour = /^#\w{6}/.exec(value)?.[0],
    dot = colour ? swatch(0) : "";
  if (colour) dot.style.background = colour;
  const title = value ? `Value ${value.replace(/-$/, " and above")}` : "All other values";
  return make("label", {}, dot, `${title}: ${percent(share)} of the area`, field);
}

function show_fields({ values, labels, doubt, read, masks }) {
  const others = Math.max(0, 1 - values.reduce((sum, { share }) => sum + share, 0));
  const rows = values.toSorted((a, b) => a.value.localeCompare(b.value, "en", { numeric: true }));
  if (labels.rest || others > 1e-9) rows.push({ value: "", share: others });
  $("mask-names").replaceChildren(...rows.map(field_of));
  $("mask-note").replaceChildren(
    doubt && make("span", { class: "bad" }, `${for_page(doubt).text} Check these classes. `),
    "Values with the same name are one class. Pixels whose value has no name are not learned. ",
    labels.blank === undefined ? "" : `Slices with only ${labels.blank} count as unpainted. `,
    read < masks ? `These are the values in ${number(read)} of ${number(masks)} masks.` : "",
  );
}

export async function show_mask_names() {
  const { labels } = project.settings.recipe;
  $("masks").hidden = !labels?.mask;
  if ($("masks").hidden) return;
  try {
    const names = new Map(pairs_of(labels));
    let found = await read_masks(labels.mask);
    const is_listed = (value) => !value || found.values.some((row) => row.value === value);
    if (![...names.keys()].every(is_listed)) found = await read_masks(labels.mask, true);
    if (JSON.stringify(labels) !== JSON.stringify(project.settings.recipe.labels)) return;
    if (found !== shown) show_fields((shown = found));
    for (const field of $("mask-names").querySelectorAll("input:not(:focus)"))
      field.value = names.get(field.dataset.value) ?? "";
  } catch (error) {
    last = {};
    $("mask-note").textContent = text_of_error(error);
  }
}
