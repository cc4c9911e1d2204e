// SPDX-License-Identifier: Apache-2.0
//
// The table of study.
#include "libfrag/operations/tables.h"

namespace frag::operations {

void describe(cli::Command& command, StudyOptions& options) {
  command
      .argument("results", options.results,
                "Folders that predict or measure has written with --result, all with one model")
      .required();
  command.option("-o,--output", options.folder, "Folder for the tables, the plots and the report")
      .value_name("DIR")
      .required();
  command
      .option("--specimen", options.specimen,
              "Expression whose brackets find the specimen in an image's name")
      .value_name("TEXT")
      .default_text("its folder")
      .for_page()
      .label("The specimen is in");
  command
      .option("--condition", options.condition,
              "Expression whose brackets find the condition in an image's name")
      .value_name("TEXT")
      .default_text("the folder above, if folders are the specimens")
      .for_page()
      .label("The condition is in");
  command
      .option("--factor", options.factors,
              "One of up to two factors, instead of --condition: a column of the table, the title "
              "of a level of folders, or TITLE=EXPRESSION")
      .value_name("TITLE")
      .one_value_each()
      .for_page()
      .label("A second factor is in");
  command
      .option(
          "--table", options.table,
          "A plate map, or a table with two or three of the columns image, specimen and condition")
      .value_name("FILE")
      .label("Use a table");
  command
      .option("--columns", options.columns,
              "Titles of the columns of --table, as in specimen=Mouse,condition=Genotype+Dose")
      .value_name("LIST")
      .for_page()
      .label("The condition is in")
      .python_type("str | Mapping[str, str]");
  command.option("--reference", options.reference, "Condition with which the others are compared")
      .value_name("NAME")
      .default_text("each with each")
      .for_page()
      .label("Reference");
  command
      .flag("--paired", options.paired,
            "Compare within specimens, which have one name in all their conditions")
      .for_page()
      .label("Paired");
  command.option("--within", options.within, "Pair specimens only among the levels of this factor")
      .value_name("TITLE")
      .for_page()
      .label("They are the same across");
  command
      .option("--order", options.order,
              "Condition or level that stands next in tables and plots; may be repeated")
      .value_name("NAME")
      .one_value_each()
      .default_text("the reference, and then by number or name")
      .for_page()
      .label("For the paper, Names and order");
  command
      .option("--rename", options.rename,
              "New name of a condition, level or factor; may be repeated")
      .value_name("OLD=NEW")
      .one_value_each()
      .for_page()
      .label("For the paper, Names and order")
      .python_type("str | Mapping[str, str]");
  command
      .option("--object-name", options.object_name,
              "What plots, captions and Methods call the objects, in the plural, as in nuclei")
      .value_name("NAME")
      .default_text("objects")
      .for_page()
      .label("The objects are");
  command
      .option("--channel-name", options.channel_names,
              "What they call a channel, as in ch1=GFP; may be repeated")
      .value_name("OLD=NEW")
      .one_value_each()
      .for_page()
      .label("For the paper, Channels")
      .python_type("str | Mapping[str, str]");
  command
      .option("--report", options.report,
              "Measurement for the plot, the warnings and the Methods, as in share:pore, d50 or "
              "pore; may be repeated")
      .value_name("MEASURE:CLASS")
      .one_value_each()
      .default_text("the shares of the classes, or the count and size of objects")
      .for_page()
      .label("Measurements to report");
  command.option("--axis", options.axis, "Plot conditions that are numbers on a numerical axis")
      .choices({"linear", "log"})
      .default_text("side by side")
      .for_page()
      .label("Conditions that are numbers");
  command.flag("--show-images", options.show_images, "Plot each image faintly behind its specimen")
      .for_page();
  command.option("--exclude", options.exclude, "Image or specimen to leave out; may be repeated")
      .value_name("NAME")
      .one_value_each()
      .label("its tick in the list of specimens");
  command
      .option("--leave-out", options.leave_out,
              "Class that does not count, such as glass; may be repeated")
      .value_name("CLASS")
      .one_value_each()
      .default_text("as in predict")
      .for_page()
      .label("Classes that make up the total");
  command
      .option("--min-diameter", options.min_diameter,
              "Least equivalent diameter of a region, in micrometres, or in pixels if their size "
              "is unknown")
      .value_name("SIZE")
      .range(1e-6, 1e6)
      .default_text("that of 10 pixels; for separated objects, none")
      .for_page()
      .label("Least diameter");
  command
      .option("--median", options.median,
              "Column of the objects whose median to compare, as in mean_ch1; may be repeated")
      .value_name("COLUMN")
      .one_value_each()
      .for_page()
      .label("Measurements to report");
  command
      .option("--positive-median", options.positive_median,
              "Column whose median to compare among the objects above the threshold of --above; "
              "may be repeated")
      .value_name("COLUMN")
      .one_value_each()
      .for_page()
      .label("Measurements to report");
  command
      .option("--above", options.above,
              "Compare the share of the objects above a threshold, as in ratio_ch1=1.3; may be "
              "repeated")
      .value_name("COLUMN=NUMBER")
      .one_value_each()
      .for_page()
      .label("Set the threshold")
      .python_type("str | Mapping[str, float]");
  command
      .flag("--one-scale", options.one_scale,
            "The images state no pixel size, but all have the same, so their lengths compare")
      .for_page()
      .label("All images have the same magnification");
  command
      .option("--pages", options.pages,
              "What the pages of a stack are, if their objects are to be pooled")
      .choices({"fields"})
      .default_text("it asks")
      .for_page()
      .label("The pages of a stack are");
  command
      .option("--namesakes", options.namesakes,
              "Whether specimens of one name in several results are the same")
      .choices({"same", "different"})
      .default_text("it asks")
      .for_page()
      .label("Specimens of one name in several results are");
  command
      .flag("--unweighted", options.unweighted,
            "Count each whole region once, for fields that were centred on their objects")
      .for_page()
      .label("Advanced, The fields were centred on their objects");
  command
      .option("--points", options.points,
              "Draw a point count of this many points in all, to correct the area fractions; named "
              "points stay")
      .range(1, 10000)
      .default_text("no new ones")
      .for_page()
      .label("Points in all");
  command.option("--seed", options.seed, "Seed of the random points of --points");
  command
      .option("--margin", options.margin,
              "Wanted precision of the count in percentage points, for the advice on their number")
      .value_name("POINTS")
      .range(0.01, 50.0)
      .for_page();
  command.option("--name", options.names, "Name of each result, in their order; may be repeated")
      .value_name("NAME")
      .one_value_each()
      .default_text("its folder");
  command.option("--title", options.title, "Title of the report").value_name("TEXT").for_page();
}

}  // namespace frag::operations
