// SPDX-License-Identifier: Apache-2.0
//
// A verdict on the page: the figure with its interval, then each cause of doubt once, with a button
// if the page can cure it. All else is one click away.
import { make, number } from "../asking.js";
import { for_page } from "../common/notices.js";
import { SMALL_SAMPLE, has_small_sample } from "../common/own_labels.js";
import { change_settings, project } from "../common/project.js";
import { with_notices } from "../common/records.js";
import { show_control, show_view } from "../common/views.js";
import { button, count_of, percent, percent_range, some_of } from "../common/words.js";

const POOR_OVERLAP = 0.5;

const is_of_maps = ({ unit }) => unit === "pixel" || unit === "object";
const is_counting = () => project.settings.per === "object";

export function accuracy_text(made) {
  const { balanced_accuracy: accuracy, mean_iou: overlap, average_precision: precision } = made;
  if (typeof precision === "number") return `AP ${precision.toFixed(2)}`;
  if (typeof overlap === "number") return `IoU ${overlap.toFixed(2)}`;
  return typeof accuracy === "number" ? percent(accuracy) : "untested";
}

// With its reason.
export const headline_of = (verdict) =>
  verdict ? for_page(verdict.headline).text : "It is not known how good this classifier is.";

// In a sentence or two.
function grade_text(verdict) {
  if (!verdict) return headline_of(verdict);
  const [headline, first] = [headline_of(verdict), for_page(verdict.summary?.[0] ?? "").text];
  if (verdict.grade === "chance" || verdict.warnings?.some(({ kind }) => kind === "small_test"))
    return headline;
  if (verdict.unit === "pixel" && is_counting())
    return `${headline} Strokes cannot test the counts, so check the outlines.`;
  const needs_count = verdict.unit === "pixel" && !verdict.complete_images;
  const relief = needs_count ? " The intervals of a point count are valid all the same." : "";
  return `${headline} ${first}${relief}`;
}

// For the side of a map: how good its model is, and what to do about a mistake.
export function beside_map(made, verdict) {
  let next = "If it is wrong, paint on its mistakes, and train again.";
  if (made?.settings.own !== "pixels")
    next = "If it is wrong, add masks or outlines of images like this, and train again.";
  const grade = { class: "beside-map", "data-grade": verdict?.grade ?? "unknown" };
  return make("p", grade, grade_text(verdict), " ", make("b", {}, next));
}

function figure_of(verdict) {
  const { interval, mean_iou: overlap, mean_iou_interval: ends } = verdict;
  const figure = (value, ...rest) => make("p", { class: "lead" }, make("b", {}, value), ...rest);
  const range_of = (both) => (both ? ` (${both.map((end) => end.toFixed(2)).join(" to ")})` : "");
  if (verdict.objects && verdict.average_precision !== null) {
    const { labelled, found } = verdict.objects;
    return figure(
      verdict.average_precision.toFixed(2),
      ` average precision${range_of(verdict.average_precision_interval)}; `,
      `it counts ${number(found)} objects where the labels have ${number(labelled)}`,
    );
  }
  if (!is_of_maps(verdict)) {
    if (!verdict.estimated) return "";
    return figure(
      percent(verdict.balanced_accuracy),
      ` balanced accuracy (${percent_range(interval)})`,
      verdict.omitted ? `, without ${verdict.omitted}` : "",
    );
  }
  if (overlap === null) return "";
  const right = `; ${percent(verdict.accuracy)} of the labelled pixels are right`;
  return figure(overlap.toFixed(2), ` mean IoU${range_of(ends)}${right}`);
}

function basis_of(verdict) {
  const { unit, items, images, groups, chance, estimated, summary } = verdict;
  if (is_of_maps(verdict) ? !images : !estimated) return for_page(summary.join(" ")).text;
  const { added = 0, reviewed = 0 } = verdict.label_origins ?? {};
  const tested = is_of_maps(verdict) ? count_of(images, "image") : count_of(items - added, unit);
  const { found_groups: found, unknown_specimens: unknown } = verdict;
  return [
    `Tested on ${verdict.on_random_sample ? "a random sample of " : ""}${tested}`,
    added > 0 ? ` and ${added} chosen ones of the classes that it lacks` : "",
    !unknown && groups < (items ?? images) ? ` of ${count_of(groups, "specimen")}` : "",
    found && !unknown ? ", which were found by their looks and names" : "",
    is_of_maps(verdict) ? "." : `. Guessing scores ${percent(chance)}.`,
    reviewed > 0
      ? ` It has also learned from ${count_of(reviewed, "reviewed prediction")}, which ` +
        `cannot test it.`
      : "",
  ].join("");
}

function first_labels_of({ first_labels: first }) {
  if (!first) return "";
  const deeds = [
    first.changed > 0 && `${count_of(first.changed, "label")} changed`,
    first.left_out > 0 && `${count_of(first.left_out, "image")} left out`,
  ].filter((text) => text);
  const known = first.balanced_accuracy !== null;
  return make(
    "p",
    { class: "first" },
    known ? make("b", {}, `${percent(first.balanced_accuracy)} with the first labels: `) : "",
    `${deeds.join(" and ")} after a model had been seen.`,
  );
}

const cure_at = (text, selector) => [text, () => show_control(selector)];

// The margins count from the crop that the model was made with.
function crop_cure({ crop }, before = {}) {
  const sides = ["left", "top", "right", "bottom"];
  const cut = ({ recipe }) => {
    recipe.crop = Object.fromEntries(sides.map((side, i) => [side, (before[side] ?? 0) + crop[i]]));
  };
  return ["Crop it off all images", () => change_settings(cut)];
}

// The text and the action of a button; nothing if the page cannot help.
function cure_of(warning, actions) {
  const { kind, place, column } = warning;
  const { crop, resize, micrometres_per_pixel: size } = actions.recipe;
  if (warning.crop && !resize && !size) return crop_cure(warning, crop);
  if (kind === "mark" || kind === "margin")
    return ["Crop the images", () => actions.open(place.name)];
  if (kind === "column") return ["Colour the map by it", () => actions.colour_by(column)];
  if (kind === "chosen") return ["Label a random sample", actions.sample];
  if (kind === "changed") return cure_at("Test on another folder", "#test-folder");
  if (kind === "pixel_size")
    return cure_at("Set one pixel size", "[data-key=micrometres_per_pixel]");
  return undefined;
}

// As [text, cure]. Without `actions`, the model was made elsewhere, so there is nothing to cure.
function causes_of({ verdict, warnings = [], notes = [] }, actions) {
  // The run's own warnings say the same as these two, and name the files.
  const is_told = ({ kind }) => warnings.length && ["copies", "empty_class"].includes(kind);
  const own = verdict.warnings.filter((warning) => !is_told(warning));
  const causes = own.map((warning) => {
    const { kind, finding, advice, text } = warning;
    if (kind === "chosen" && actions && has_small_sample())
      return [
        `This is no fair test, because most labelled images were chosen. ${SMALL_SAMPLE}`,
        cure_at("Test on another folder", "#test-folder"),
      ];
    if (kind === "chance") return ["Do not rely on this model. Check the labels."];
    if (kind === "small_test") return ["Do not rely on this model. Add images of more specimens."];
    const told = finding ? `${finding} ${advice}` : text;
    return [for_page(told).text, actions && cure_of(warning, actions)];
  });
  const kinds = verdict.warnings.flatMap(({ kind, also = [] }) => [kind, ...also]);
  const is_about_scale = ({ kind }) => kind === "mixed_scales";
  const of_scale = kinds.includes("pixel_size") ? [] : notes.filter(is_about_scale);
  const of_time = notes.filter(({ kind }) => kind === "full_resolution");
  for (const message of [...warnings, ...of_scale, ...of_time]) {
    const { text, selector } = for_page(message);
    let cure = selector && cure_at("Change that", selector);
    if (message.kind === "copies_in_two_classes") cure = ["Show the copies", actions?.copies];
    causes.push([text, actions && cure]);
  }
  if (verdict.depends_on_specimens)
    causes.push([
      "The figure above holds only if each image shows another specimen, which is not known. " +
        "A harsher test, which treats similar images as one specimen, gives " +
        `${percent(verdict.accuracy_without_similar)}. That test can be too harsh, ` +
        "so take it as a warning and not as the accuracy to expect.",
      actions && ["Name the specimens", () => show_view("specimens")],
    ]);
  const untested = verdict.estimated ? verdict.classes.filter((one) => one.recall === null) : [];
  if (untested.length)
    causes.push([
      `Too few were tested of ${some_of(untested.map(({ name }) => name))}, so ` +
        (untested.length > 1 ? `these ${untested.length} classes do` : "this class does") +
        " not count in the figure.",
      actions && verdict.on_random_sample && ["Label more of the sample", actions.sample],
    ]);
  const poor =
    verdict.classes?.filter(({ iou }) => typeof iou === "number" && iou < POOR_OVERLAP) ?? [];
  if (actions && poor.length && project.settings.own === "pixels")
    causes.push([
      "In images that it has not seen, the model often disagrees with your strokes of " +
        `${some_of(poor.map(({ name }) => name))}. Look at the maps, and paint on more images.`,
      ["Paint", () => show_view("paint")],
    ]);
  if (verdict.unit === "pixel" && !verdict.complete_images)
    causes.push([
      is_counting()
        ? "Strokes cannot test the counts. Check the outlines in the next step, also in dim images."
        : "Strokes cannot test the area fractions. A point count in the last step gives " +
          "their intervals.",
    ]);
  return causes.filter(([text]) => text);
}

// Fills `box` for a model or a test. The `actions` are open(name), colour_by(column), sample() and
// copies(), with the model's `recipe`;  `asides` are further sentences.
export function show_verdict(box, record, actions = null, asides = []) {
  const found = with_notices(record);
  const { verdict, notes = [] } = found;
  box.dataset.grade = verdict?.grade ?? "unknown";
  if (!verdict)
    return box.replaceChildren(make("p", {}, "This file does not say how good it is. Test it."));
  const cause_line = ([text, cure]) =>
    make("li", {}, make("span", {}, text), cure ? button({}, cure[1], cure[0]) : "");
  const more = [...(verdict.summary ?? []), ...(verdict.outlook ?? []), ...asides, ...notes]
    .map((text) => for_page(text).text)
    .filter((text) => text);
  box.replaceChildren(
    figure_of(verdict),
    make("p", {}, make("b", {}, headline_of(verdict)), " ", basis_of(verdict)),
    first_labels_of(verdict),
    make("ul", { class: "causes" }, ...causes_of(found, actions).map(cause_line)),
    make(
      "details",
      {},
      make("summary", {}, "More about this test"),
      make("ul", { class: "notes" }, ...more.map((text) => make("li", {}, text))),
    ),
  );
}
