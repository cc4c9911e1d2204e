// SPDX-License-Identifier: Apache-2.0
//
// The messages in the record of a command, each with the data of its notice.

// A text of a record, with its data. Wherever a string is needed, it is that text.
export function message_of(text, notice) {
  return { ...notice, toString: () => text };
}

// The record of a command, in which each text that has a notice is such a message.
export function with_notices(record) {
  if (!record) return record;
  const made = { ...record };
  for (const key of ["notes", "warnings", "skipped", "left_out", "verdict"])
    made[key] &&= structuredClone(made[key]);
  for (const notice of made.notices?.filter((one) => one.in) ?? []) {
    const list = made[notice.in];
    const entry = list?.[notice.index];
    if (notice.index === undefined) made[notice.in] &&= message_of(list, notice);
    else if (typeof entry === "string") list[notice.index] = message_of(entry, notice);
    else if (entry) entry.reason = message_of(entry.reason, notice);
  }
  return made;
}
