// SPDX-License-Identifier: Apache-2.0
//
// Images as points, near those with similar features. Pointing shows an image, a click opens it,
// and a dragged box or the legend chooses several.
import { $, make } from "../asking.js";
import { colour } from "../chart_style.js";
import { address } from "../common/project.js";
import { button, colour_at, option, sorted_into, swatch } from "../common/words.js";

const MARGIN = 14,
  REACH = 10,
  MOST_IN_LEGEND = 24,
  FAINT = 0.4;

class FeatureMap {
  items = [];
  ways = [];
  heaps = []; // value, colour's number and items
  marked = [];
  extent = [1, 1];
  dragged = null;
  is_faint = () => false;

  constructor(prefix, actions) {
    this.actions = actions;
    [this.canvas, this.tip, this.legend, this.way] = [
      "map",
      "map-tip",
      "map-legend",
      "colour-by",
    ].map((id) => $(prefix + id));
    const at = (event) => [event.offsetX, event.offsetY];
    this.canvas.onpointerdown = (event) => {
      this.dragged = { from: at(event), to: at(event) };
      this.canvas.setPointerCapture(event.pointerId);
    };
    this.canvas.onpointermove = (event) => {
      this.show_tip(this.dragged ? null : this.item_near(at(event)), event.offsetX);
      if (!this.dragged) return;
      this.dragged.to = at(event);
      this.draw();
    };
    this.canvas.onpointerup = () => this.dragged && this.end_drag();
    this.canvas.onpointerleave = () => this.show_tip(null);
    this.way.onchange = () => {
      this.is_way_chosen = true;
      this.colour_by();
    };
    new ResizeObserver(() => this.draw()).observe(this.canvas);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.draw());
  }

  // A way to colour has a title, a function for an item's value, and perhaps one for the number of
  // that value's colour. `usual` is the way to take until the user chooses one.
  show(items, ways, is_faint = () => false, usual = 0) {
    const title = this.is_way_chosen && this.ways[this.way.value]?.[0];
    const kept = ways.findIndex((way) => way[0] === title);
    Object.assign(this, { items, ways, is_faint });
    this.extent = ["x", "y"].map((axis) =>
      items.reduce((most, item) => Math.max(most, item[axis]), 1e-6),
    );
    this.way.replaceChildren(...ways.map((way, i) => option(i, way[0])));
    this.way.value = kept < 0 ? usual : kept;
    this.colour_by();
  }

  take_way(title) {
    this.way.value = this.ways.findLastIndex((way) => way[0] === title);
    this.way.onchange();
    this.way.focus();
  }

  mark(items) {
    this.marked = items;
    this.draw();
  }

  placing() {
    const { clientWidth, clientHeight } = this.canvas;
    return ({ x, y }) => [
      MARGIN + (x / this.extent[0]) * (clientWidth - 2 * MARGIN),
      MARGIN + (y / this.extent[1]) * (clientHeight - 2 * MARGIN),
    ];
  }

  draw() {
    const { canvas, dragged } = this,
      context = canvas.getContext("2d"),
      place_of = this.placing();
    canvas.width = canvas.clientWidth * devicePixelRatio;
    canvas.height = canvas.clientHeight * devicePixelRatio;
    context.scale(devicePixelRatio, devicePixelRatio);
    const radius = this.items.length > 1000 ? 2 : 4;
    const circle = (item, size) => {
      context.beginPath();
      context.arc(...place_of(item), size, 0, 2 * Math.PI);
    };
    for (const [, number, heap] of this.heaps) {
      context.fillStyle = colour_at(number);
      for (const item of heap) {
        context.globalAlpha = this.is_faint(item) ? FAINT : 1;
        circle(item, radius);
        context.fill();
      }
    }
    Object.assign(context, {
      globalAlpha: 1,
      strokeStyle: colour("--ink"),
      lineWidth: radius / 2.5,
    });
    for (const item of this.marked) {
      circle(item, 1.5 * radius);
      context.stroke();
    }
    if (dragged)
      context.strokeRect(...dragged.from, ...[0, 1].map((i) => dragged.to[i] - dragged.from[i]));
  }

  colour_by() {
    const [title, value_of, number_of] = this.ways[this.way.value];
    this.heaps = [...sorted_into(this.items, value_of)].map(([value, heap], i) => [
      value,
      number_of ? number_of(value) : i,
      heap,
    ]);
    const entries = this.heaps
      .slice(0, MOST_IN_LEGEND)
      .map(([value, number, heap]) =>
        button(
          {},
          () => this.actions.choose(value ? `with ${title} ${value}` : `without ${title}`, heap),
          swatch(number),
          value || "(none)",
        ),
      );
    const rest = this.heaps.length - entries.length;
    this.legend.replaceChildren(
      ...entries,
      rest ? make("span", { class: "soft" }, `and ${rest} more`) : "",
    );
    this.draw();
  }

  item_near([x, y]) {
    const place_of = this.placing();
    let nearest = null,
      least = REACH;
    for (const item of this.items) {
      const place = place_of(item),
        distance = Math.hypot(place[0] - x, place[1] - y);
      if (distance < least) [nearest, least] = [item, distance];
    }
    return nearest;
  }

  show_tip(item, x) {
    const { tip } = this;
    tip.hidden = !item;
    if (!item || tip.item === item) return;
    tip.item = item;
    tip.style.left = x > this.canvas.clientWidth / 2 ? ".4rem" : "calc(100% - 9.4rem)";
    tip.replaceChildren(
      make("img", { src: address("thumbnail.jpg", item), alt: "" }),
      make(
        "figcaption",
        {},
        make("span", {}, item.name),
        make("span", {}, this.ways[this.way.value][1](item)),
      ),
    );
  }

  end_drag() {
    const { from, to } = this.dragged,
      place_of = this.placing();
    this.dragged = null;
    this.draw();
    if (Math.hypot(to[0] - from[0], to[1] - from[1]) < 4)
      return this.item_near(to) && this.actions.open(this.item_near(to));
    const is_inside = (item) => place_of(item).every((at, i) => (at - from[i]) * (at - to[i]) <= 0);
    this.actions.choose("in the box on the map", this.items.filter(is_inside));
  }
}

// `prefix` begins the ids of its elements. Of the `actions`, `choose` takes a title and items, and
// `open` an item. Returns an object with show(), take_way() and mark().
export const feature_map = (prefix, actions) => new FeatureMap(prefix, actions);
