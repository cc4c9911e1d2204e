// SPDX-License-Identifier: Apache-2.0
//
// Files that are dropped or chosen, and their way into the work folder.
import { project, send } from "./project.js";
import { while_copying } from "./task.js";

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

// Returns the number of the `upload`, and that of `hidden` files, which are passed over.
export async function upload(all) {
  const is_hidden = ({ name }) => /(^|\/)\./.test(name);
  const files = all.filter((one) => !is_hidden(one));
  const large = files.find(({ file }) => file.size > project.most_upload);
  if (large)
    throw new Error(
      `${large.name} has more than ${limit_text()}. ` +
        "Put it into a folder among your images, and choose that.",
    );
  if (!files.length) throw new Error("There is no file in that, except hidden ones.");
  return while_copying(async (signal, tell) => {
    const { upload: number } = await send("/v1/uploads");
    for (const [i, { name, file }] of files.entries()) {
      tell(`Copying: ${i} of ${files.length} files`, i / files.length);
      await send(`/v1/uploads/${number}?${new URLSearchParams({ name })}`, {
        method: "PUT",
        body: file,
        signal,
      });
    }
    return { upload: number, hidden: all.length - files.length };
  });
}
