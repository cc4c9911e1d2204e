// SPDX-License-Identifier: Apache-2.0
//
// The columns of a result's table of objects, and the threshold above which an object is positive.
import { get_json } from "../asking.js";
import { project } from "../common/project.js";

const OF_LEVELS = {
  mean: "mean level in the object",
  ratio: "object divided by its ring",
  ring: "mean level in its ring",
  sum: "sum of the levels in the object",
  saturated: "share of saturated pixels",
};
const UNITS = { um: "µm", px: "pixels", um2: "µm²", px2: "pixels" };

let last = {};

// As GET /v1/results/N/objects answers. The values of the last column are kept.
export function objects_of({ number, when }, column = "") {
  const path = `v1/results/${number}/objects?${new URLSearchParams({ column, when })}`;
  if (!column) return get_json(path);
  if (last.path !== path) last = { path, answer: get_json(path) };
  last.answer.catch(() => (last = {}));
  return last.answer;
}

export const are_means = (column) => column.startsWith("mean_");

// `channels` are those of an image, whose labels may say more than the names in the table.
export function title_of_column(column, channels = []) {
  const [, kind, name] = /^([a-z]+)_(.*)$/s.exec(column) ?? [];
  if (Object.hasOwn(OF_LEVELS, kind))
    return `${channels.find((one) => one.name === name)?.label ?? name}: ${OF_LEVELS[kind]}`;
  return column
    .replace("feret_of_imagej", "ImageJ's Feret diameter")
    .replace(/_(um2?|px2?)$/, (_, unit) => ` in ${UNITS[unit]}`)
    .replaceAll("_", " ");
}

// The project's `column` and its threshold `above`, if it is one of these columns.
export function threshold_for(columns) {
  const { positive } = project.settings;
  return columns.includes(positive?.column) ? positive : undefined;
}
