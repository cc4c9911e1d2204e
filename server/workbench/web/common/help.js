// SPDX-License-Identifier: Apache-2.0
//
// What Help says about each view.
import { $, make } from "../asking.js";
import { project, task_of_model } from "./project.js";
import { place } from "./views.js";

// A title, and paragraphs with an empty line between them.
const OF_PIXELS = {
  model: `Model

    The training compares the maps of images that it has held out with your strokes. IoU is the area
    that a class has in both, divided by the area that it has in either: 1 is perfect, and below 0.5
    is poor.

    If the map is wrong somewhere, add strokes there under Paint, and train again. Strokes cannot
    tell whether the area fractions are right; the point count in the last step does.`,
  classify: `Area fractions

    Choose images or a whole folder. The model gives each pixel a class, and the table has the
    area fraction of each class. With a scale, it also has the areas. A thumbnail opens the map.
    If the map is wrong, press Paint on this image there, add strokes, and train again.

    A map has errors. To correct them, press Count points, and name the class at random points.
    The 95 % intervals then hold however poor the model is, and more points make them narrower. They
    describe these images, not other specimens. To compare specimens or conditions, count in the
    step Study instead.

    To leave glass or another class out of the fractions, remove its tick on the left, and press
    Repeat. Your points are kept.

    To measure only a part of an image, tick Let me draw regions first before you choose it.`,
};

const OF_OBJECTS = {
  images: `Images

    If each channel of a field has a file of its own, join them. Then leave a tick only on the
    channel that shows every object, such as the nuclear stain. All channels are measured, but a
    marker that the model sees could influence which objects it finds.

    If you have masks in which each object has a number, or an outline for each object, choose them
    here. A network then learns from them, and you need not paint.`,
  paint: `Paint

    Open an image, and draw a short stroke inside each of about five objects, also dim ones. Then
    choose the class background, and draw between the objects, close to their edges. The outlines
    appear at once.

    Add strokes where they are wrong, on three images or more. Space hides the outlines, and the
    number keys choose the class. Objects that touch are split where they are narrow, which suits
    round ones. For rods or packed cells, draw annotations in QuPath, and choose them under
    Images.`,
  model: `Model

    With masks or outlines of at least five specimens, the training compares the objects in
    held-out images with your labels. The average precision (AP) is 1 if all match, and each missed
    or invented object lowers it.

    Strokes can only test whether the painted pixels get their class. So look at the outlines in the
    next step, and paint on their mistakes.`,
  classify: `Objects

    The table has the count of each image, with the most doubtful images first. A thumbnail opens
    its outlines. If they are wrong, press Paint on this image there, and train again.

    Set the threshold to tell positive from negative objects. For a protein that moves into the
    nucleus, choose the object divided by its ring. One threshold holds for all images,
    and the Methods of the study state it. Export saves a table with a row for each object.`,
};

const TEXTS = {
  start: `Home

    Choose what you want to do. Each task has numbered steps, and the blue button at the top always
    leads to the next one. Every label is saved at once, so you can close the page at any time.

    Home, at the top, brings you back here.`,
  images: `Images

    Check that your images are all here; a click opens one. If each class has a folder of its own,
    the classes are already found. On the left, you can also take them from the file names, a table,
    masks or outlines.

    Set the scale to get areas in µm² and scale bars. If a data bar or a label is in all images,
    open one and press Drag what to keep, or the model may learn from it.`,
  sort: `Labels

    Add your classes on the left, and press Escape to leave that field. To label the selected image,
    click a class or press its number. Space accepts a proposal, Delete leaves an image out, and
    Ctrl+Z takes the last step back.

    Give each class about eight labels. Then label the random sample, whose images come without a
    proposal. Only these can test the model fairly. The sample grows until every class can be
    judged.`,
  paint: `Paint

    Open an image, type a class, and draw a few strokes on it. From the second class on, an overlay
    shows what the strokes teach. Add strokes on its mistakes, up to the edges between classes, and
    on three images or more.

    The number keys choose the class, and Delete takes the eraser. Space hides the overlay, [ and ]
    change the brush, and the right button moves the image. On a slide, the overlay covers a box
    that follows your view.`,
  specimens: `Specimens

    A model that has learned from one image of a patient recognises the other images of that patient
    too easily. Its test would then promise too much.

    Choose the answer in which each row shows one patient, slide or sample. You are asked once, and
    can change the answer here.`,
  model: `Model

    Every image is tested by a model that has not learned from its specimen. The balanced accuracy
    is the mean sensitivity of the classes. The figures in brackets are 95 % intervals.

    The confusion matrix has a row for each true class, and a column for each answer. A count opens
    its images. Correct only labels that you know to be wrong, because following the model makes its
    test look better than it is.`,
  classify: `Results

    Drop new images here. Those that need a check come first. Do not trust the class of an image
    that is unlike the training images.

    You can confirm or correct each prediction. The next training learns from these images, but is
    not tested on them, because you have seen the prediction. Save the table has your classes too.

    Review one by one shows each image large. Space confirms its prediction, and a number gives it
    that class. You can also type a class that the model does not know yet.`,
  study: `Study

    Tick the results to compare, which one model must have measured. Say where the specimens and
    conditions are named, check their list, and press Evaluate. To leave an image out, open its row
    and remove its tick.

    If the names have wells, fill in the plate map instead; each well is then a specimen.

    Each specimen counts once, and an interval needs three specimens. If the interval of a
    difference includes 0, the study has not shown a difference.

    A map can err more in one condition than in another. Count points to correct the area fractions.
    Your points are kept when you add later images.`,
  project: `Project

    Only the members can see this project. The laboratory runs one training at a time, and beside it
    the other tasks of two people.

    A withdrawal deletes a patient's files, their labels and features, and the models and results
    that may contain them. The same files are refused from then on. The project's tables lose the
    patient's rows. Tables in folders of the server stay, and so does all that anybody has
    downloaded.`,
};

export function start_help() {
  $("help").onclick = () => {
    const task = place.task === "use" && project.model ? task_of_model(project.model) : place.task;
    const own = { measure: OF_PIXELS, count: OF_OBJECTS }[task]?.[place.view];
    const [title, ...texts] = (own ?? TEXTS[place.view ?? "start"]).split("\n\n");
    $("help-title").textContent = `Help: ${title}`;
    $("help-text").replaceChildren(...texts.map((text) => make("p", {}, text)));
    $("helping").showModal();
  };
}
