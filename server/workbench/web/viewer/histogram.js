// SPDX-License-Identifier: Apache-2.0
//
// The histogram of a column of objects, on which a threshold is dragged.
import { make } from "../asking.js";

const BINS = 56;
export const POSITIVE = "#ffd23f",
  NEGATIVE = "#56b4e9";

const rounded = (value) => Number(value.toPrecision(3));

// Fills `frame` with the bars of these sorted numbers, and a slider below them. The outer bars have
// the outliers too, and a wide range of positive numbers gets a logarithmic axis. `moved` takes a
// threshold. Returns a function that shows one.
export function show_histogram(frame, sorted, moved) {
  const finite = sorted.filter((value) => value < 1e300);
  const [low = 0, top = 1] = [0.002, 0.998].map((part) => finite[Math.floor(part * finite.length)]);
  const high = top > low ? top : low + 1;
  const is_wide = low > 0 && high > 10 * low;
  const [to_axis, from_axis] = is_wide ? [Math.log, Math.exp] : [Number, Number];
  const span = to_axis(high) - to_axis(low);
  const place_of = (value) =>
    value > low ? Math.min(1, (to_axis(value) - to_axis(low)) / span) : 0;
  const value_at = (place) => rounded(from_axis(to_axis(low) + place * span));

  const counts = new Array(BINS).fill(0);
  for (const value of sorted) ++counts[Math.min(BINS - 1, Math.floor(BINS * place_of(value)))];
  const bars = counts.map(() => make("span"));
  bars.forEach((bar, i) => (bar.style.height = `${(100 * counts[i]) / Math.max(1, ...counts)}%`));
  const line = make("b");
  const slider = make("input", { type: "range", max: 1, step: 0.002, "aria-label": "Threshold" });
  slider.oninput = () => moved(value_at(Number(slider.value)));
  const marks = [0, 0.25, 0.5, 0.75, 1].map((place) => make("span", {}, `${value_at(place)}`));
  frame.replaceChildren(
    make("div", { class: "bars" }, ...bars, line, slider),
    make("div", { class: "axis" }, ...marks),
    make("small", {}, is_wide ? "The axis is logarithmic." : ""),
  );
  return (threshold) => {
    const place = place_of(threshold);
    if (document.activeElement !== slider) slider.value = place;
    line.style.left = `${100 * place}%`;
    bars.forEach((bar, i) => (bar.style.background = i + 0.5 > BINS * place ? POSITIVE : NEGATIVE));
  };
}
