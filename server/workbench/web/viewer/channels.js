// SPDX-License-Identifier: Apache-2.0
//
// The viewer's switch and brightness for each channel. They change only the display.
import { $, make } from "../asking.js";
import { project } from "../common/project.js";

const powers = new Map(); // of two, by name
const switches = new Map(); // those that a person has set, by their mode and name

// Whether the model sees the channel with that number.
export function is_seen({ number }) {
  const chosen = `${project.settings.recipe.channels}`.match(/\d+/g);
  return !chosen || chosen.map(Number).includes(number);
}

export function dot_of({ colour }) {
  const dot = make("span", { class: "swatch" });
  dot.style.background = `rgb(${colour})`;
  return dot;
}

// Fills the panel for an image, and returns a function that gives the brightness for its tiles. If
// the tool `sees_as_model`, the other channels are off at first, so that a marker does not guide
// the brush either. Its `label_of` a channel replaces that of the file.
export function show_channels({ channels: stated, has_dyes }, tool, changed) {
  const { sees_as_model: as_model = false, label_of = ({ label }) => label } = tool;
  const channels = stated.map((one) => ({ ...one, label: label_of(one) }));
  const key_of = ({ name }) => `${as_model} ${name}`;
  const hides_some = as_model && channels.some(is_seen);
  const is_on = (one) => switches.get(key_of(one)) ?? (!hides_some || is_seen(one));
  const line = (one) => {
    const box = Object.assign(make("input", { type: "checkbox" }), { checked: is_on(one) });
    const range = { type: "range", min: -3, max: 5, step: 0.25, value: powers.get(one.name) ?? 0 };
    const slider = make("input", { ...range, "aria-label": `Brightness of ${one.label}` });
    box.onchange = () => changed(switches.set(key_of(one), box.checked));
    slider.onchange = () => changed(powers.set(one.name, Number(slider.value)));
    const name = channels.length > 1 ? [box, " ", dot_of(one), one.label] : ["Brightness"];
    return make("li", {}, make("label", { class: "tick" }, ...name), slider);
  };
  $("channel-list").replaceChildren(...channels.map(line));
  $("channels").open ||= has_dyes && channels.length <= 4;
  $("channels-note").hidden = !has_dyes;
  return () =>
    channels.map((one) => (is_on(one) ? 2 ** (powers.get(one.name) ?? 0) : 0).toFixed(3) * 1);
}
