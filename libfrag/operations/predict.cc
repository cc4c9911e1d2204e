// SPDX-License-Identifier: Apache-2.0
//
// The tables of predict and measure.
#include "libfrag/operations/recipe_options.h"
#include "libfrag/operations/shared_rows.h"
#include "libfrag/operations/tables.h"

namespace frag::operations {
namespace {

using cli::Kept;

void add_options_of_images(cli::Command& command, PredictOptions& options, const char* usual) {
  command.option("--pixel-size", options.pixel_size, "Pixel size of the images in micrometres")
      .value_name("SIZE")
      .range(1e-6, 1e6)
      .default_text("what each file states")
      .for_page()
      .label("Scale");
  command
      .option("--default-pixel-size", options.default_pixel_size,
              "Pixel size in micrometres of those files that state none")
      .value_name("SIZE")
      .range(1e-6, 1e6)
      .default_text("unknown")
      .for_page()
      .label("Scale");
  command
      .option("--channel-files", options.channel_files,
              "Join one file per channel: what marks the path of each channel, as in _w1,_w2,_w3; "
              "none if each file is a field")
      .default_text(usual)
      .python_type("str | Sequence[str]")
      .label("Images, Advanced, Marks of channel files");
  add_options_of_reading(command, options.reading, usual);
  command
      .option("--table", options.image_table,
              "Table with a row for each image of the folder: its files, region and pixel size")
      .value_name("FILE")
      .affects(Kept::outcomes)
      .label("Images, The class is in");
  command
      .option("--region", options.region,
              "Measure only this region: X,Y,WIDTH,HEIGHT in pixels of the full resolution, a "
              "GeoJSON file or a mask, or one for each image, as in '{dir}/{stem}.geojson'")
      .value_name("REGION")
      .default_text("the whole image")
      .label("Draw regions")
      .python_type("Path | Sequence[int]");
}

void add_options_of_objects(cli::Command& command, PredictOptions& options) {
  command
      .option("--objects", options.objects_table,
              "Table to write, with the size, shape and levels of each object or region")
      .value_name("FILE")
      .affects(Kept::outcomes);
  command
      .option("--ring", options.ring,
              "Width in pixels of the ring around each object, whose levels are measured too")
      .range(1, 32)
      .affects(Kept::outcomes);
}

}  // namespace

void describe(cli::Command& command, PredictOptions& options) {
  command
      .option("-o,--output", options.table,
              "Table to write, one line per image: .csv, .tsv or .xlsx")
      .value_name("FILE")
      .default_text("standard output")
      .affects(Kept::nothing);
  command.option("--fragments", options.fragments_table, "Table to write, one line per fragment")
      .value_name("FILE")
      .affects(Kept::outcomes);
  command
      .option("--result", options.result_folder,
              "Folder to write, with all that frag study needs of these images")
      .value_name("DIR")
      .affects(Kept::outcomes);
  add_options_of_objects(command, options);
  command
      .option("--separate", options.separate,
              "For a classifier of pixels: class whose objects touch, to separate them by their "
              "shape; may be repeated")
      .value_name("CLASS")
      .one_value_each()
      .affects(Kept::outcomes)
      .label("Home, Count objects");
  command
      .option("--least-area", options.least_area,
              "With --separate: area in pixels below which an object is dropped as a speck")
      .value_name("PIXELS")
      .default_text("10")
      .affects(Kept::outcomes)
      .for_page()
      .label("Smallest object");
  command.flag("--shares", options.shares, "Also give the area fraction of each class in an image")
      .affects(Kept::outcomes);
  const cli::Option maps =
      command
          .option("--map", options.map_folder,
                  "Folder for maps of the classes, and for heatmaps or label images")
          .value_name("DIR")
          .affects(Kept::outcomes)
          .keyword("map_folder")
          .label("the thumbnails");
  command
      .option("--map-form", options.map_form,
              "png: at most 2,048 pixels per edge, with a legend; ome-tiff: the resolution of the "
              "fragments, as a pyramid for QuPath and OMERO")
      .value_name("FORM")
      .choices({"png", "ome-tiff"})
      .needs(maps)
      .affects(Kept::outcomes);
  const cli::Option outlines =
      command
          .option("--geojson", options.outline_folder,
                  "Folder for GeoJSON files with the outlines of the classes, for QuPath")
          .value_name("DIR")
          .affects(Kept::outcomes);
  command
      .option("--geojson-form", options.outline_form,
              "tiles: one outline per fragment; regions: one for neighbouring fragments of a class")
      .value_name("FORM")
      .choices({"tiles", "regions"})
      .default_text("tiles")
      .needs(outlines)
      .affects(Kept::outcomes);
  command
      .option("--angles", options.angles,
              "Angles of the fragments in degrees: first:last:step, or a list")
      .value_name("DEGREES")
      .python_type("str | float | Sequence[float]");
  add_options_of_images(command, options, "as in training");
  command
      .option("--group", options.group,
              "For a classifier of groups or pixels: expression that finds the group in an image's "
              "name")
      .value_name("TEXT")
      .default_text("as in training")
      .affects(Kept::outcomes)
      .label("Specimens");
  command
      .option("--by-group", options.groups_table,
              "For a classifier of pixels: table to write, with the areas in each group")
      .value_name("FILE")
      .affects(Kept::outcomes);
  const cli::Option points = command
                                 .option("--points", options.points_table,
                                         "For a classifier of pixels: CSV file to write, with "
                                         "random points for frag count")
                                 .value_name("FILE")
                                 .affects(Kept::nothing)
                                 .label("Count points");
  command
      .option("--count", options.points,
              "Number of random points for --points, in all images together")
      .range(1, 10000)
      .needs(points)
      .affects(Kept::nothing)
      .label("Count points");
  command.option("--seed", options.seed, "Seed of the random points of --points")
      .needs(points)
      .affects(Kept::nothing);
  command
      .option("--leave-out", options.leave_out,
              "For a classifier of pixels: class that does not count in the area fractions, such "
              "as glass; may be repeated")
      .value_name("CLASS")
      .one_value_each()
      .affects(Kept::outcomes)
      .for_page()
      .label("Classes that make up the total area");
  command.flag("--as-cut", options.as_cut,
               "Classify the fragments of datasets as they are, even if training cut differently");
  add_views(command, options.views);
  command.option("--split", options.split, "Classify only this split of datasets")
      .value_name("SPLIT")
      .affects(Kept::nothing);
  command
      .option("--tile", options.tile,
              "For a classifier of whole images: map a larger image in tiles of this many pixels "
              "per edge; 0: never")
      .value_name("N")
      .default_text("by the pixel sizes, if it has learned from tiles")
      .for_page()
      .label("Images, Advanced, Edge of a fragment");
  command
      .flag("--compute-all", options.compute_all,
            "Compute every fragment, also in even regions such as empty glass, and after an "
            "image's class is certain")
      .for_page();
  command
      .option("--part", options.part,
              "Compute only part k of n, as in 1/8, to share the work between machines; the same "
              "command without it then joins the parts")
      .value_name("K/N")
      .affects(Kept::nothing);
  add_grid(command, options.invitation, "compute", &options.workers_only);
}

void describe(cli::Command& command, Measuring& options) {
  command
      .option("--masks", options.masks,
              "The numbered mask or the outlines of each image, as in 'masks/{stem}.tif', "
              "'{dir}/{stem}_seg.npy' or '{dir}/{stem}.geojson'")
      .value_name("PATTERN")
      .required();
  command
      .option("--missing-masks", options.missing_masks,
              "What an image without a mask is: an empty field, or one to skip")
      .choices({"empty", "skip"})
      .default_text("it is left out, and no study takes the result");
  command.option("-o,--output", options.table, "Table to write, with the count of each image")
      .value_name("FILE")
      .default_text("standard output");
  add_options_of_objects(command, options);
  command.option("--result", options.result_folder, "Folder to write for frag study")
      .value_name("DIR");
  command
      .option("--map", options.map_folder,
              "Folder for the images with the outlines of their objects")
      .value_name("DIR");
  command
      .option("--geojson", options.outline_folder,
              "Folder for the outlines of the objects as GeoJSON, for QuPath")
      .value_name("DIR");
  add_options_of_images(command, options, "as in the files");
}

}  // namespace frag::operations
