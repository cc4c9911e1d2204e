// SPDX-License-Identifier: Apache-2.0
//
// Files that are dropped or chosen, and their way to the server. They travel in chunks, so an
// upload continues after a broken connection, or after the same files are dropped again.
import { pause } from "../asking.js";
import { project, send } from "../common/project.js";
import { while_copying } from "./task.js";

const PAUSE_MS = 1000;
const OF_ONE_FILE = [400, 409, 410]; // statuses after which the other files can still be sent

async function files_below(entry) {
  const ask = (method, of) => new Promise((resolve, reject) => of[method](resolve, reject));
  if (entry.isFile) return [{ name: entry.fullPath.slice(1), file: await ask("file", entry) }];
  const reader = entry.createReader(),
    found = [];
  // A reader gives a hundred entries at a time.
  for (let some; (some = await ask("readEntries", reader)).length;) {
    found.push(await Promise.all(some.map(files_below)));
  }
  return found.flat(2);
}

const chosen_files = (files) =>
  [...files].map((file) => ({ name: file.webkitRelativePath || file.name, file }));

// The button opens that field for files, and `take` gets them.
export function when_chosen(opener, input, take) {
  opener.onclick = () => input.click();
  input.onchange = () => {
    if (input.files.length) take(chosen_files(input.files));
    input.value = "";
  };
}

// Call during the event: afterwards, the browser takes the items away.
export async function dropped_files({ items, files }) {
  const entries = [...items]
    .filter(({ kind }) => kind === "file")
    .map((item) => item.webkitGetAsEntry());
  if (entries.every((entry) => !entry?.isDirectory)) return chosen_files(files);
  return (await Promise.all(entries.map(files_below))).flat();
}

export const limit_text = () => `${project.most_upload / 2 ** 30} GiB`;

async function hex_digest(bytes) {
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
  return [...digest].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

// As digest_of_chunks() in uploads.cc.
async function digest_of(file, signal) {
  let digests = "";
  for (let at = 0; at < file.size; at += project.upload_chunk) {
    signal.throwIfAborted();
    digests += await hex_digest(await file.slice(at, at + project.upload_chunk).arrayBuffer());
  }
  return hex_digest(new TextEncoder().encode(digests));
}

// Repeats a request for as long as the server does not answer.
async function persistently(request, signal, tell_waiting) {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof TypeError) && error.status !== 503) throw error;
      tell_waiting();
      await pause(PAUSE_MS);
      signal.throwIfAborted();
    }
  }
}

// `tell` takes the bytes that are stored, or nothing while the server is silent.
async function send_file(path, { name, file }, may_exist, signal, tell) {
  const { size } = file;
  // Browsers give no digests to a page that is neither local nor sent over TLS.
  if (!crypto.subtle)
    return send(`${path}?${new URLSearchParams({ name })}`, { method: "PUT", body: file, signal });
  const digest = await digest_of(file, signal);
  const put = (offset, end) => {
    const query = new URLSearchParams({ name, size, digest, offset });
    const request = () =>
      send(`${path}?${query}`, { method: "PUT", body: file.slice(offset, end), signal });
    return persistently(request, signal, tell);
  };
  // An empty chunk only asks how much has arrived before.
  let { stored } = await put(0, may_exist || size > project.upload_chunk ? 0 : size);
  while (stored < size) {
    tell(stored);
    ({ stored } = await put(stored, Math.min(size, stored + project.upload_chunk)));
  }
}

// Returns how many files are `stored` and how many `hidden` ones were passed over, and why others
// were `refused`. `known` has the names that the server may have already.
export async function upload_to(path, all, known = new Set()) {
  const files = all.filter(({ name }) => !/(^|\/)\./.test(name));
  const large = files.find(({ file }) => file.size > project.most_upload);
  if (large)
    throw new Error(
      `${large.name} has more than ${limit_text()}. ` +
        (project.shared
          ? "Ask the operator to offer its folder."
          : "Put it into a folder among your images, and choose that."),
    );
  if (!files.length) throw new Error("There is no file in that, except hidden ones.");
  const bytes = Math.max(
    1,
    files.reduce((sum, { file }) => sum + file.size, 0),
  );
  const refused = [];
  await while_copying(async (signal, show) => {
    let sent = 0;
    for (const [i, one] of files.entries()) {
      const tell = (stored) =>
        show(
          stored === undefined
            ? "The server does not answer. Copying continues when it does."
            : `Copying: ${i} of ${files.length} files`,
          (sent + (stored ?? 0)) / bytes,
        );
      tell(0);
      try {
        await send_file(path, one, known.has(one.name), signal, tell);
      } catch (error) {
        if (!OF_ONE_FILE.includes(error.status)) throw error;
        refused.push(error.message);
      }
      sent += one.file.size;
    }
  });
  return { stored: files.length - refused.length, hidden: all.length - files.length, refused };
}

// Into a new folder. Returns the number of that `upload`, and that of `hidden` files.
export async function upload(all) {
  const { upload: number } = await send("v1/uploads");
  const { hidden, refused } = await upload_to(`v1/uploads/${number}`, all);
  if (refused.length) throw new Error(refused[0]);
  return { upload: number, hidden };
}
