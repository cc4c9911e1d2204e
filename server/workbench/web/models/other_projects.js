// SPDX-License-Identifier: Apache-2.0
//
// Offers the models of a person's other projects. The browser carries the file over, because no
// project can read another.
import { $, get, get_json } from "../asking.js";
import { open_model } from "./model_actions.js";
import { attempt, name_of_model, on } from "../common/project.js";
import { while_copying } from "../tasks/task.js";
import { accuracy_text } from "./verdict.js";
import { is_shown, place } from "../common/views.js";
import { file_name, option } from "../common/words.js";

let offered = [];

async function models_of({ project, name }) {
  const start = `/projects/${project}/`;
  if (start === location.pathname) return [];
  const { models, files } = await get_json(`${start}v1/project`);
  return models.map((made) => ({
    title: `${name}, ${name_of_model(made)}`,
    grade: accuracy_text(made),
    address: `${start}${files}model.safetensors?model=${made.number}`,
  }));
}

async function show_offers() {
  const { projects } = await get_json("/v1/laboratory");
  offered = (await Promise.all(projects.map(models_of))).flat();
  $("other-models").parentElement.hidden = !offered.length;
  $("other-models").replaceChildren(
    option("", "Choose one …"),
    ...offered.map(({ title, grade }, i) => option(i, `${title}: ${grade}`)),
  );
}

async function take({ title, address }) {
  const file = await while_copying(async (signal, tell) => {
    tell("Copying the model …");
    return (await get(address, signal)).blob();
  });
  await open_model([{ name: `${file_name(title)}.safetensors`, file }]);
}

export function start_other_projects() {
  on("view", () => is_shown("model") && place.task === "use" && attempt(show_offers));
  $("other-models").onchange = () => {
    const chosen = offered[$("other-models").value];
    $("other-models").value = "";
    if (chosen) attempt(() => take(chosen));
  };
}
