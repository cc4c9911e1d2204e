// SPDX-License-Identifier: Apache-2.0
//
// The first page of a laboratory: a person's projects, and the queue.
import { change_session } from "./common/access.js";
import { $, get_json, make, pause, say_problem } from "./asking.js";
import { attempt, send } from "./common/project.js";
import { show_queue } from "./common/queue.js";

const PAUSE_MS = 2000;

const card_of = ({ project, name, members }) =>
  make(
    "a",
    { href: `/projects/${project}/` },
    make("b", {}, name),
    make("span", { class: "soft" }, members.join(", ")),
  );

let shown = "";
function show({ person, projects, queue }) {
  $("person").textContent = person;
  $("load").textContent = "";
  $("main").hidden = $("leave").hidden = false;
  $("no-projects").hidden = projects.length > 0;
  show_queue($("queue"), queue);
  if (JSON.stringify(projects) === shown) return;
  shown = JSON.stringify(projects);
  projects.sort((one, other) => one.name.localeCompare(other.name));
  $("projects").replaceChildren(...projects.map(card_of));
}

let is_creating = false;
$("new-project").onsubmit = (event) => {
  event.preventDefault();
  if (is_creating) return;
  is_creating = true;
  attempt(async () => {
    const json = { name: $("new-name").value };
    const { project } = await send("/v1/projects", { json }).catch((error) => {
      is_creating = false;
      throw error;
    });
    location.assign(`/projects/${project}/`);
  });
};
addEventListener("pageshow", () => (is_creating = false)); // after Back

$("leave").onclick = () =>
  attempt(async () => {
    await change_session("DELETE");
    localStorage.removeItem("token");
    sessionStorage.clear();
    location.reload();
  });

$("refused-link").hidden = !sessionStorage.getItem("has refused link");
sessionStorage.removeItem("has refused link");

for (;;) {
  try {
    show(await get_json("/v1/laboratory"));
    say_problem("overview", "");
  } catch {
    say_problem("overview", "The workbench does not answer. This page keeps trying.");
  }
  await pause(PAUSE_MS);
}
