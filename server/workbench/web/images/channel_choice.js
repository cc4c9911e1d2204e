// SPDX-License-Identifier: Apache-2.0
//
// The part of the view Images that joins the files of a field, and chooses what the model sees.
import { $, get_json, make } from "../asking.js";
import { dot_of, is_seen } from "../viewer/channels.js";
import { load_own, own, own_item } from "../common/own_labels.js";
import { address, change_settings, on, project, tell } from "../common/project.js";
import { is_shown, place } from "../common/views.js";
import { count_of, refill, some_of } from "../common/words.js";

let first = null; // what the server says about the first image
let asked = "";

// `marks` are as for the recipe; none keep the files apart, and undefined asks again.
const set_marks = (marks) =>
  change_settings(({ recipe }) => {
    Object.assign(recipe, { channel_files: marks, channels: undefined });
  }).then(load_own);

// Letters alone more often name the parts of a specimen, unless objects are counted.
export function offer_to_join() {
  const { join } = project.listing;
  return join && (join.is_likely || place.task === "count") ? join : null;
}

export const unjoin_files = () => set_marks(undefined);
export const lacks_page = () => first?.pages > 1 && project.settings.recipe.page === undefined;

export const join_files = () => set_marks(project.listing.join.marks);

// Whether a marker may influence which objects are found.
export const sees_all_dyes = () =>
  Boolean(first?.has_dyes) && first.channels.every(is_seen) && !project.settings.recipe.channels;

function take_ticks() {
  const ticked = [...$("channel-cards").querySelectorAll(":checked")];
  const numbers = ticked.map(({ value }) => Number(value));
  const is_plain = !first.has_dyes && numbers.length === first.channels.length;
  change_settings(({ recipe }) => void (recipe.channels = is_plain ? undefined : numbers));
}

function card_of(channel, place_of_channel) {
  const brightness = first.channels.map((_, i) => Number(i === place_of_channel));
  const src = address("thumbnail.jpg", own_item(own.images[0]), { brightness });
  const box = make("input", { type: "checkbox", value: channel.number });
  box.checked = is_seen(channel);
  box.disabled = box.checked && first.channels.filter(is_seen).length === 1;
  const name = make("span", {}, box, " ", dot_of(channel), channel.label);
  return make("label", {}, make("img", { src, alt: "" }), name);
}

function show_joining() {
  const join = offer_to_join();
  const marks = project.settings.recipe.channel_files;
  $("joining").hidden = !join;
  $("joined").hidden = !marks?.length;
  if (!join) return;
  $("joining-text").textContent =
    `Files such as ${some_of(join.files)} look like the channels of one field. Joined, they ` +
    `make ${count_of(join.fields, "field")} with ${join.marks.length} channels.`;
}

async function show() {
  if (!is_shown("images")) return;
  show_joining();
  const now = own.images?.length ? address("image", own_item(own.images[0])) : "";
  if (now !== asked) {
    asked = now;
    const info = now && (await get_json(now).catch(() => null)); // its thumbnail says so
    if (now !== asked) return;
    first = info;
    tell("progress");
  }
  const has_choice = first?.channels?.length > 1 && (first.has_dyes || place.task === "count");
  $("channel-choice").hidden = !has_choice || !own.images?.length;
  if (!$("channel-choice").hidden) refill($("channel-cards"), first.channels.map(card_of));
}

export function start_channel_choice() {
  $("join").onclick = join_files;
  $("keep-apart").onclick = () => set_marks([]);
  $("unjoin").onclick = unjoin_files;
  $("channel-cards").onchange = take_ticks;
  for (const what of ["images", "own", "view"]) on(what, show);
}
