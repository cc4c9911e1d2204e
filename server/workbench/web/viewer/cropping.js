// SPDX-License-Identifier: Apache-2.0
//
// The crop of all images: dragged in the viewer, or typed as margins.
import { $ } from "../asking.js";
import { change_settings, project } from "../common/project.js";

const LEAST = 8; // pixels to keep; less is a click

const fields = () => document.querySelectorAll("[data-margin]");

const set_crop = (crop) =>
  change_settings(({ recipe }) => {
    recipe.crop = Object.values(crop).some((margin) => margin) ? crop : undefined;
  });

// `shown` returns what viewer.js shows. Returns an object with update().
export function start_cropping(map, shown) {
  const frame = L.rectangle(
    [
      [0, 0],
      [0, 0],
    ],
    { color: "#ffd23f", weight: 2, interactive: false },
  );
  const is_on = () => $("crop").getAttribute("aria-pressed") === "true";
  let from = null;

  function turn(on) {
    from = null;
    frame.remove();
    $("crop").setAttribute("aria-pressed", on);
    $("slide").classList.toggle("cropping", on);
    map.dragging[on ? "disable" : "enable"]();
  }

  // The margins count from the box that a table gives to the image, if any.
  function keep(bounds, { item, info }) {
    const [x, y, width, height] = item.entry?.box ?? [0, 0, info.width, info.height];
    const margin = (pixels) => Math.max(0, Math.round(pixels));
    const crop = {
      left: margin(bounds.getWest() - x),
      top: margin(bounds.getSouth() - y),
      right: margin(x + width - bounds.getEast()),
      bottom: margin(y + height - bounds.getNorth()),
    };
    const kept = Math.min(width - crop.left - crop.right, height - crop.top - crop.bottom);
    if (kept >= LEAST) set_crop(crop);
    turn(kept < LEAST);
  }

  const dragged = (event) => L.latLngBounds(from, map.mouseEventToLatLng(event));
  $("slide").onpointerdown = (event) => {
    if (!is_on() || !shown() || event.target.closest(".leaflet-control")) return;
    from = map.mouseEventToLatLng(event);
    $("slide").setPointerCapture(event.pointerId);
  };
  $("slide").onpointermove = (event) => from && frame.setBounds(dragged(event)).addTo(map);
  $("slide").onpointerup = (event) => from && keep(dragged(event), shown());
  $("crop").onclick = () => turn(!is_on());
  $("uncrop").onclick = () => set_crop({});
  for (const field of fields()) {
    field.onchange = () =>
      set_crop(
        Object.fromEntries([...fields()].map((one) => [one.dataset.margin, Number(one.value)])),
      );
  }
  return {
    update() {
      $("crop").disabled = project.settings.recipe.level > 0; // margins then count its pixels
      for (const field of fields())
        field.value = project.settings.recipe.crop?.[field.dataset.margin] ?? 0;
    },
  };
}
