// SPDX-License-Identifier: Apache-2.0
//
// Shows what `fragtrain study` has written. It rounds figures, and computes none.
import { $, make } from "../asking.js";
import { shown } from "../common/notices.js";
import { project, work_file } from "../common/project.js";
import { command_details, file_name, option } from "../common/words.js";

const GRADES = { good: "good", corrected: "good", off: "weak" };
const MAIN_FILES = {
  "report.html": "Save the report",
  "study.xlsx": "Save the tables for Excel",
  "plot.svg": "Plot",
  "figure.png": "Figure",
  "methods.txt": "Methods",
  "captions.txt": "Captions",
};

export const file_of_study = ({ number }, name) => work_file(`studies/${number}/study/${name}`);

const is_share = ({ measure }) => measure.endsWith("share") || measure.startsWith("above_");

function figure_text(measure, value) {
  if (value === null) return "–";
  const digits = measure.decimals;
  const form = { minimumFractionDigits: digits, maximumFractionDigits: digits };
  return (is_share(measure) ? 100 * value : value).toLocaleString("en", form);
}

function p_text(p) {
  if (typeof p !== "number") return "";
  if (p < 0.001) return "<0.001";
  return p < 0.05 && p.toFixed(3) === "0.050" ? "<0.050" : p.toFixed(3);
}

const reported = ({ measures }) => measures.filter((one) => one.reported !== 0);

function show_picture(study, found, file, picture, caption) {
  $(picture).parentElement.hidden = !found.files.includes(file);
  if (found.files.includes(file))
    $(picture).src = `${file_of_study(study, file)}?at=${found.loaded}`;
  $(caption).textContent = found.captions.find((one) => one.file === file)?.caption ?? "";
}

// The first `names` columns are text.
function table_of(titles, rows, names = 1) {
  const look = (i) => (i < names ? {} : { class: "number" });
  const line = (tag, cells) => make("tr", {}, ...cells.map((text, i) => make(tag, look(i), text)));
  const body = make("tbody", {}, ...rows.map((cells) => line("td", cells)));
  const table = make("table", {}, make("thead", {}, line("th", titles)), body);
  return make("div", { class: "wide", tabindex: 0 }, table);
}

// The class of all objects has no name worth showing.
const class_of = (measure) => (measure.class === "object" ? "" : measure.class);

function section_of_class({ conditions, differences }, measure) {
  const text = (value) => figure_text(measure, value);
  const is_own = (row) => row.measure === measure.measure && row.class === measure.class;
  const tests = Math.min(2, differences.filter(is_own).length);
  const titles = ["Condition", "Mean", "95 % interval", "n", ...["p", "p (Holm)"].slice(0, tests)];
  const rows = [...conditions, ...differences]
    .filter(is_own)
    .map((row) => [
      row.reference ? `${row.condition} minus ${row.reference}` : row.condition,
      text(row.reference ? row.difference : row.mean),
      row.low === null ? "none" : `${text(row.low)} to ${text(row.high)}`,
      row.specimens,
      ...[row.p, row.p_holm].slice(0, tests).map(p_text),
    ]);
  const grade = { "data-grade": GRADES[measure.verdict] ?? "unknown" };
  return make(
    "section",
    {},
    make("h3", {}, class_of(measure)),
    table_of(titles, rows),
    make("p", grade, make("b", {}, measure.verdict), ` (${measure.reason})`),
  );
}

function show_measure(study, found) {
  const key = $("study-measure").value;
  const measures = reported(found).filter((one) => one.measure === key);
  const plot = found.captions.find((one) => one.measure === key)?.file ?? "plot.svg";
  show_picture(study, found, plot, "study-plot", "study-caption");
  Object.assign($("study-shown-plot"), { href: file_of_study(study, plot), download: plot });
  $("study-classes").replaceChildren(...measures.map((one) => section_of_class(found, one)));
  const titles = ["Condition", "Specimen", "Images", "Unfamiliar", "Left out"];
  const rows = found.specimens.map((row) => [
    ...[row.condition, row.specimen, row.images, row.unfamiliar, row.left_out],
    ...measures.map((one) => figure_text(one, row.values[found.measures.indexOf(one)])),
  ]);
  $("study-specimens").replaceChildren(
    make("h3", {}, `${measures[0].title} of each specimen`),
    table_of([...titles, ...measures.map((one) => class_of(one) || "Value")], rows, 2),
  );
}

// As the entries of export_menu.js, with the main ones first.
export function files_of_study(study, { files }) {
  return [...new Set([...Object.keys(MAIN_FILES), ...files])]
    .filter((file) => files.includes(file))
    .map((file) => ({
      id: `study-${file.replace(".", "-")}`,
      title: MAIN_FILES[file],
      about: file,
      href: file_of_study(study, file),
      name: file_name(`${study.title || `study-${study.number}`}-${file}`),
    }));
}

export function show_output(study, found) {
  const kinds = new Map(reported(found).map((one) => [one.measure, one.title]));
  const before = $("study-measure").value;
  $("study-measure").replaceChildren(...[...kinds].map((pair) => option(...pair)));
  const first = [before, found.leading].find((key) => kinds.has(key));
  if (first) $("study-measure").value = first;
  $("study-measure").onchange = () => show_measure(study, found);
  show_measure(study, found);
  show_picture(study, found, "figure.png", "study-figure", "study-legend");
  $("study-notes").replaceChildren(
    ...found.warnings.map((text) => make("li", { class: "bad" }, shown(text))),
  );
  $("study-more-notes").hidden = !found.notes.length;
  $("study-more-notes").lastElementChild.replaceChildren(
    ...found.notes.map((text) => make("li", {}, shown(text))),
  );
  const links = files_of_study(study, found).map(({ id, title, about, href, name }) =>
    make("a", { id, href, download: name, class: title ? "button" : "" }, title ?? about),
  );
  $("study-usual").replaceChildren(...links.splice(0, 2));
  $("study-files").replaceChildren(...links);
  $("study-methods").replaceChildren(
    ...found.methods.split("\n\n").map((text) => make("p", {}, text)),
    command_details(project.work, study.command),
  );
}
