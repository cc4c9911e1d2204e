// SPDX-License-Identifier: Apache-2.0
//
// The choices of a study for its paper: names, their order, and the measurements to report. They
// are offered once an evaluation has `found` the levels and the measurements.
import { $, make } from "../asking.js";
import { button, refill } from "../common/words.js";

export const KEYS_OF_PAPER = ["rename", "order", "report", "axis", "show_images"];
KEYS_OF_PAPER.push("object_name", "channel_name");

const unless_empty = (list) => (list.length ? list : undefined);

// `key` is a factor, a level behind its factor, or a channel, and `list` is the key of the draft
// that takes its name. The fields stay, since one has the focus.
function field_of_name(draft, key, original, touch, list = "rename") {
  const is_own = (one) => one.startsWith(`${key}=`);
  const field = make("input", { "aria-label": `Name of ${original}`, placeholder: original });
  field.value = draft[list]?.find(is_own)?.slice(key.length + 1) ?? original;
  field.dataset.name = key;
  field.onchange = () => {
    const name = field.value.trim();
    const own = name && name !== original ? [`${key}=${name}`] : [];
    draft[list] = unless_empty([...(draft[list] ?? []).filter((one) => !is_own(one)), ...own]);
    $("study-reset").disabled = false;
    touch();
  };
  return field;
}

function fields_of_factor(draft, { original, levels }, change, touch) {
  const own = new Map(levels.map((one) => [`${original}:${one.original}`, one.original]));
  const keys = [...new Set([...(draft.order ?? []).filter((key) => own.has(key)), ...own.keys()])];
  const line = (key, i) => {
    const raise = () =>
      change(() => {
        keys.splice(i - 1, 2, key, keys[i - 1]);
        draft.order = [...(draft.order ?? []).filter((one) => !own.has(one)), ...keys];
      });
    const up = button({ "aria-label": `Move ${own.get(key)} up`, "data-raise": key }, raise, "↑");
    up.disabled = i === 0;
    return make("p", {}, field_of_name(draft, key, own.get(key), touch), up);
  };
  const title = field_of_name(draft, original, original, touch);
  return make(
    "fieldset",
    {},
    make("label", {}, "Title of the factor", title),
    make("legend", {}, "Names and order"),
    ...keys.map(line),
  );
}

function tick_of_measure(draft, measure, change) {
  const key = `${measure.measure}:${measure.class}`;
  const others = () => (draft.report ?? []).filter((one) => one !== key);
  const box = make("input", { type: "checkbox", value: key });
  box.checked = Boolean(draft.report?.includes(key));
  box.onchange = () =>
    change(() => (draft.report = unless_empty(box.checked ? [...others(), key] : others())));
  return make("label", { class: "tick" }, box, ` ${measure.class}: ${measure.name}`);
}

// A choice that has made the evaluation fail can still be reset. `change` takes an edit and shows
// all again, and `touch` only notes one.
export function show_paper(draft, found, channels, change, touch) {
  const { factors = [], measures = [] } = found ?? {};
  $("study-reset").disabled = !KEYS_OF_PAPER.some((key) => draft[key]);
  $("study-reset").onclick = () => change(() => KEYS_OF_PAPER.forEach((key) => delete draft[key]));
  $("study-paper").hidden = !found && $("study-reset").disabled;
  refill($("study-names"), factors.map((one) => fields_of_factor(draft, one, change, touch)));
  $("study-words").hidden = !channels.length;
  const line = (name) => make("p", {}, field_of_name(draft, name, name, touch, "channel_name"));
  refill($("study-channels"), channels.map(line));
  refill($("study-reported"), measures.map((one) => tick_of_measure(draft, one, change)));
}
