// SPDX-License-Identifier: Apache-2.0
//
// The view Project of a laboratory: its members, space and grid, and the withdrawal of patients.
import { $, get_json, make, number } from "./asking.js";
import { card, show_growing } from "./cards.js";
import { groups_by } from "./label_choices.js";
import { load_own } from "./own_labels.js";
import { attempt, key_of, on, project, send, tell } from "./project.js";
import { show_queue } from "./queue.js";
import { view_items } from "./viewer.js";
import { is_shown, show_view } from "./views.js";
import { button, count_of, is_confirmed, option, refill } from "./words.js";

let sharing = null; // as GET v1/sharing answers
let files = []; // as items: all of the project, also those that were dropped to be classified
let reload = null;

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

function show() {
  const { name, members, people, used, quota, grid, grid_agreed_by: agreed } = sharing;
  project.name = name;
  tell("name");
  $("project-name").value = name;
  refill($("members"), members.map(member_line));
  const others = people.filter((one) => !members.includes(one));
  $("add-member").replaceChildren(
    option("", others.length ? "Add a member …" : "No other person has been invited yet"),
    ...others.map((one) => option(one)),
  );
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

// The rule for specimens also finds files that are not learned from.
function is_of_group(group) {
  const { listing, settings } = project;
  const listed = new Set(
    listing.images
      .filter((row) => row.group === group)
      .map(({ folder, file }) => key_of({ folder, name: file })),
  );
  const start = key_of({ folder: settings.folder, name: "" });
  const by_rule = (name) =>
    Boolean(settings.recipe.group) && groups_by(settings.recipe.group, [name]).has(group);
  return ({ name, upload }) =>
    (!upload && listed.has(name)) ||
    by_rule(!upload && name.startsWith(start) ? name.slice(start.length) : name);
}

function leaving() {
  const [group, text] = [$("leaving-group").value, $("leaving-text").value.toLowerCase()];
  if (group) return files.filter(is_of_group(group));
  return text ? files.filter(({ name }) => name.toLowerCase().includes(text)) : [];
}

function show_leaving() {
  const items = leaving();
  $("withdraw").disabled = $("remove-files").disabled = !items.length;
  $("leaving-note").textContent = items.length
    ? `${count_of(items.length, "file")} would leave:`
    : "No file is chosen.";
  show_growing($("leaving-sheet"), items, (item, i) =>
    card(
      item,
      () => view_items(items, i, {}),
      item.upload ? "dropped under Results" : item.name.split("/").slice(0, -1).join("/"),
    ),
  );
}

async function load_files() {
  const names = await get_json("v1/files");
  const uploaded = names.uploads.map((path) => /^(\d+)\/(.*)$/s.exec(path));
  files = [
    ...names.files.map((name) => ({ name, file: name, folder: "." })),
    ...uploaded.map(([, upload, name]) => ({ name, file: name, upload })),
  ];
  const groups = new Set(project.listing.images.map((row) => row.group).filter((one) => one));
  $("leaving-group").replaceChildren(
    option("", groups.size ? "Choose one" : "None are known"),
    ...[...groups].sort().map((one) => option(one)),
  );
  show_leaving();
}

function not_reached({ originals, imported, unread, left_on, backups }) {
  const kept = [
    originals && `${count_of(originals, "original")} in the server's folders`,
    imported && count_of(imported, "imported model"),
    unread && `copies of, or among, ${count_of(unread, "file")} whose folder is away`,
    backups.length && `${count_of(backups.length, "earlier backup")} of the operator`,
    ...left_on.map((address) => `the copy on the grid at ${address}, which cannot be reached`),
    "other projects, exported files and your own tables",
  ];
  const list = kept.filter((one) => one).join("; ");
  return `Not reached: ${list}. The operator can withdraw a patient from all projects.`;
}

async function take_out(is_withdrawal) {
  const names = leaving();
  const question = is_withdrawal
    ? `Withdraw ${count_of(names.length, "file")} for good? Copies, labels and features ` +
      `are deleted too, ` +
      "and so are all models and results that were made since the upload, with their studies. " +
      "The project refuses the same files from then on."
    : `Remove ${count_of(names.length, "file")}? Models keep what they have learned ` +
      `from them, and you can add them again.`;
  if (!(await is_confirmed(question, is_withdrawal ? "Withdraw them" : "Remove them"))) return;
  const done = await send(is_withdrawal ? "v1/withdrawal" : "v1/removal", {
    json: {
      files: names.filter(({ upload }) => !upload).map(({ name }) => name),
      uploads: names.filter(({ upload }) => upload).map(({ upload, name }) => `${upload}/${name}`),
    },
  });
  $("leaving-text").value = "";
  await reload();
  await load_own();
  await load_sharing();
  await load_files();
  const more = is_withdrawal
    ? `, ${count_of(done.models, "model")} and ${count_of(done.results, "result")}`
    : "";
  const left = is_withdrawal ? not_reached(done) : "";
  $("leaving-note").textContent = `Deleted: ${count_of(done.files, "file")}${more}. ${left}`;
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
  $("add-member").onchange = () => $("add-member").value && change({ add: $("add-member").value });
  $("switch-grid").onclick = switch_grid;
  $("delete-project").onclick = () => attempt(delete_project);
  $("withdraw").onclick = () => attempt(() => take_out(true));
  $("remove-files").onclick = () => attempt(() => take_out(false));
  $("leaving-group").onchange = () => {
    $("leaving-text").value = "";
    show_leaving();
  };
  $("leaving-text").oninput = () => {
    $("leaving-group").value = "";
    show_leaving();
  };
  on("queue", () => show_queue($("queue"), project.queue));
  on(
    "view",
    () => is_shown("project") && attempt(() => Promise.all([load_sharing(), load_files()])),
  );
  await load_sharing();
}
