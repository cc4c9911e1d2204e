// SPDX-License-Identifier: Apache-2.0
//
// The view Project of a laboratory: its members, space and grid, and the withdrawal of patients.
import { $, get_json, make, number, pause } from "../asking.js";
import { card, show_growing } from "../common/cards.js";
import { load_own } from "../common/own_labels.js";
import {
  attempt,
  in_order,
  load_images,
  on,
  project,
  remember,
  remembered,
  send,
  tell,
} from "../common/project.js";
import { show_queue } from "../common/queue.js";
import { view_items } from "../viewer/viewer.js";
import { is_shown, show_view } from "../common/views.js";
import { button, count_of, is_confirmed, option, refill, some_of } from "../common/words.js";

let sharing = null; // as GET v1/sharing answers
let reload = null;

const TYPING_MS = 200;

const size_text = (bytes) =>
  bytes < 2 ** 30
    ? `${Math.ceil(bytes / 2 ** 20)} MiB`
    : `${number((bytes / 2 ** 30).toFixed(1))} GiB`;

const readers_of_grid = () =>
  `The operator of the grid at ${sharing.grid}, and the owner of every computer that ` +
  `works for it, ` +
  "can then read the images and the models, but not the names of the files.";

const change = (json) =>
  attempt(async () => {
    sharing = await send("v1/sharing", { json });
    if (!sharing.members.includes(sharing.person)) return location.assign("/");
    show();
    if ("grid" in json) await reload();
  });

function member_line(name) {
  const is_self = name === sharing.person;
  const remove = async () => {
    const question = is_self
      ? "Leave this project? Only a member can add you again."
      : `Remove ${name} from this project?`;
    if (await is_confirmed(question, is_self ? "Leave it" : "Remove")) change({ remove: name });
  };
  const state = sharing.people.includes(name) ? "" : " (link revoked)";
  return make(
    "li",
    {},
    make("span", {}, name + state),
    button({}, remove, is_self ? "Leave" : "Remove"),
  );
}

async function add_member() {
  const name = $("new-member").value;
  const question = `Add ${name} to this project? They can then see, label and delete all of it.`;
  if (await is_confirmed(question, `Add ${name}`)) change({ add: name });
}

function show() {
  const { name, members, people, used, quota, grid, grid_agreed_by: agreed } = sharing;
  project.name = name;
  tell("name");
  $("project-name").value = name;
  refill($("members"), members.map(member_line));
  const others = people.filter((one) => !members.includes(one));
  // This answer may arrive after a person was chosen, and that choice must stay.
  const chosen = others.find((one) => one === $("new-member").value) ?? "";
  $("new-member").replaceChildren(
    option("", others.length ? "Add a member …" : "No other person has been invited yet"),
    ...others.map((one) => option(one)),
  );
  $("new-member").value = chosen;
  $("add-member").disabled = !chosen;
  $("quota-text").textContent = `${size_text(used)} of ${size_text(quota)} are used.`;
  $("quota").value = Math.min(1, used / Math.max(1, quota));
  const state = agreed
    ? `${agreed} has agreed that training may use the grid.`
    : "The grid is off. A member can turn it on to make training faster.";
  $("sharing-grid").textContent = grid
    ? `${state} ${readers_of_grid()}`
    : "The operator offers no grid, so the images never leave this server.";
  $("switch-grid").hidden = !grid;
  $("switch-grid").textContent = agreed ? "Turn it off, and delete its copy" : "Use the grid";
}

async function switch_grid() {
  if (sharing.grid_agreed_by) return change({ grid: false });
  const question =
    `Training will send a copy of this project's images to the grid. ` + `${readers_of_grid()}`;
  if (await is_confirmed(question, "I agree")) change({ grid: true });
}

async function delete_project() {
  const question =
    `Delete "${sharing.name}" for all its members, with its uploaded images, labels, features, ` +
    "models and results? That cannot be undone.";
  if (!(await is_confirmed(question, "Delete it"))) return;
  await send(location.pathname, { method: "DELETE" });
  location.assign("/");
}

// --- Files that leave ----------------------------------------------------------------------------

// As the server takes it; null if nobody is chosen.
function chosen_patient() {
  const [specimen, name] = [$("leaving-group").value, $("leaving-text").value.trim()];
  if (specimen) return { specimen };
  return name ? { name } : null;
}

// A heading with a list; nothing if that is empty.
const listed = (heading, names) =>
  names.length
    ? [
        make("p", {}, `${heading} (${number(names.length)}):`),
        make("ul", { class: "names", tabindex: 0 }, ...names.map((name) => make("li", {}, name))),
      ]
    : [];

const NOTHING = { files: [], uploads: [], removed: [], similar: [] };

function show_leaving({ files, uploads, removed, similar }) {
  const uploaded = uploads.map((path) => /^(\d+)\/(.*)$/s.exec(path));
  const items = [
    ...files.map((name) => ({ name, file: name, folder: "." })),
    ...uploaded.map(([, upload, name]) => ({ name, file: name, upload })),
  ];
  $("remove-files").disabled = !items.length;
  $("withdraw").disabled = !items.length && !removed.length;
  const notes = [
    similar.length && `Files with similar names stay: ${some_of(similar)}.`,
    removed.length && `${count_of(removed.length, "file was", "files were")} only removed before.`,
    items.length ? `${count_of(items.length, "file")} would leave:` : "No file is chosen.",
  ];
  $("leaving-note").replaceChildren(make("p", {}, notes.filter((one) => one).join(" ")));
  show_growing($("leaving-sheet"), items, (item, i) =>
    card(
      item,
      () => view_items(items, i, {}),
      item.upload ? "dropped under Results" : item.name.split("/").slice(0, -1).join("/"),
    ),
  );
}

let searches = 0;
async function search() {
  const own = ++searches;
  show_leaving(NOTHING);
  await pause(TYPING_MS);
  if (own !== searches || !chosen_patient()) return;
  const found = await send("v1/patient", { json: chosen_patient() });
  if (own === searches) show_leaving(found);
}

function offer_specimens() {
  const chosen = $("leaving-group").value;
  const groups = new Set(project.listing.images.map((row) => row.group).filter((one) => one));
  $("leaving-group").replaceChildren(
    option("", groups.size ? "Choose one" : "None are known"),
    ...[...groups].sort().map((one) => option(one)),
  );
  if (groups.has(chosen)) $("leaving-group").value = chosen;
}

function not_reached({ originals, imported, unread, left_on, backups }) {
  const kept = [
    originals && `${count_of(originals, "original")} in the server's folders`,
    imported && count_of(imported, "imported model"),
    unread && `copies of, or among, ${count_of(unread, "file")} whose folder is away`,
    backups.length && `${count_of(backups.length, "earlier backup")} of the operator`,
    ...left_on.map((address) => `the copy on the grid at ${address}, which cannot be reached`),
    "other projects, exported files, and names in files other than tables of images or specimens",
  ];
  const list = kept.filter((one) => one).join("; ");
  return `Not reached: ${list}. The operator can withdraw a patient from all projects.`;
}

// The server searches again, so it also finds what another member adds while the dialog is open.
async function withdraw() {
  const json = chosen_patient();
  const { files, uploads, removed, problem } = await send("v1/patient", { json });
  const question = [
    make("p", {}, make("b", {}, `Withdraw ${json.specimen ?? json.name} for good?`)),
    ...listed("Files", [...files, ...uploads]),
    ...listed("Files that were only removed before", removed),
    ...(problem ? [make("p", { class: "bad" }, `Files may be missed: ${problem}.`)] : []),
    make(
      "p",
      {},
      "Copies, labels, features and rows of tables are deleted too, and so are all models and " +
        "results that were made since the upload, with their studies. The project refuses the " +
        "same files from then on.",
    ),
  ];
  if (!(await is_confirmed(question, "Withdraw"))) return;
  // The page loads again after any withdrawal, but waits for this.
  await in_order(async () => {
    remember("withdrawal", JSON.stringify(await send("v1/withdrawal", { json })));
    location.reload();
  });
}

function show_withdrawn(done) {
  const { files, models, results, names } = done;
  const counts = `${count_of(files, "file")}, ${count_of(models, "model")}`;
  $("leaving-note").replaceChildren(
    make("p", {}, make("b", {}, `Deleted: ${counts} and ${count_of(results, "result")}.`)),
    ...listed("Files", names.files),
    ...listed("Files that were only removed before", names.removed),
    ...listed("Tables that have lost their rows", names.tables),
    make("p", {}, not_reached(done)),
  );
  $("leaving-note").scrollIntoView();
}

async function remove_files() {
  const { files, uploads } = await send("v1/patient", { json: chosen_patient() });
  const question = [
    make("p", {}, "Models keep what they have learned from removed files. You can add them again."),
    ...listed("Files to remove", [...files, ...uploads]),
  ];
  if (!(await is_confirmed(question, "Remove them"))) return;
  const done = await send("v1/removal", { json: { files, uploads } });
  $("leaving-group").value = $("leaving-text").value = "";
  await search();
  await follow_removal();
  $("leaving-note").replaceChildren(make("p", {}, `Removed: ${count_of(done.files, "file")}.`));
}

async function follow_removal() {
  await reload();
  await load_own();
  await load_sharing();
  if (chosen_patient()) await search();
}

async function load_sharing() {
  sharing = await get_json("v1/sharing");
  show();
}

// `load_all` reads the whole project again.
export async function start_project_view(load_all) {
  reload = load_all;
  $("project-tab").hidden = false;
  $("project-tab").onclick = () => show_view("project");
  $("project-name").onchange = () => change({ name: $("project-name").value });
  $("new-member").onchange = () => ($("add-member").disabled = !$("new-member").value);
  $("add-member").onclick = add_member;
  $("switch-grid").onclick = switch_grid;
  $("delete-project").onclick = () => attempt(delete_project);
  $("withdraw").onclick = () => attempt(withdraw);
  $("remove-files").onclick = () => attempt(remove_files);
  $("leaving-group").onchange = () => {
    $("leaving-text").value = "";
    attempt(search);
  };
  $("leaving-text").oninput = () => {
    $("leaving-group").value = "";
    attempt(search);
  };
  on("queue", () => show_queue($("queue"), project.queue));
  on("images", offer_specimens);
  on("removal", () => attempt(follow_removal));
  on(
    "view",
    () => is_shown("project") && attempt(() => Promise.all([load_sharing(), load_images()])),
  );
  on("loaded", () => {
    if (remembered("withdrawal")) show_withdrawn(JSON.parse(remembered("withdrawal")));
    remember("withdrawal", "");
  });
  show_leaving(NOTHING);
  await load_sharing();
}
