// SPDX-License-Identifier: Apache-2.0
//
// The view Study: which results are compared and how, and the task that evaluates them.
import { measure_again, name_of_result } from "../tasks/applying.js";
import { $, get_json, make } from "../asking.js";
import { count_blindly } from "../viewer/counting.js";
import { upload, when_chosen } from "../tasks/dropping.js";
import { are_means, objects_of, threshold_for } from "../viewer/object_columns.js";
import { plate_map_in, show_plate, tables_for_plate } from "./plate_map.js";
import {
  attempt,
  colours_of_model,
  in_order,
  load_project,
  name_of_model,
  on,
  project,
  remember,
  remembered,
  send,
  tell,
  work_file,
} from "../common/project.js";
import { has_old_scale } from "../tasks/result_options.js";
import {
  design_by_table,
  has_columns,
  has_several_plates,
  lack_of_design,
  options_of_design,
  plate_choices,
  plate_in,
  preview,
  show_assignment,
  show_choices,
  titles_of_factors,
  usual_design,
  wells_in,
} from "./study_design.js";
import { file_of_study, files_of_study, show_output } from "./study_output.js";
import { KEYS_OF_PAPER, show_paper } from "./study_paper.js";
import { running, start_task } from "../tasks/task.js";
import { is_shown, show_view } from "../common/views.js";
import { button, count_of, is_confirmed, list_button, option, refill } from "../common/words.js";

const KEYS = ["title", "model", "results", "from", "reference", "paired", "leave_out", "points"];
KEYS.push("margin", "min_diameter", "unweighted", "one_scale", "pages", "namesakes");
KEYS.push(...KEYS_OF_PAPER);
const OF_CONDITIONS = ["reference", "within", "rename", "order", "axis"];

let draft = null; // the keys of the task, as the person has chosen them so far
let records = [], // the result.json of each of its results
  images = [],
  tables = [], // that may fill its plate map
  columns = [], // of their objects, if they have any
  found = null; // the study.json of its last evaluation
let loads = 0,
  entries = 0, // under way; they may replace the draft, so the main button waits
  counts_next = false,
  joins_next = 0; // the number of a result that is being measured for it

const stored = () => project.studies.find(({ number }) => number === draft?.study);
const result_of = ({ number }) => project.results.find((one) => one.number === number);
const model_of = (number) => project.models.find((one) => one.number === number);
const fits = (result) => result.suits_studies && result.model === draft.model;
const is_same = (one, other) => JSON.stringify(one) === JSON.stringify(other);

// Only different regions of the same images may both count.
const is_repeat = (one, other) =>
  is_same([one.upload, one.folder], [other.upload, other.folder]) &&
  (!one.regions || !other.regions || is_same(one.regions, other.regions));

// It takes the place of an earlier measurement, whose images stay left out.
function join(result) {
  const earlier = draft.results.filter((one) => is_repeat(result_of(one), result));
  const exclude = [...new Set(earlier.flatMap((one) => one.exclude))];
  draft.results = draft.results.filter((one) => !earlier.includes(one));
  draft.results.push({ number: result.number, exclude });
  draft.results.sort((one, other) => one.number - other.number);
}

function keys_of_task() {
  const within = draft.paired ? draft.within : undefined;
  const keys = Object.fromEntries(KEYS.map((key) => [key, draft[key]]));
  // The server reads the classes that a person has given. Here they only make a study outdated.
  const given = images.flatMap((one, i) => (one.overruling ? [[i, one.overruling]] : []));
  const more = { within, given: given.length ? given : undefined };
  return { ...keys, ...more, ...options_of_design(draft, images), ...options_of_objects() };
}

// The three usual numbers: the count, the positive share and the levels.
function options_of_objects() {
  if (!columns.length) return {};
  const positive = threshold_for(columns);
  const above = positive && [`${positive.column}=${positive.above}`];
  const median = columns.filter((one) => are_means(one) || one === positive?.column);
  const of_marker = positive?.column.replace(/^(ratio|ring|sum)_/, "mean_");
  const positive_median = positive && (are_means(of_marker) ? [of_marker] : []);
  const of_positive = positive_median?.length ? ["positive"] : [];
  const usual = ["count", above && "above", ...of_positive, median.length ? "median" : "d50"];
  // A tick follows the threshold if that has changed.
  const is_gone = (one) =>
    one.startsWith("median_") && !median.some((column) => one.startsWith(`median_${column}:`));
  const ticked = (draft.report ?? [])
    .map((one) => (/^above(_|$)/.test(one) ? above && "above" : one))
    .map((one) => (/^positive(_|$)/.test(one) ? of_positive[0] : one))
    .filter((one) => one && !is_gone(one));
  const report = ticked.length ? ticked : usual.filter(Boolean);
  return { above, median, positive_median, report };
}

const is_current = (study = stored()) =>
  Boolean(found && study?.when && !study.has_new_points) &&
  Object.entries(keys_of_task()).every(([key, value]) => is_same(value, study[key]));

// If it `counts`, the point count opens afterwards.
async function evaluate(counts = false) {
  await start_task({ do: "study", study: draft.study, ...keys_of_task() }, ({ number }) => {
    remember(`plate of ${draft.study ?? 0}`, ""); // the study has it now
    remember("study", (draft.study = number));
    [found, counts_next] = [null, counts];
    show_state();
  });
  await load_project();
  show_list();
}

function lack_of_points() {
  const is_open = (one) => one.measure === "share" && !["good", "corrected"].includes(one.verdict);
  if ($("study-counting").hidden || !found.measures.some(is_open)) return undefined;
  return {
    text: "The area fractions are not corrected yet.",
    is_advice: true,
    action: ["Count points", () => attempt(() => draw_points(true))],
  };
}

// As the functions of guide.js.
export function lack_of_study() {
  if (!project.results.length) {
    const action = ["Choose images", () => show_view("classify")];
    return { text: "Apply a model to images first.", action };
  }
  const newest = project.results.at(-1);
  if (!draft || !is_shown("study")) {
    const is_done = ({ when, model }) => when && model === newest.model;
    return project.studies.some(is_done) ? undefined : { text: "" };
  }
  if (entries) return { text: "" };
  const is_of_draft = (one) => result_of(one) && is_repeat(result_of(one), newest);
  const is_overtaken = newest.model > draft.model && !draft.keeps_model;
  if (is_current() && is_overtaken && draft.results.some(is_of_draft)) {
    const name = name_of_model(model_of(newest.model) ?? { number: newest.model });
    const use = () => change(() => take_model(newest.model));
    return { text: "An earlier model has measured this study.", action: [`Use ${name}`, use] };
  }
  if (is_current()) return lack_of_points();
  if (running()) return { text: "Wait for the task that is running." };
  if (!draft.results.length) return { text: "Tick a result, or measure its images again." };
  if (!draft.results.map(result_of).every((one) => one && fits(one)))
    return { text: "Measure the results of another model again, or remove their ticks." };
  const text = lack_of_design(draft.from, images);
  if (text) return { text };
  const action = ["Evaluate", () => attempt(evaluate)];
  return { text: stored()?.when ? "The study has changed." : "Check the specimens.", action };
}

export const entries_of_study = () =>
  is_shown("study") && is_current()
    ? files_of_study(stored(), found).filter(({ title }) => title)
    : [];

// Figures are never shown next to choices that did not give them.
function show_state() {
  $("study-output").hidden = !is_current();
  tell("progress");
}

function touch() {
  draft.is_touched = true;
  show_state();
}

const change = (edit) =>
  attempt(async () => {
    draft.is_touched = true;
    await edit();
    await load();
  });

function tick(text, checked, take) {
  const box = Object.assign(make("input", { type: "checkbox", value: text }), { checked });
  box.onchange = () => change(() => take(box.checked));
  return make("label", { class: "tick" }, box, ` ${text}`);
}

function line_of_result(result) {
  const others = draft.results.filter(({ number }) => number !== result.number);
  const is_joined = others.length < draft.results.length;
  const text = `${result.number}: ${name_of_result(result)}, ${count_of(result.images, "image")}`;
  const line = tick(text, is_joined, (joins) => (joins ? join(result) : (draft.results = others)));
  if (fits(result) && !(is_joined && has_old_scale(result))) return [line];
  const has_successor = (one) =>
    is_repeat(one, result) && (fits(one) || one.number > result.number);
  if (!is_joined && project.results.some(has_successor)) return [];
  line.firstChild.disabled = !is_joined;
  const model = model_of(draft.model);
  const begun = ({ number }) => (joins_next = number);
  const again = () => attempt(() => measure_again(result, model, begun));
  const maker = result.suits_studies ? "Another model" : "An earlier version of libfrag";
  const way = model ? button({}, again, "Measure again") : "Choose a model that still exists.";
  const why = fits(result) ? "The project's scale has changed." : `${maker} has measured these.`;
  return [line, make("p", {}, `${why} `, way)];
}

function show_list() {
  const line = ({ number, title }) => {
    const current = { "aria-current": number === draft.study };
    const choose = () => attempt(() => choose_study(number));
    return make("li", {}, list_button(current, choose, title || `Study ${number}`, ""));
  };
  refill($("studies"), project.studies.map(line));
  $("remove-study").hidden = $("new-study").hidden = !stored();
}

// After an evaluation, it is the command that says where each image belongs.
function assigned_images() {
  if (!is_current()) return preview(draft.from, images);
  const rows = new Map(found.images.map((row) => [`${row.result}\n${row.image}`, row]));
  return images.map((one) => {
    const row = rows.get(`${one.result.name}\n${one.image}`);
    const { specimen, condition } = row ?? { specimen: "(repeated or left out: not counted)" };
    return { ...one, specimen, condition };
  });
}

const left_out_classes = () => [...new Set(records.flatMap((one) => one.leave_out))];

// By their original names, which renaming does not change.
function conditions_found() {
  const names = new Set(found.images.map((one) => one.condition));
  if (!found.factors) return [...names].map((name) => [name, name]);
  const [first, second = [undefined]] = found.factors.map((one) => one.levels);
  const joined = (levels, key) => levels.map((one) => one[key]).join("/");
  return first
    .flatMap((one) => second.map((other) => (other ? [one, other] : [one])))
    .map((levels) => [joined(levels, "original"), joined(levels, "name")])
    .filter(([, name]) => names.has(name));
}

function show_comparison(assigned) {
  const is_read = found && is_same(stored().from, draft.from);
  const is_unread = has_columns(draft.from) && !plate_in(draft.from);
  const previewed = is_unread ? [] : assigned.map((one) => one.condition);
  const names = new Map(is_read ? conditions_found() : previewed.map((name) => [name, name]));
  if (!names.has(draft.reference)) names.set(draft.reference, draft.reference);
  $("study-reference").replaceChildren(
    option("", "None: each with each"),
    ...[...names].filter(([value]) => value).map((pair) => option(...pair)),
  );
  const titles = titles_of_factors(draft.from);
  const title_of = (title, i) => option(title, is_read ? found.factors[i].title : title);
  $("study-within").replaceChildren(option("", "Both factors"), ...titles.map(title_of));
  $("study-within").parentElement.hidden = !draft.paired || !titles.length;
  const channels = columns.filter(are_means).map((one) => one.slice("mean_".length));
  show_paper(draft, is_read ? found : null, channels, change, touch);
  const { classes = [], unit } = records[0] ?? {};
  const usual = left_out_classes();
  const out = draft.leave_out?.length ? draft.leave_out : usual;
  const take = (name) => (counts) =>
    (draft.leave_out = counts ? out.filter((one) => one !== name) : [...out, name]);
  const ticks = classes.map((name) => tick(name, !out.includes(name), take(name)));
  const hint = "To count every class, tick all in the previous step, and repeat the measurement.";
  refill($("study-counted"), [...ticks, make("p", { class: "soft" }, usual.length ? hint : "")]);
  const measured = records.flatMap((one) => one.images).filter((one) => !one.left_out);
  $("study-one-scale").hidden =
    !["pixel", "object"].includes(unit) || measured.some((one) => one.pixel_size);
  $("study-pages").hidden =
    !records[0]?.separated || !measured.some((one) => /#\d+$/.test(one.image));
  $("study-namesakes").hidden = records.length < 2;
  $("study-advanced").hidden = unit !== "pixel" && unit !== "object";
  $("study-counting").hidden = unit !== "pixel" || columns.length > 0;
  $("study-counted").parentElement.hidden = columns.length > 0;
  // New specimens may need more points, and a study that fails shows no other field for them.
  $("study-drawn").hidden = !draft.points;
  for (const field of document.querySelectorAll("[data-study]"))
    field[field.type === "checkbox" ? "checked" : "value"] = draft[field.dataset.study] ?? "";
}

function touch_plate() {
  const assigned = preview(draft.from, images);
  const conditions = new Set(assigned.map((one) => one.condition));
  const known = found ? conditions_found().map(([original]) => original) : [draft.reference];
  const { axis } = draft;
  if (known.some((one) => one && !conditions.has(one))) forget_conditions();
  if (titles_of_factors(draft.from).length === 0) draft.axis = axis;
  // Each dose with each other one would be many comparisons.
  const controls = [...conditions].filter((one) => /(^| )0$/.test(one));
  if (!found && controls.length === 1) draft.reference ??= controls[0];
  remember(`plate of ${draft.study ?? 0}`, JSON.stringify(draft));
  show_assignment(assigned, touch);
  show_comparison(assigned);
  touch();
}

function show() {
  show_list();
  const numbers = [...project.models.map((one) => one.number), draft.model];
  const models = new Set([...numbers, ...project.results.map((one) => one.model)].filter(Boolean));
  $("study-model").replaceChildren(
    ...[...models].map((number) => option(number, name_of_model(model_of(number) ?? { number }))),
  );
  $("study-model").value = draft.model;
  refill($("study-results"), project.results.flatMap(line_of_result));
  const newest = draft.results.at(-1)?.number;
  const later = project.results.filter((one) => one.number > newest).map(name_of_result);
  $("study-later").textContent = later.length
    ? `Later results are not in this study until you add them on the left: ${later.join(", ")}.`
    : "";
  const outdated = draft.results.map(result_of).filter(has_old_scale).map(name_of_result);
  $("study-scales").textContent = outdated.length
    ? `The project's scale has changed since these were measured: ${outdated.join(", ")}. If the ` +
      "earlier scale was wrong for them, press Measure again on the left."
    : "";
  const assigned = assigned_images();
  show_choices(draft, images);
  const offered = tables.concat(draft.table ?? []);
  show_plate(plate_in(draft.from), wells_in(draft.from, images), offered, change, touch_plate);
  $("study-plates").hidden = !plate_in(draft.from) || !has_several_plates(draft.from, images);
  show_assignment(assigned, touch);
  show_comparison(assigned);
  if (found) {
    show_output(stored(), found);
    $("study-advice").textContent = found.count.advice;
    $("study-points").min = found.specimens.length;
    $("study-margin").value = draft.margin ?? 2;
    $("study-points").value = draft.points ?? found.count.next ?? found.count.needed;
  }
  show_state();
}

async function record_of({ number }) {
  const record = await get_json(work_file(`results/${number}/result/result.json`));
  const reviews = record.unit === "image" ? await get_json(`v1/results/${number}/reviews`) : {};
  for (const row of record.images) {
    const given = reviews[row.image]?.class;
    row.overruling = given === record.classes[row.label] ? undefined : given;
  }
  return record;
}

async function load() {
  const turn = ++loads;
  const results = (draft.results = draft.results.filter(result_of));
  const read = await Promise.all(results.map(record_of));
  const output = stored()?.when && (await get_json(file_of_study(stored(), "study.json")));
  const of_objects = read[0]?.separated && (await objects_of(result_of(results[0])));
  if (turn !== loads) return;
  columns = of_objects?.columns ?? [];
  [records, found] = [read, output && stored()?.when ? { ...output, loaded: Date.now() } : null];
  const names = results.map((one) => name_of_result(result_of(one)));
  images = results.flatMap((result, i) => {
    const own = records[i].images;
    result.name = names.indexOf(names[i]) < i ? `${names[i]} (${result.number})` : names[i];
    result.exclude = (result.exclude ?? []).filter((name) => own.some((one) => one.image === name));
    return own.map((row) => ({ ...row, result }));
  });
  // The command asks for the study's own classes if its results differ in them.
  const out = left_out_classes();
  if (!draft.leave_out?.length && records.some((one) => one.leave_out.length < out.length))
    draft.leave_out = out;
  if (!Object.keys(draft.from).length) draft.from = usual_design(images, columns.length > 0);
  if (draft.from.condition?.wells) draft.from.plate ??= {};
  if (plate_in(draft.from)) tables = await tables_for_plate();
  if (turn !== loads) return;
  show();
}

// An unknown number begins a new one, with the results of the model that was used last.
function choose_study(number) {
  const study = project.studies.find((one) => one.number === number);
  const model = project.results.at(-1)?.model;
  draft = { model, results: [], from: {}, ...structuredClone(study), study: study?.number };
  if (!draft.report?.some((one) => one.includes(":"))) delete draft.report; // no tick has made it
  found = null;
  remember("study", study?.number ?? 0);
  // A few drawn regions are a trial if the same images were measured more fully.
  const usable = project.results.filter(fits);
  const is_trial = (one) =>
    one.regions && usable.some((other) => is_repeat(one, other) && other.images > one.images);
  if (!study) usable.filter((one) => !is_trial(one)).forEach(join);
  // A plate map is much typing, which a reload must not lose.
  const { from, ...typed } = JSON.parse(remembered(`plate of ${study?.number ?? 0}`) || "{}");
  if (from) Object.assign(draft, { from }, ...OF_CONDITIONS.map((key) => ({ [key]: typed[key] })));
  show_state();
  return load();
}

async function enter() {
  ++entries;
  try {
    await load_project();
    const is_kept = draft?.is_touched && (!draft.study || stored());
    const last = Number(remembered("study") ?? project.studies.at(-1)?.number);
    await (is_kept ? load() : choose_study(last));
    if (is_current()) $("study-output").scrollIntoView();
  } finally {
    --entries;
    tell("progress");
  }
}

function open_count() {
  const { classes } = records[0];
  const colour_of = colours_of_model(model_of(draft.model), classes);
  const use_points = async () => {
    await load_project();
    show_state();
    if (stored()?.has_new_points) attempt(evaluate); // it waits for this to end
  };
  return count_blindly({ study: draft.study, classes, colour_of }, () => in_order(use_points));
}

async function draw_points(counts) {
  if (!$("study-margin").reportValidity() || !$("study-points").reportValidity()) return;
  const margin = Number($("study-margin").value);
  if (margin !== (draft.margin ?? 2)) draft.margin = margin;
  if (counts) draft.points = Number($("study-points").value);
  if (is_current()) return counts && open_count();
  await evaluate(counts);
}

// Call when a task has succeeded, and the project is loaded again.
export async function update_study({ kind, number }) {
  if (!draft) return;
  if (kind === "classify" && number === joins_next)
    return change(() => join(result_of({ number })));
  if (kind !== "study" || number !== draft.study) return is_shown("study") && enter();
  await load();
  if (!is_current()) return;
  draft.is_touched = false;
  $("study-output").scrollIntoView();
  if (counts_next && is_shown("study")) await open_count();
}

function forget_conditions() {
  for (const key of OF_CONDITIONS) delete draft[key];
}

async function take_table(files) {
  const [{ name }] = files;
  const { upload: number } = await upload(files);
  const titles = await get_json(`v1/uploads/${number}/columns?${new URLSearchParams({ name })}`);
  const [choice, ...others] = plate_choices(images);
  const { titles: of_plate } = await plate_map_in({ name, upload: number });
  if (of_plate.length && choice && !design_by_table(titles, {}).rows) {
    if (!plate_in(draft.from)) draft.from.condition = others.length ? undefined : choice[1];
  } else if (!is_same(titles, draft.table?.titles)) {
    draft.from = design_by_table(titles, draft.from);
    forget_conditions();
  }
  draft.table = { upload: number, name, titles, of_plate };
}

export const use_table = (files) => change(() => take_table(files));

function take_model(model) {
  const before = model_of(draft.model)?.unit;
  Object.assign(draft, { model, leave_out: undefined });
  if (before === "pixel" && model_of(draft.model)?.unit !== before) delete draft.points;
  const joined = draft.results.map(result_of);
  const is_wanted = (one) => fits(one) && joined.some((other) => is_repeat(one, other));
  project.results.filter(is_wanted).forEach(join);
}

async function remove_study() {
  const question = "Delete this study, with its counted points? Its results stay.";
  if (!(await is_confirmed(question, "Delete it"))) return;
  await send(`v1/studies/${draft.study}`, { method: "DELETE" });
  remember(`plate of ${draft.study}`, "");
  await load_project();
  await choose_study(project.studies.at(-1)?.number);
}

export function start_study_view() {
  for (const field of document.querySelectorAll("[data-study]")) {
    const key = { checkbox: "checked", number: "valueAsNumber" }[field.type] ?? "value";
    field.onchange = () => change(() => (draft[field.dataset.study] = field[key] || undefined));
  }
  for (const key of ["specimen", "condition", "second", "rows"])
    $(`study-${key}`).onchange = ({ target }) =>
      change(() => {
        draft.from[key] = target.value ? JSON.parse(target.value) : undefined;
        if (key === "condition" || key === "second") forget_conditions();
      });
  when_chosen($("study-table"), $("study-table-input"), use_table);
  $("study-model").onchange = () => {
    draft.keeps_model = true;
    change(() => take_model(Number($("study-model").value)));
  };
  $("study-count").onclick = () => attempt(() => draw_points(true));
  $("study-estimate").onclick = () => attempt(() => draw_points(false));
  $("new-study").onclick = () => attempt(() => choose_study(0));
  $("remove-study").onclick = () => attempt(remove_study);
  $("study-design").onclick = () => $("study-title").focus();
  $("study-more").onclick = () => show_view("classify");
  $("compare").onclick = () => show_view("study");
  on("view", () => is_shown("study") && attempt(enter));
  on("task", () => {
    if (!running()) [counts_next, joins_next] = [false, 0];
  });
}
