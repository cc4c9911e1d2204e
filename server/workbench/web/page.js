// SPDX-License-Identifier: Apache-2.0
//
// The page of the workbench: from a folder of images to a network that classifies others.
import "./access.js";
import { $, get_json, make, number, say_problem } from "./asking.js";
import { choose_labels, recipe_text } from "./recipe.js";
import { exists, json_in, run_step, stop_step } from "./steps.js";
import { fitting_tile, show_thumbnails, show_tiles } from "./tiles.js";

const THUMBNAILS = 12;
const PLAN_MS = 500;  // rest after the last change

const view = { folder: ".", results: "" };
let resting = 0;  // timer of the next plan

// --- Images --------------------------------------------------------------------------------------

function folder_button(path, name) {
  const button = make("button", { type: "button" }, name);
  button.onclick = () => open_folder(path);
  return button;
}

const joined = (folder, name) => (folder === "." ? name : `${folder}/${name}`);

async function open_folder(path) {
  clearTimeout(resting);
  const found = await get_json(`/v1/folder?${new URLSearchParams({ path })}`);
  Object.assign(view, { folder: path, results: found.results });
  const steps = path === "." ? [] : path.split("/");
  $("root").textContent = found.root;
  $("path").textContent = [found.root, ...steps].join("/");
  const above = steps.slice(0, -1).join("/") || ".";
  $("folders").replaceChildren(...(steps.length ? [folder_button(above, "↑ back")] : []),
    ...found.folders.map((name) => folder_button(joined(path, name), name)));
  const images = found.images.map((name) => joined(path, name));
  $("images-note").textContent = images.length
    ? `${number(found.all_images)} images in this folder and those below it.`
    : "There are no images here. Choose another folder.";
  const step = Math.max(1, Math.floor(images.length / THUMBNAILS));
  show_thumbnails(images.filter((_, i) => i % step === 0).slice(0, THUMBNAILS));
  for (const id of ["image", "unknown"]) {
    $(id).replaceChildren(...images.map((image) => make("option", { value: image }, image)));
  }
  $("name").value = (steps.at(-1) ?? found.root.split("/").at(-1)) || "images";
  if (!images.length) return;
  $("tile").value = await fitting_tile(images[0]);
  await change();
}

// --- Recipe --------------------------------------------------------------------------------------

function fill_counts(id, heading, counts) {
  const cell = (value) => make("td", { class: "number" }, number(value));
  const rows = Object.entries(counts).map(([name, one]) =>
    make("tr", {}, make("th", { scope: "row" }, name), cell(one.sources), cell(one.fragments)));
  const heads = [heading, "Images", "Fragments"].map((name, i) =>
    make("th", { scope: "col", class: i ? "number" : "" }, name));
  $(id).replaceChildren(make("thead", {}, make("tr", {}, ...heads)), make("tbody", {}, ...rows));
}

const step_of = (what, more = {}) =>
  ({ do: what, name: $("name").value, images: view.folder, recipe: recipe_text(), ...more });

async function plan() {
  const found = json_in(await run_step(step_of("plan"), [0, 8]));
  fill_counts("counts", "Class", found.classes);
  fill_counts("splits", "Split", found.splits);
  $("notes").replaceChildren(...found.notes.map((note) => make("li", {}, note)));
  $("classes").dataset.loaded = "true";
}

async function change() {
  $("recipe").textContent = recipe_text();
  delete $("classes").dataset.loaded;
  await show_tiles();
  clearTimeout(resting);
  resting = setTimeout(() => attempt("recipe", plan), PLAN_MS);
}

// --- Steps ---------------------------------------------------------------------------------------

// Runs one thing at a time; the buttons wait for it.
let queue = Promise.resolve();
function attempt(section, work) {
  const buttons = ["cut", "train", "classify"].map($);
  queue = queue.then(async () => {
    for (const button of buttons) button.disabled = true;
    try {
      await work();
      say_problem(section, "");
    } catch (error) {
      say_problem(section, error.message);
    } finally {
      for (const button of buttons) button.disabled = false;
    }
  });
  return queue;
}

function add_report(name, text) {
  $("reports").append(make("a", { href: view.results + encodeURIComponent(name), target: "_blank" },
    text));
}

async function cut() {
  for (const id of ["audit", "trained", "test-remarks", "reports"]) $(id).replaceChildren();
  await run_step(step_of("cut"));
  const audit = json_in(await run_step(step_of("check"), [0, 9]));
  $("audit").className = `verdict ${audit.clean ? "good" : "bad"}`;
  $("audit").textContent = audit.clean ? "✓ No image of the test is among those for training."
    : `⚠ ${number(audit.findings.length)} leaks: similar images are in training and test.`;
  await run_step(step_of("report"));
  add_report(`${$("name").value}.html`, "Report on the dataset");
}

function show_remarks(id, { warnings, notes }) {
  const lines = [...warnings.map((text) => `⚠ ${text}`), ...notes];
  $(id).replaceChildren(...lines.map((text) => make("li", {}, text)));
}

async function train() {
  await cut();
  await run_step(step_of("train", { epochs: Number($("epochs").value) }));
  const tested = json_in(await run_step(step_of("test")));
  await run_step(step_of("measure"));
  const share = Math.round(100 * tested.accuracy);
  $("trained").textContent = `✓ The network names the class of ${share} % of the test fragments.`;
  $("trained").className = "verdict good";
  show_remarks("test-remarks", tested);
  add_report(`${$("name").value}.run.html`, "Report on the network");
  $("use").hidden = false;
}

async function classify() {
  const image = $("unknown").value;
  const answer = json_in(await run_step(step_of("classify", { image })));
  const [found] = answer.images;
  show_remarks("answer-remarks", answer);
  const share = Math.round(100 * found.probability);
  $("answer").textContent = `${found.class}, with a probability of ${share} %`;
  if (found.unfamiliar > 1) $("answer").textContent += ". It is unlike the images for training";
  const stem = image.split("/").filter((part) => part !== "." && part !== "..").join("_");
  const maps = { "map.png": "The classes of its parts", "evidence.png": "Evidence for the class" };
  $("maps").replaceChildren();
  for (const [ending, alt] of Object.entries(maps)) {
    const name = [`${$("name").value}.run`, "maps", `${stem}.${ending}`].map(encodeURIComponent);
    const path = view.results + name.join("/");
    if (await exists(path)) $("maps").append(make("img", { src: `${path}?${Date.now()}`, alt }));
  }
}

// --- Start ---------------------------------------------------------------------------------------

async function start() {
  const controls = ["tile", "overlap", "angles", "label", "split", "group"];
  for (const id of controls) $(id).onchange = change;
  $("labels").onchange = () => {
    choose_labels();
    change();
  };
  $("image").onchange = $("angle").oninput = show_tiles;
  $("cut").onclick = () => attempt("work", cut);
  $("train").onclick = () => attempt("work", train);
  $("classify").onclick = () => attempt("use", classify);
  $("stop").onclick = () => stop_step();
  await open_folder(".");
  $("main").hidden = false;
  $("load").textContent = "";
}

start().catch((error) => say_problem("page", error.message));
