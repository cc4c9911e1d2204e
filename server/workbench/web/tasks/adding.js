// SPDX-License-Identifier: Apache-2.0
//
// How people add images to their project.
import { $, get_json } from "../asking.js";
import { upload_to, when_chosen } from "./dropping.js";
import { load_own } from "../common/own_labels.js";
import {
  attempt,
  change_settings,
  key_of,
  learn_from_all,
  load_images,
  load_project,
  on,
  project,
  send,
} from "../common/project.js";
import { while_copying } from "./task.js";
import { is_shown } from "../common/views.js";
import { count_of, is_confirmed, option, some_of } from "../common/words.js";

// The first folder becomes that of the images, so that its own folders are the classes.
async function take_in(was_empty, tops) {
  await load_project();
  const { folder, recipe } = project.settings;
  const { tables } = project.listing;
  if (was_empty && tops.length === 1 && project.folders.includes(tops[0])) {
    await change_settings((settings) => void (settings.folder = tops[0]));
    return load_own();
  }
  await load_images();
  const { listing } = project;
  const is_outside = folder !== "." && tops.some((top) => top !== folder.split("/")[0]);
  const has_new_table = listing.tables.length > tables.length && listing.left_out.length > 0;
  const question =
    `So far, the model learns from ${is_outside ? `the folder ${folder}` : "your earlier tables"}` +
    ". Shall it learn from all folders? Your labels stay, and those of the new files are read in " +
    "the same way. If not, the new files can still be classified.";
  const may_add = is_outside || (folder === "." && recipe.labels?.file && has_new_table);
  if (may_add && (await is_confirmed(question, "Learn from all", "No"))) await learn_from_all();
  await load_own();
}

// Whether the project has no files outside that folder, as after an upload of it that broke off.
const has_only = (top) =>
  project.settings.folder === "." &&
  project.listing.files.every((name) => name.startsWith(`${top}/`)) &&
  !project.models.length;

function say(...parts) {
  $("adding-note").textContent = parts.filter((part) => part).join(" ");
}

// Outside a laboratory, the folder is the user's own, so nothing is written there without asking.
async function add_to_own_folder(files) {
  const { folder } = project.settings;
  const place = folder === "." ? project.root : `${project.root}/${folder}`;
  const question = `Copy ${count_of(files.length, "file")} into ${place}?`;
  if (!(await is_confirmed(question, "Copy"))) return;
  const placed = files.map(({ name, file }) => ({ name: key_of({ folder, name }), file }));
  const { refused } = await upload_to("v1/images", placed);
  await load_project();
  await load_images();
  await load_own();
  if (refused.length) throw new Error(some_of(refused));
}

// `files` may be a promise.
export const add_images = (files) =>
  attempt(async () => {
    const all = await files;
    if (!project.shared) return add_to_own_folder(all);
    const tops = [
      ...new Set(all.map(({ name }) => (name.includes("/") ? name.split("/")[0] : ""))),
    ];
    const was_empty = has_only(tops[0]);
    const known = new Set(
      project.listing.files.map((name) => key_of({ folder: project.settings.folder, name })),
    );
    say();
    try {
      const { stored, hidden, refused } = await upload_to("v1/images", all, known);
      say(
        `${count_of(stored, "file is", "files are")} stored.`,
        hidden > 0 && `${count_of(hidden, "hidden file")} passed over.`,
      );
      if (refused.length)
        throw new Error(
          `${count_of(refused.length, "file was", "files were")} not added: ${some_of(refused)}`,
        );
    } finally {
      await take_in(was_empty, tops);
    }
  });

async function add_offered(folder) {
  const was_empty = has_only(folder.split("/").at(-1));
  const done = await while_copying((signal, tell) => {
    tell("Adding the folder …");
    return send("v1/offers", { json: { folder }, signal });
  });
  say(
    `${count_of(done.added, "file is", "files are")} added. They stay where they are.`,
    done.withdrawn > 0 && `${count_of(done.withdrawn, "file")} had been withdrawn.`,
    done.passed > 0 &&
      `${count_of(done.passed, "file")} passed over: unreadable, linked from elsewhere, ` +
        `or with the name of another.`,
  );
  await take_in(was_empty, [done.folder]);
}

export async function start_adding() {
  $("adding").hidden = false;
  on("view", () =>
    is_shown("images")
      ? $("images-adding").append($("adding"))
      : $("start-sheet").after($("adding")),
  );
  when_chosen($("add-folder"), $("add-folder-input"), add_images);
  when_chosen($("add-files"), $("add-files-input"), add_images);
  const offers = await get_json("v1/offers");
  $("add-offered").hidden = !offers.length;
  $("add-offered").append(
    option("", "A folder on the server …"),
    ...offers.map((one) => option(one)),
  );
  $("add-offered").onchange = () => {
    const folder = $("add-offered").value;
    $("add-offered").value = "";
    if (folder) attempt(() => add_offered(folder));
  };
}
