# SPDX-License-Identifier: Apache-2.0
# Written by scripts/write_reference.py from the code. Do not edit.
# fmt: off
"""The keywords that functions pass on to a command. None stands for the default."""

from collections.abc import Mapping, Sequence
from typing import Literal, TypedDict

from .dataset import Path

# Their option is given once for each item of a list.
REPEATED = frozenset({
    "above", "author", "channel_name", "exclude", "factor", "leave_out", "median", "name", "order",
    "positive_median", "rename", "report", "separate"
})

# Their option takes no value.
FLAGS = frozenset({
    "as_cut", "compute_all", "dry_run", "force", "forget_sources", "from_scratch", "frozen",
    "independent", "json", "one_scale", "paired", "queue", "shares", "show_images", "skip_bad",
    "tile_map", "unweighted", "verbose", "wait", "warm_start", "workers_only"
})


class _AutoCut(TypedDict, total=False):
    anchor: str | None
    """Placement of tiles in a row with space left over. start: at its left or upper end; center:
    with equal space at both ends; spread: spaced from end to end (default: start)."""
    background: str | None
    """Grey levels that count as background: bright or dark (default: bright)."""
    bits: int | None
    """Bits per sample: 8, or 16 to keep 16 bits of grey sources and of channels given by number
    (default: 8)."""
    channel_files: str | Sequence[str] | None
    """Join one file per channel: what marks the path of each channel, as in _w1,_w2,_w3."""
    columns: str | Mapping[str, str] | None
    """Columns of the table of `labels`, as in path=File,class=Grade,group=Patient; group= uses none
    (default: by their names)."""
    contrast: str | None
    """Contrast correction per source: none, stretch, limited, equalise or clahe (default: none)."""
    crop: str | Mapping[str, int] | None
    """Margins to cut off first, in pixels, as in bottom=64,left=2."""
    exclude: str | None
    """Regular expression for the paths of files that are no sources, as in _mask."""
    expression: str | None
    """Regular expression that finds the split in a path, as in (?P<split>train|test)/."""
    fit: str | None
    """Part of a rotated image to tile. inscribed: the largest upright rectangle with the image's
    shape; largest: the largest upright rectangle of any shape; cover: all of it, in rows; whole:
    the image is one fragment (default: cover)."""
    level: int | None
    """Level to use of pyramids and whole slides; 0 is full resolution (default: 0)."""
    links: str | None
    """Links to folders to follow: top (directly in the image folder) or all (default: top)."""
    micrometres_per_pixel: float | None
    """Resolution to scale sources to, in micrometres per pixel; slides are read from their nearest
    finer level (0: no scaling) (default: 0)."""
    min_detail: float | None
    """Leave out fragments with a lower standard deviation, in grey levels (default: 0)."""
    min_foreground: float | None
    """Leave out fragments with a lower share of foreground (default: 0)."""
    min_share: float | None
    """Leave out a fragment unless one class of the masks or outlines covers this share of it
    (default: 0.5)."""
    objects: bool | None
    """true keeps each number of the masks, or each outline, as an object of its own (default:
    false)."""
    overlap: float | str | None
    """Overlap of neighbouring tiles, as a share (0.5) or in pixels (128px) (default: 0.5)."""
    page: int | str | None
    """Page to use of files with several, from 0 (default: all, each as its own source)."""
    resize: str | int | Sequence[int] | None
    """Size of every fragment, as in 64x64 (requires fit whole)."""
    rest: str | None
    """Class of all that the outlines or the values of masks leave over (default: none)."""
    stride: int | None
    """Pixels from one tile to the next, instead of an overlap (default: from the overlap)."""
    values: str | Mapping[str, int | str] | None
    """Classes of the masks of `labels`, as in matrix=0,pore=1-200,crack=#ff0000."""


class _AutoCutEvaluateReport(TypedDict, total=False):
    blank: int | str | None
    """Leave out masks and slices that have only this value, such as 0, or none."""
    region: Path | None
    """Masks or outlines of the region in which the labels are valid, as in 'roi/{stem}.png'
    (default: whole images)."""
    table: Path | None
    """Table with a row for each image, as `write_table` writes it; nothing is guessed then. If the
    file does not exist, it is written for you to fill in."""


class _AutoEmbed(TypedDict, total=False):
    device: str | None
    """Device to compute on: cpu, cuda, cuda:1, or auto (a GPU if one is usable) (default: auto)."""
    input: int | None
    """Edge of the network's input in pixels (default: that of the weights, or the model's)."""
    precision: Literal["full", "mixed", "auto", "int8"] | None
    """full: 32 bits; mixed: bfloat16 for convolutions and matrix products; int8: 8 bits for the
    matrix products of a transformer; auto: mixed if the processor has bfloat16 in hardware, and in
    frag auto int8 if that is faster and agrees (default: auto)."""
    threads: int | None
    """Threads to compute with; 0: one per core (default: 0)."""


class _AutoEmbedEvaluateReport(TypedDict, total=False):
    ca_file: Path | None
    """Certificates of the authorities to trust, in PEM; for servers with an authority of their own
    (also $SSL_CERT_FILE)."""
    cert: Path | None
    """Certificate that servers may ask this client for, in PEM (also $FRAG_CERT)."""
    key: Path | None
    """Its private key, if that is in another file (also $FRAG_KEY)."""
    limit_rate: str | None
    """Most bytes per second to receive, over all connections, such as 5M (also
    $FRAG_LIMIT_RATE)."""
    mirror_tokens: Path | None
    """File with a line 'ADDRESS TOKEN' for each private mirror (also $FRAG_MIRROR_TOKENS)."""


class _AutoEmbedPredict(TypedDict, total=False):
    workers_only: bool | None
    """Keep this machine free: wait for the workers instead of computing beside them."""


class _AutoEvaluateReport(TypedDict, total=False):
    target_accuracy: float | None
    """Share of right answers among those that need no check (default: 0.95)."""


class _AutoMeasure(TypedDict, total=False):
    skip_bad: bool | None
    """Exit with 0 although images were left out."""


class _EvaluateExportMeasurePredictReportStudy(TypedDict, total=False):
    force: bool | None
    """Replace earlier outputs, instead of moving them to frag-earlier-NUMBER/."""


class _EvaluatePredict(TypedDict, total=False):
    views: Literal[1, 2, 6, 8] | None
    """Average over views of each fragment: 2 with its mirror image, 6 with two shifts of both by a
    pixel, 8 with all quarter turns of both (one of 1, 2, 6, 8; default: 1)."""


class _EvaluateReport(TypedDict, total=False):
    as_cut: bool | None
    """Measure the dataset as it is, even if training prepared images differently."""
    balance: Literal["class", "none"] | None
    """class: equal counts per class; none: every fragment equally likely (default: class)."""
    columns: str | Mapping[str, str] | None
    """The columns of this table, as in class=Grade."""
    count: int | None
    """Fragments to sample (default: up to 3000)."""
    exclude: str | None
    """Regular expression for the paths of files that are not tested."""
    expression: str | None
    """Regular expression that finds the split in a path, as in frag cut."""
    group: str | None
    """Regular expression whose capture in an image's path names its group."""
    rest: str | None
    """The class of all that these outlines or values leave over."""
    seed: int | None
    """Seed of the sample and of the confidence intervals (default: 1)."""
    split: str | None
    """Split to evaluate on; only train keeps the images that the model has seen (default: test)."""
    values: str | Mapping[str, int | str] | None
    """The classes of these masks, as in matrix=0,pore=255."""


class _MeasurePredict(TypedDict, total=False):
    default_pixel_size: float | None
    """Pixel size in micrometres of those files that state none (default: unknown)."""
    ring: int | None
    """Width in pixels of the ring around each object, whose levels are measured too (default:
    3)."""
    table: Path | None
    """Table with a row for each image of the folder: its files, region and pixel size."""
    verbose: bool | None
    """Print every note."""


class _PredictStudy(TypedDict, total=False):
    seed: int | None
    """Seed of the random points of `points` (default: 1)."""


class AutoOptions(
    _AutoCut, _AutoCutEvaluateReport, _AutoEmbed, _AutoEmbedEvaluateReport, _AutoEmbedPredict,
    _AutoEvaluateReport, _AutoMeasure, total=False
):
    angles: str | float | Sequence[float] | None
    """Angles in degrees, as first:last:step or as a list 0,45,90 (default: 0:330:30)."""
    channels: str | int | Sequence[int] | None
    """Channels of fragments: gray, rgb or keep; or, for files with several channels, the number
    from 0 of one (grey), of up to three as red, green and blue, as in 0,2, or of up to 16 (default:
    found by a survey of the folder)."""
    colours: Path | None
    """Table with the columns class and colour, for the model's maps. A colour is a number: 0
    orange, 1 sky blue, 2 green, 3 yellow, 4 blue, 5 red, 6 pink, then further hues (default: in the
    order of the classes)."""
    depths: str | int | Sequence[int] | None
    """Blocks or stages that give the features: a list such as 3,6,9,12; usual: up to four, evenly
    spaced; none: the model's own features (default: chosen)."""
    dyes: str | None
    """Treatment of more than three channels: keep, or blend them into RGB (default: found by a
    survey of the folder)."""
    features: Path | None
    """Folder that keeps the features of all encoders (default: ~/.cache/libfrag/features)."""
    field: str | None
    """Part of an image to use: all, or round for the largest box within a round field of view
    (default: found by a survey of the folder)."""
    frequencies: Literal["equal", "natural"] | None
    """How frequent the classes are in new images: equal, or natural, as in IMAGES (default:
    equal)."""
    from_scratch: bool | None
    """Use no encoder, and train the model fast from random weights; for pixels, use filters alone,
    and with `minutes` a network from random weights."""
    frozen: bool | None
    """Never tune the encoder, so that all time goes to its views; for pixels, train no network."""
    group: str | None
    """Regular expression whose capture in a source's path names its group, as in
    (?P<group>patient-\\d+) (default: found by a survey of the folder)."""
    history: Path | None
    """Table of how the labels came about, with the columns path, class, first and how; the verdict
    then allows for chosen images and changed labels."""
    independent: bool | None
    """Do not look for images of one specimen; only copies and stated groups stay together."""
    invitation: Path | None
    """Owner's invitation to a grid, whose workers train; the images leave this machine."""
    only_split: str | None
    """Learn from these splits alone, as in train,val (default: all but test)."""
    per: Literal["image", "group", "pixel", "object", "fragment"] | None
    """What has a class: each image, all images of a group (a patient) together, or with masks and
    outlines each pixel, each object (to count those that touch) or each fragment (default: image;
    pixel for images/ with masks/)."""
    pooling: Literal["class", "class-mean"] | None
    """Features of a transformer: its class token, or that and the mean of the patches (one of
    class, class-mean; default: class-mean)."""
    range: str | Sequence[str] | None
    """Levels of 16-bit images that become black and white, as in 100:4095, or one such pair per
    channel (default: found by a survey of the folder)."""
    recipe: Path | None
    """Recipe file (TOML); the options below override its keys."""
    split: str | int | None
    """Shares of train/val/test or train/test (80 means 80/20), a single split for all images
    (train, test), or '5 folds' (default: train)."""
    tile: int | Literal["auto"] | None
    """Edge of a fragment in pixels, or auto for one that suits the images (default: auto)."""
    title: str | None
    """Title of the report (default: the model's folder)."""
    verbose: bool | None
    """Print every choice with its reason, and the whole verdict."""
    warm_start: bool | None
    """For pixels, begin with the network of the last run in the folder, which takes less time."""
    write_table: Path | None
    """As `dry_run`, and write the table of images and survey.png into this folder."""


class CutOptions(_AutoCut, _AutoCutEvaluateReport, total=False):
    angles: str | float | Sequence[float] | None
    """Angles in degrees, as first:last:step or as a list 0,45,90 (default: 0:355:5)."""
    channels: str | int | Sequence[int] | None
    """Channels of fragments: gray, rgb or keep; or, for files with several channels, the number
    from 0 of one (grey), of up to three as red, green and blue, as in 0,2, or of up to 16 (default:
    keep)."""
    dyes: str | None
    """Treatment of more than three channels: keep, or blend them into RGB (default: keep)."""
    field: str | None
    """Part of an image to use: all, or round for the largest box within a round field of view
    (default: all)."""
    group: str | None
    """Regular expression whose capture in a source's path names its group, as in
    (?P<group>patient-\\d+) (default: each source is its own group)."""
    labels: Path | Mapping[str, object] | None
    """Origin of the classes: folder, set (IDX, CIFAR), labels.csv (columns path and class), an
    expression with (?P<class>...), masks/{stem}.png, or outlines such as {dir}/{stem}.geojson and
    coco.json (default: folder)."""
    pixel_size: float | None
    """Pixel size of the files in micrometres, whatever they state; a table's column mpp overrules
    it (0: as each file states it) (default: 0)."""
    range: str | Sequence[str] | None
    """Levels of 16-bit images that become black and white, as in 100:4095, or one such pair per
    channel (default: full)."""
    seed: int | None
    """Seed of the split (default: 1)."""
    split: str | int | None
    """Shares of train/val/test or train/test (80 means 80/20), a single split for all images
    (train, test), or '5 folds' (default: 70/15/15)."""
    tile: int | Literal["auto"] | None
    """Edge of a fragment in pixels, or auto for one that suits the images (default: 256)."""


class EmbedOptions(_AutoEmbed, _AutoEmbedEvaluateReport, _AutoEmbedPredict, total=False):
    angles: str | None
    """Embed only these angles of the dataset, in degrees: first:last:step, or a list (default:
    all)."""
    depths: str | int | Sequence[int] | None
    """Blocks or stages that give the features: a list such as 3,6,9,12; usual: up to four, evenly
    spaced; none: the model's own features (default: none)."""
    invitation: Path | None
    """Owner's invitation to a grid, whose workers compute the features; the images leave this
    machine."""
    model: str | None
    """Model of the weights in `from` (see `frag models`) (default: the one that the weights
    name)."""
    part: str | None
    """Embed only part k of n, as in 1/8, to share the work between machines (default: 1/1)."""
    pooling: Literal["class", "class-mean"] | None
    """Features of a transformer: its class token, or that and the mean of the patches (one of
    class, class-mean; default: that of the weights)."""
    split: str | None
    """Embed only this split (default: all)."""


class EvaluateOptions(
    _AutoCutEvaluateReport, _AutoEmbedEvaluateReport, _AutoEvaluateReport,
    _EvaluateExportMeasurePredictReportStudy, _EvaluatePredict, _EvaluateReport, total=False
):
    predictions: Path | None
    """Write the class and probabilities of each fragment, image or group to this table."""
    verbose: bool | None
    """Print all measures, and the whole verdict."""


class ExportOptions(_EvaluateExportMeasurePredictReportStudy, total=False):
    bits: Literal[8, 16] | None
    """Depth of the images that it will get: 8 or 16 (default: as the sample, or as in training)."""
    encoder_licence: str | None
    """Licence of the encoder, for a package's documentation (default: known for the usual
    encoders)."""
    licence: str | None
    """Licence of a package, as SPDX names it, such as CC-BY-4.0 (default: not stated)."""
    pixel_size: float | None
    """Micrometres per pixel as the model sees them (default: as in training)."""
    sample: Path | None
    """Image on which the export is tested; a package for bioimageio contains it (default: a
    synthetic one)."""
    tile_map: bool | None
    """Give a map of the classes of tiles, instead of one class for an image; qupath always does."""


class MeasureOptions(
    _AutoMeasure, _EvaluateExportMeasurePredictReportStudy, _MeasurePredict, total=False
):
    channel_files: str | Sequence[str] | None
    """Join one file per channel: what marks the path of each channel, as in _w1,_w2,_w3; none if
    each file is a field (default: as in the files)."""
    channels: str | int | Sequence[int] | None
    """Channels of fragments: gray, rgb or keep; or, for files with several channels, the number
    from 0 of one (grey), of up to three as red, green and blue, as in 0,2, or of up to 16 (default:
    as in the files)."""
    contrast: str | None
    """Contrast correction per source: none, stretch, limited, equalise or clahe (default: as in the
    files)."""
    crop: str | Mapping[str, int] | None
    """Margins to cut off first, in pixels, as in bottom=64,left=2 (default: as in the files)."""
    geojson: Path | None
    """Folder for the outlines of the objects as GeoJSON, for QuPath."""
    map: Path | None
    """Folder for the images with the outlines of their objects."""
    missing_masks: Literal["empty", "skip"] | None
    """What an image without a mask is: an empty field, or one to skip (default: it is left out, and
    no study takes the result)."""
    output: Path | None
    """Table to write, with the count of each image (default: standard output)."""
    page: int | str | None
    """Page to use of files with several, from 0 (default: as in the files)."""
    pixel_size: float | None
    """Pixel size of the images in micrometres (default: what each file states)."""
    range: str | Sequence[str] | None
    """Levels of 16-bit images that become black and white, as in 100:4095, or one such pair per
    channel (default: as in the files)."""
    region: Path | Sequence[int] | None
    """Measure only this region: X,Y,WIDTH,HEIGHT in pixels of the full resolution, a GeoJSON file
    or a mask, or one for each image, as in '{dir}/{stem}.geojson' (default: the whole image)."""


class PredictOptions(
    _AutoEmbedPredict, _EvaluateExportMeasurePredictReportStudy, _EvaluatePredict, _MeasurePredict,
    _PredictStudy, total=False
):
    angles: str | float | Sequence[float] | None
    """Angles of the fragments in degrees: first:last:step, or a list (default: 0)."""
    as_cut: bool | None
    """Classify the fragments of datasets as they are, even if training cut differently."""
    by_group: Path | None
    """For a classifier of pixels: table to write, with the areas in each group."""
    channel_files: str | Sequence[str] | None
    """Join one file per channel: what marks the path of each channel, as in _w1,_w2,_w3; none if
    each file is a field (default: as in training)."""
    channels: str | int | Sequence[int] | None
    """Channels of fragments: gray, rgb or keep; or, for files with several channels, the number
    from 0 of one (grey), of up to three as red, green and blue, as in 0,2, or of up to 16 (default:
    as in training)."""
    contrast: str | None
    """Contrast correction per source: none, stretch, limited, equalise or clahe (default: as in
    training)."""
    count: int | None
    """Number of random points for `points`, in all images together (default: 200)."""
    crop: str | Mapping[str, int] | None
    """Margins to cut off first, in pixels, as in bottom=64,left=2 (default: as in training)."""
    fragments: Path | None
    """Table to write, one line per fragment."""
    geojson: Path | None
    """Folder for GeoJSON files with the outlines of the classes, for QuPath."""
    geojson_form: Literal["tiles", "regions"] | None
    """tiles: one outline per fragment; regions: one for neighbouring fragments of a class (default:
    tiles)."""
    group: str | None
    """For a classifier of groups or pixels: expression that finds the group in an image's name
    (default: as in training)."""
    invitation: Path | None
    """Owner's invitation to a grid, whose workers compute; the images leave this machine."""
    least_area: int | None
    """With `separate`: area in pixels below which an object is dropped as a speck (default: 10)."""
    leave_out: str | Sequence[str] | None
    """For a classifier of pixels: class that does not count in the area fractions, such as glass;
    may be repeated."""
    map_form: Literal["png", "ome-tiff"] | None
    """png: at most 2,048 pixels per edge, with a legend; ome-tiff: the resolution of the fragments,
    as a pyramid for QuPath and OMERO (default: png)."""
    objects: Path | None
    """Table to write, with the size, shape and levels of each object or region."""
    output: Path | None
    """Table to write, one line per image: .csv, .tsv or .xlsx (default: standard output)."""
    page: int | str | None
    """Page to use of files with several, from 0 (default: as in training)."""
    part: str | None
    """Compute only part k of n, as in 1/8, to share the work between machines; the same command
    without it then joins the parts."""
    points: Path | None
    """For a classifier of pixels: CSV file to write, with random points for frag count."""
    range: str | Sequence[str] | None
    """Levels of 16-bit images that become black and white, as in 100:4095, or one such pair per
    channel (default: as in training)."""
    result: Path | None
    """Folder to write, with all that frag study needs of these images."""
    separate: str | Sequence[str] | None
    """For a classifier of pixels: class whose objects touch, to separate them by their shape; may
    be repeated."""
    shares: bool | None
    """Also give the area fraction of each class in an image."""
    split: str | None
    """Classify only this split of datasets."""


class ReportOptions(
    _AutoCutEvaluateReport, _AutoEmbedEvaluateReport, _AutoEvaluateReport,
    _EvaluateExportMeasurePredictReportStudy, _EvaluateReport, total=False
):
    figures: Path | None
    """Folder for the confusion matrix and the ROC curves as SVG files."""
    labels: Path | Mapping[str, object] | None
    """If DATASET is a folder of images: their table, expression, masks or outlines, as in frag
    cut."""
    pixel_size: float | None
    """Pixel size of these images in micrometres, whatever they state."""
    title: str | None
    """Title of the page (default: the name of the run's folder)."""


class StudyOptions(_EvaluateExportMeasurePredictReportStudy, _PredictStudy, total=False):
    above: str | Mapping[str, float] | Sequence[str] | None
    """Compare the share of the objects above a threshold, as in ratio_ch1=1.3; may be repeated."""
    axis: Literal["linear", "log"] | None
    """Plot conditions that are numbers on a numerical axis (one of linear, log; default: side by
    side)."""
    channel_name: str | Mapping[str, str] | Sequence[str] | None
    """What they call a channel, as in ch1=GFP; may be repeated."""
    columns: str | Mapping[str, str] | None
    """Titles of the columns of `table`, as in specimen=Mouse,condition=Genotype+Dose."""
    condition: str | None
    """Expression whose brackets find the condition in an image's name (default: the folder above,
    if folders are the specimens)."""
    exclude: str | Sequence[str] | None
    """Image or specimen to leave out; may be repeated."""
    factor: str | Sequence[str] | None
    """One of up to two factors, instead of `condition`: a column of the table, the title of a level
    of folders, or TITLE=EXPRESSION."""
    leave_out: str | Sequence[str] | None
    """Class that does not count, such as glass; may be repeated (default: as in predict)."""
    margin: float | None
    """Wanted precision of the count in percentage points, for the advice on their number (default:
    2)."""
    median: str | Sequence[str] | None
    """Column of the objects whose median to compare, as in mean_ch1; may be repeated."""
    min_diameter: float | None
    """Least equivalent diameter of a region, in micrometres, or in pixels if their size is unknown
    (default: that of 10 pixels; for separated objects, none)."""
    name: str | Sequence[str] | None
    """Name of each result, in their order; may be repeated (default: its folder)."""
    namesakes: Literal["same", "different"] | None
    """Whether specimens of one name in several results are the same (one of same, different;
    default: it asks)."""
    object_name: str | None
    """What plots, captions and Methods call the objects, in the plural, as in nuclei (default:
    objects)."""
    one_scale: bool | None
    """The images state no pixel size, but all have the same, so their lengths compare."""
    order: str | Sequence[str] | None
    """Condition or level that stands next in tables and plots; may be repeated (default: the
    reference, and then by number or name)."""
    pages: Literal["fields"] | None
    """What the pages of a stack are, if their objects are to be pooled (one of fields; default: it
    asks)."""
    paired: bool | None
    """Compare within specimens, which have one name in all their conditions."""
    points: int | None
    """Draw a point count of this many points in all, to correct the area fractions; named points
    stay (default: no new ones)."""
    positive_median: str | Sequence[str] | None
    """Column whose median to compare among the objects above the threshold of `above`; may be
    repeated."""
    reference: str | None
    """Condition with which the others are compared (default: each with each)."""
    rename: str | Mapping[str, str] | Sequence[str] | None
    """New name of a condition, level or factor; may be repeated."""
    report: str | Sequence[str] | None
    """Measurement for the plot, the warnings and the Methods, as in share:pore, d50 or pore; may be
    repeated (default: the shares of the classes, or the count and size of objects)."""
    show_images: bool | None
    """Plot each image faintly behind its specimen."""
    specimen: str | None
    """Expression whose brackets find the specimen in an image's name (default: its folder)."""
    table: Path | None
    """A plate map, or a table with two or three of the columns image, specimen and condition."""
    title: str | None
    """Title of the report."""
    unweighted: bool | None
    """Count each whole region once, for fields that were centred on their objects."""
    verbose: bool | None
    """Also print the notes that the report has."""
    within: str | None
    """Pair specimens only among the levels of this factor."""


class SubmitOptions(TypedDict, total=False):
    at_least: object
    """Results that close needs."""
    below_quorum: object
    """extend: the round gets another deadline_s; close: it closes if at_least results have arrived,
    otherwise it is extended; pause: the job pauses until it is resumed."""
    compression: Mapping[str, object]
    """That table of a job file."""
    dataset: object
    """Id from frag info."""
    deadline_s: object
    """Seconds until below_quorum applies to a round without its quorum."""
    evaluation: Mapping[str, object]
    """That table of a job file."""
    input: object
    """Edge of the network's input in pixels."""
    keep: object
    """Closed rounds whose results the aggregator keeps; 0: all."""
    keep_weights: object
    """Newest versions to keep, besides the best and the first; 0: all."""
    lease_s: object
    """Seconds without a heartbeat until a worker counts as lost."""
    local: Mapping[str, object]
    """That table of a job file."""
    minutes: object
    """Time to plan the count and the rounds for: on two cores, or with submit on one core of each
    worker. A small dataset may need less."""
    name: object
    """Name in frag status."""
    nodes: object
    """Partitions per round: how many workers can contribute."""
    norm_factor: object
    """Refuse results that change a tensor this many times more than others do; 0: off."""
    norm_limit: object
    """Refuse changes with a larger L2 norm; 0: off."""
    outlier_factor: object
    """Leave out results that are this many times longer than the others of their round, or point
    against them (from 1.5); 0: off."""
    pooling: object
    """Features of a transformer in from: class, class-mean, or depths for up to four blocks."""
    quorum: object
    """Results that close a round: a share of the nodes up to 1.0, or a number of nodes from 2."""
    repeat_after: object
    """A waiting worker repeats a task that takes this many times the usual time (from 1.25); 0:
    never."""
    rounds: object
    """Number of rounds; for asynchronous rules, steps of the server."""
    rule: Mapping[str, object]
    """That table of a job file."""
    sample: Mapping[str, object]
    """That table of a job file."""
    stop: Mapping[str, object]
    """That table of a job file."""
    work: object
    """equal: all workers draw as much; speed: slower ones draw less (not with steps)."""
