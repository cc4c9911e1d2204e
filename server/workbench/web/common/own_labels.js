// SPDX-License-Identifier: Apache-2.0
//
// The classes, labels and strokes that a person gives under Labels and Paint. The page shows only
// what the server has stored.
import { get_json } from "../asking.js";
import {
  given_classes,
  has_marks,
  in_order,
  load_images,
  on,
  project,
  send,
  take_colours,
  tell,
} from "./project.js";
import { is_shown } from "./views.js";

// As GET /v1/labels answers; also `labels` as a map by name.
export const own = { images: null, labels: new Map() };

let is_listing_stale = false;

function take({ settings, colours, ...rest }) {
  Object.assign(own, rest, { labels: new Map(rest.sort.labels.map((row) => [row.name, row])) });
  is_listing_stale ||=
    !rest.images || JSON.stringify(settings) !== JSON.stringify(project.settings);
  project.settings = settings; // a first label changes where the classes are
  take_colours(colours);
  tell("own");
}

export const load_own = () => in_order(async () => take(await get_json("v1/labels")));

// `then` gets the answer, once the change is stored.
export const change_own = (path, json, then = () => {}) =>
  in_order(async () => {
    const answer = await send(path, { json });
    take(answer);
    then(answer);
  });

// As fair_test.cc and random_sample() have it.
export const has_small_sample = () => own.images?.length < 80;
export const SMALL_SAMPLE =
  "A fair test needs a random sample of 20 images, which takes 80 images in all. Add " +
  "images, or test the model on other labelled ones.";

// Whether the chosen model was made before the last stroke.
export const has_new_strokes = ({ model } = project) =>
  model?.unit === "pixel" && Boolean(model.strokes) && model.strokes !== own.paint?.stamp;

export const is_background = (name) => name.toLowerCase() === "background";

export const own_item = (name) => ({ name, file: name, folder: project.settings.folder });

// Empty unless labels of that kind would replace the classes that are used now.
export function note_on_replacing(kind) {
  const { settings, listing } = project;
  if (!listing || settings.own || (kind === "pixels" ? !has_marks() : given_classes().size < 2))
    return "";
  return (
    "Your images already have labels, so you can skip this step. " +
    "If you label here, the training uses that instead."
  );
}

let folder = null; // of the images that `own` lists
on("images", () => {
  if (folder !== null && folder !== project.settings.folder) {
    own.images = []; // their names count from the other folder
    load_own();
  }
  ({ folder } = project.settings);
});
on("view", () => {
  if (is_shown("sort") || is_shown("paint")) return load_own();
  if (is_listing_stale) in_order(load_images);
  is_listing_stale = false;
});
// Another tab may have labelled meanwhile.
addEventListener("focus", () => (is_shown("sort") || is_shown("paint")) && load_own());
