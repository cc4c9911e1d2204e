// SPDX-License-Identifier: Apache-2.0
//
// A layer with the outlines of objects. It notes which object owns each pixel of the screen, so new
// colours take equally long for ten objects and for a million.
import { make } from "../asking.js";

// A CSS colour as a pixel of an ImageData.
export function word_of(colour) {
  const context = make("canvas", { width: 1, height: 1 }).getContext("2d");
  context.fillStyle = colour;
  context.fillRect(0, 0, 1, 1);
  return new Uint32Array(context.getImageData(0, 0, 1, 1).data.buffer)[0];
}

// For each pixel of the view, the number of the object that it outlines, from 1.
function owners_in(objects, { x: width, y: height }, corner, scale) {
  const owners = new Int32Array(width * height);
  const thickness = scale < 1.5 ? 1 : 2;
  function mark(x, y, number) {
    if (x < 0 || y < 0 || x > width - thickness || y > height - thickness) return;
    const at = Math.floor(y) * width + Math.floor(x);
    owners[at] = number;
    if (thickness > 1) owners[at + 1] = owners[at + width] = owners[at + width + 1] = number;
  }
  objects.forEach(({ rings }, i) => {
    for (const ring of rings) {
      for (let k = 1; k < ring.length; ++k) {
        const x = (ring[k][0] - corner.lng) * scale,
          y = (ring[k][1] - corner.lat) * scale;
        const across = (ring[k - 1][0] - ring[k][0]) * scale,
          down = (ring[k - 1][1] - ring[k][1]) * scale;
        const steps = Math.ceil(Math.max(Math.abs(across), Math.abs(down)));
        if (x < -steps || y < -steps || x > width + steps || y > height + steps) continue;
        for (let step = 0; step < steps; ++step)
          mark(x + (across * step) / steps, y + (down * step) / steps, i + 1);
      }
    }
  });
  return owners;
}

// Each object has closed `rings` of [x, y] on the page. `word_for` gives the word_of() its colour,
// and the layer's recolour() asks for them again.
export function object_layer(objects, word_for) {
  const canvas = make("canvas", { class: "objects leaflet-layer leaflet-zoom-hide" });
  const layer = new L.Layer();
  let map = null,
    owners = null;

  layer.recolour = () => {
    if (!owners?.length) return;
    const words = new Uint32Array(objects.length + 1);
    objects.forEach((one, i) => (words[i + 1] = word_for(one)));
    const pixels = new ImageData(canvas.width, canvas.height),
      all = new Uint32Array(pixels.data.buffer);
    for (let i = 0; i < all.length; ++i) all[i] = words[owners[i]];
    canvas.getContext("2d").putImageData(pixels, 0, 0);
  };

  function draw() {
    const size = map.getSize();
    Object.assign(canvas, { width: size.x, height: size.y });
    L.DomUtil.setPosition(canvas, map.containerPointToLayerPoint([0, 0]));
    owners = owners_in(objects, size, map.containerPointToLatLng([0, 0]), 2 ** map.getZoom());
    layer.recolour();
  }

  layer.getEvents = () => ({ moveend: draw });
  layer.onRemove = () => canvas.remove();
  layer.setOpacity = (opacity) => (canvas.style.opacity = opacity);
  layer.onAdd = (to) => {
    map = to;
    layer.getPane().append(canvas);
    draw();
  };
  return layer;
}
