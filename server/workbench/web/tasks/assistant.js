// SPDX-License-Identifier: Apache-2.0
//
// Asks a command that stays running, and shows its progress while it starts.
import { make, pause } from "../asking.js";
import { sentence } from "../common/notices.js";
import { project, send, text_of_error } from "../common/project.js";
import { with_notices } from "../common/records.js";
import { progress_of, show_assisting } from "./task.js";
import { button, command_details } from "../common/words.js";

const STARTING_MS = 300;

// Returns a function to call after each change. One question is under way at a time, and the last
// one is always about the newest state. `question` gives its body, or null if none is wanted now;
// `take` gets the answer and that body. `status` is an element.
export function assistant({ path, query = () => "", status, question, take }) {
  let is_asking = false,
    is_due = false;

  function show_start({ progress }) {
    const { text, share } = progress_of(progress, "Starting");
    // A dialog covers the page's own bar.
    if (!status.closest("dialog")) return show_assisting({ text, share });
    const bar = make("progress", share === undefined ? {} : { value: share });
    status.replaceChildren(make("label", {}, text, bar));
  }

  function show_failure(problem, command, output = "") {
    status.replaceChildren(
      make("p", { class: "bad" }, sentence(problem)),
      button({}, update, "Try again"),
      command ? command_details(project.work, command, make("pre", {}, output)) : "",
    );
  }

  async function ask_until_current() {
    for (let json; is_due && (json = question());) {
      is_due = false;
      const answer = await send(path + query(), { json });
      if (answer.state === "failed")
        return show_failure(with_notices(answer).problem, answer.command, answer.output);
      if (answer.state === "ready") {
        status.replaceChildren();
        await take(answer, json);
      } else {
        show_start(answer);
        is_due = true;
        await pause(STARTING_MS);
      }
    }
  }

  async function update() {
    is_due = true;
    if (is_asking) return;
    is_asking = status.ariaBusy = true;
    status.replaceChildren();
    try {
      await ask_until_current();
    } catch (error) {
      show_failure(text_of_error(error));
    } finally {
      is_asking = status.ariaBusy = false;
      show_assisting(null);
    }
  }
  return update;
}
