// SPDX-License-Identifier: Apache-2.0
//
// The viewer's tool with which a person confirms or corrects one prediction after another.
import { $, make } from "../asking.js";
import { class_of_key, key_mark } from "../common/class_list.js";
import { step } from "./viewer.js";
import { is_letter, list_button, presses_button, refill, swatch } from "../common/words.js";

let shown = null, // the item, with its `review` as in result_table.js
  is_storing = false;

export const review_text = (item, name) =>
  name ? `${name === item.class ? "Confirmed" : "Corrected"}: ${name}` : "Not reviewed";

// Space never lets a prediction replace the class that a person has given.
const confirmed = () => (shown.review.given() ?? shown).class;

// A key that comes before the next image is shown is dropped, because that image was not seen.
async function answer(name, is_new = false) {
  const item = shown;
  if (!item || is_storing) return;
  is_storing = true;
  await item.review.store(name, is_new);
  is_storing = false;
  if (item !== shown) return;
  show_review();
  $("slide").focus();
  if (name && item.review.given()?.class === name) step(1);
}

function show_review() {
  const { classes, given, has_label } = shown.review;
  const current = given()?.class;
  const line = (name, text, ...before) => {
    const attributes = { "aria-current": text === current };
    const control = list_button(attributes, () => answer(name), text, "", ...before);
    return make("li", {}, control);
  };
  $("review-state").textContent = has_label
    ? `This training image is labelled ${current}. Another class replaces that label.`
    : review_text(shown, current);
  refill($("review-classes"), [
    line(confirmed(), current ? "Keep it" : "Confirm the prediction", make("kbd", {}, "Space")),
    ...classes().map((name, i) => line(name, name, key_mark(i), swatch(shown.colour_of(name)))),
    has_label ? "" : line(null, "Take the review back", make("kbd", {}, "Del")),
  ]);
}

function take_new_class(event) {
  event.preventDefault();
  const name = $("review-new").value.trim().normalize();
  $("review-new").value = "";
  if (name) answer(name, true);
}

export const reviewing = {
  id: "reviewing",
  has_marks: true,
  enter(map, { item }) {
    shown = item;
    $("review-new").form.onsubmit = take_new_class;
    show_review();
  },
  leave() {
    shown = null;
  },
  press(event) {
    if (is_letter(event)) return void $("review-new").focus();
    if (event.key === "Backspace") return !step(-1);
    if (!shown || presses_button(event)) return false;
    const special = { " ": confirmed(), Delete: null }[event.key];
    const name = class_of_key(event, shown.review.classes()) ?? special;
    if (name !== undefined && !event.repeat) answer(name);
    return name !== undefined;
  },
};
