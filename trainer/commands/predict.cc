// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "libfrag/base/file.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"
#include "trainer/commands/aggregator_access.h"
#include "trainer/commands/commands.h"
#include "trainer/commands/predict_run.h"
#include "trainer/fit/pixel_weights.h"
#include "trainer/fit/run_folder.h"
#include "trainer/grid/viewed_parts.h"
#include "trainer/model/predict/picture_groups.h"
#include "trainer/model/predict/prediction_table.h"
#include "trainer/model/predict/predictor.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

// What the fragments of an image give besides its class.
struct PictureDetails {
  std::vector<double> shares;
  fs::path outlines;
};

class Predict {
 public:
  explicit Predict(const PredictArguments& arguments)
      : arguments_(arguments),
        classifier_(open_classifier(arguments.weights)),
        network_(classifier_.network),
        predictor_(classifier_, arguments.views),
        run_(checked_options(), network_.card(), false) {
    if (!arguments.fragments.empty()) fragments_.emplace(arguments.fragments);
    network_.pack(arguments.precision);
    called_.resize(network_.card().classes.size());
  }

  void run();

 private:
  const PredictArguments& checked_options();
  void ask_grid();
  Predictor::Done counter(const Picture& picture, Progress& progress) const;
  void take(std::span<const Picture> pictures, Progress& progress);
  void classify(const Picture& picture, std::future<Viewed> coming, Progress& progress);
  void record(const PicturePrediction& prediction, const PictureDetails& details = {});
  PictureDetails write_details(const Predictor::Map& map);
  void finish();

  const PredictArguments& arguments_;
  Classifier classifier_;
  Network& network_;
  Predictor predictor_;
  std::optional<DatasetFolder> dataset_;  // these three only with an invitation
  std::optional<GridData> on_grid_;
  std::optional<GridViewings> viewings_;
  std::optional<PictureGroups> group_rule_;  // if it classifies groups
  std::map<std::string, Viewed> groups_;
  PredictRun run_;
  RemarkList& remarks_ = run_.remarks();
  std::optional<AtomicFile> fragments_;
  Json pictures_ = Json::array();
  std::vector<std::uint64_t> called_;  // images per class
  std::uint64_t unfamiliar_ = 0;       // images unlike the training images
  std::uint64_t done_ = 0;
};

const PredictArguments& Predict::checked_options() {
  if (!arguments_.by_group.empty() || !arguments_.points.empty()) {
    throw Error(Errc::usage,
                "--by-group and --points are for classifiers of `fragtrain auto --per pixel`; " +
                    arguments_.weights + " is none");
  }
  const ViewPlan& plan = network_.card().views;
  if (!plan.per_group && !arguments_.group.empty()) {
    throw Error(Errc::usage, "--group is for classifiers of `fragtrain auto --per group`; " +
                                 arguments_.weights + " classifies each image");
  }
  if (plan.per_group && arguments_.shares)
    throw Error(Errc::usage,
                arguments_.weights + " classifies groups, which have no area; leave out --shares");
  if (!plan.empty() && (arguments_.angles != "0" || arguments_.views != 1)) {
    throw Error(Errc::usage,
                arguments_.weights + " chooses its own views; leave out --angles and --views");
  }
  if (network_.card().pads && !arguments_.maps.empty()) {
    throw Error(Errc::usage,
                arguments_.weights +
                    " sees whole, padded images, of which there are no maps; leave out --map");
  }
  const bool is_stated = !arguments_.group.empty();
  if (plan.per_group)
    group_rule_.emplace(arguments_.places, is_stated ? arguments_.group : plan.group, is_stated);
  return arguments_;
}

void Predict::ask_grid() {
  const std::vector<std::string>& places = arguments_.places;
  if (places.size() != 1 || !fs::exists(fs::path(places.front()) / kDatasetFile)) {
    throw Error(
        Errc::usage,
        "--invitation needs one dataset; leave it out, or put the images into IMAGES/unknown/ and "
        "make one: frag cut IMAGES new.frag --fit whole --split test");
  }
  Grid grid(arguments_.invitation);
  const std::string& split = arguments_.split;
  on_grid_.emplace(places, dataset_.emplace(places.front()),
                   split.empty() ? std::vector<std::string>() : std::vector{split});
  viewings_.emplace(grid, *on_grid_, classifier_,
                    ViewingOptions{arguments_.angles, arguments_.pixel_size, arguments_.as_cut,
                                   arguments_.views, arguments_.precision});
  grid.finish();
}

void Predict::run() {
  if (!arguments_.invitation.empty()) ask_grid();
  run_.write_row(picture_header(network_.card(), arguments_.shares));
  if (fragments_) fragments_->write(fragment_header(network_.card()));
  run_.read(!network_.card().views.empty(), std::bind_front(&Predict::take, this));
  for (const auto& [name, viewed] : groups_) record(predictor_.predict(name, viewed));
  finish();
}

Predictor::Done Predict::counter(const Picture& picture, Progress& progress) const {
  const bool knows_all = network_.card().views.empty();
  return
      [&picture, &progress, knows_all, fragments = std::uint64_t{0}](std::uint64_t some) mutable {
        throw_if_stopped();
        fragments += some;
        progress.say(picture.name + ": " + (knows_all ? format_count(fragments) + " of " : "") +
                     count_of(knows_all ? picture.tiles.size() : fragments, "fragment"));
      };
}

void Predict::take(std::span<const Picture> pictures, Progress& progress) {
  std::vector<std::future<Viewed>> viewed;
  if (!viewings_)
    viewed = predictor_.view(pictures, [&](const Picture& one) { return counter(one, progress); });
  for (const Picture& one : pictures.subspan(viewed.size())) {
    viewed.push_back(std::async(std::launch::deferred, [&] {
      std::optional<Viewed> known = viewings_->of(one);
      return known ? std::move(*known) : predictor_.view(one, counter(one, progress));
    }));
  }
  for (std::size_t i = 0; i < pictures.size(); ++i)
    run_.attempt(pictures[i], [&] { classify(pictures[i], std::move(viewed[i]), progress); });
}

void Predict::classify(const Picture& picture, std::future<Viewed> coming, Progress& progress) {
  const std::string group = group_rule_ ? group_rule_->group_of(picture) : "";
  const Viewed viewed = coming.get();
  PictureDetails details;
  if (fragments_ || run_.files() != nullptr || arguments_.shares)
    details = write_details(predictor_.map(picture, viewed, counter(picture, progress)));
  for (const PictureRemark& remark : viewed.remarks) remarks_.add(picture.name, remark);
  group_rule_ ? groups_[group].append(viewed)
              : record(predictor_.predict(picture.name, viewed), details);
}

void Predict::record(const PicturePrediction& prediction, const PictureDetails& details) {
  const ModelCard& card = network_.card();
  run_.write_row(picture_line(prediction, card, details.shares));
  if (arguments_.json) {
    Json& row = pictures_.emplace_back(to_json(prediction, card));
    for (std::size_t c = 0; c < details.shares.size(); ++c)
      row["shares"][card.classes[c]] = details.shares[c];
    if (!details.outlines.empty()) row["geojson"] = details.outlines.string();
  }
  ++called_[prediction.class_number];
  if (prediction.is_unfamiliar()) ++unfamiliar_;
  ++done_;
}

PictureDetails Predict::write_details(const Predictor::Map& map) {
  const Picture& picture = map.picture;
  const PicturePrediction& prediction = map.prediction;
  const ModelCard& card = network_.card();
  if (fragments_) fragments_->write(fragment_lines(picture, prediction, card));
  PictureDetails details;
  if (run_.files() != nullptr)
    details.outlines =
        run_.files()->write(picture, prediction, card, [&] { return predictor_.evidence(map); });
  if (!details.outlines.empty() && !picture.slice) {
    remarks_.add(picture.name,
                 {"a dataset does not tell the slice of a page, so its outlines lie on the first "
                  "one; for --geojson, give the image files",
                  true});
  }
  if (arguments_.shares) details.shares = area_shares(picture, prediction, card.classes.size());
  return details;
}

// Prints the result, then the images that could not be classified.
void Predict::finish() {
  if (fragments_) fragments_->commit();
  const auto& classes = network_.card().classes;
  if (!network_.card().levels && network_.card().decoder >= Decoder::v3)
    remarks_.add(
        {"these weights do not describe their training images, so none is marked as unfamiliar",
         false});
  if (const Json& verdict = network_.card().verdict;
      verdict.is_object() && verdict.value("no_better_than_chance", false))
    remarks_.add({"in its test, this model was no better than chance; do not rely on it", true});
  if (const Json& verdict = network_.card().verdict;
      arguments_.shares && verdict.is_object() &&
      std::ranges::count(verdict.value("warnings", Json::array()), "shares") > 0)
    remarks_.add(
        {"in its test, this model's fragments did not measure the shares of area in the "
         "masks; train with fragtrain auto --per pixel",
         true});
  const bool is_foreign = is_foreign_batch(unfamiliar_, done_);
  if (is_foreign) {
    remarks_.add({"the verdict does not hold for this batch: " + format_count(unfamiliar_) +
                      " of " + count_of(done_, group_rule_ ? "group" : "image") +
                      " are unlike the training images, so trust none of its classes. Label some, "
                      "and train again with them",
                  true});
  } else if (unfamiliar_ > 0) {
    remarks_.add({count_of(unfamiliar_, "image") + (unfamiliar_ == 1 ? " is" : " are") +
                      " unlike the training images, so do not trust the class (\"unfamiliar\" is "
                      "above 1)",
                  true});
  }
  std::string summary = count_of(done_, group_rule_ ? "group" : "image") + ":";
  for (std::size_t c = 0; c < classes.size(); ++c)
    summary += (c > 0 ? ", " : " ") + classes[c] + " " + format_count(called_[c]);
  run_.finish(std::move(pictures_), {{"unfamiliar_batch", is_foreign}}, summary, done_);
}

}  // namespace

void add_predict(cli::Command& program) {
  cli::Command& command = add_learning_command(
      program, "predict", "fragtrain predict run images/ -o classes.csv --map maps");
  const auto arguments = std::make_shared<PredictArguments>();
  add_weights(command, arguments->weights);
  command.argument("images", arguments->places, "Image files, folders of images, dataset folders")
      .required();
  command.option("-o,--output", arguments->output, "CSV file to write, one line per image")
      .value_name("FILE")
      .default_text("standard output");
  command.option("--fragments", arguments->fragments, "CSV file to write, one line per fragment")
      .value_name("FILE");
  command.flag("--shares", arguments->shares,
               "Also give the share of each class in the area of an image");
  const cli::Option maps =
      command
          .option(
              "--map", arguments->maps,
              "Folder for maps: images with the classes of their fragments, and with the evidence "
              "for their class; or with those of their pixels, and an image of labels")
          .value_name("DIR");
  command
      .option("--map-form", arguments->map_form,
              "png: at most 2,048 pixels per edge, with a legend; ome-tiff: the resolution of the "
              "fragments, "
              "as a pyramid for QuPath and OMERO")
      .value_name("FORM")
      .choices({kPng, kOmeTiff})
      .needs(maps);
  const cli::Option outlines = command
                                   .option("--geojson", arguments->outlines,
                                           "Folder for GeoJSON files: the outline and class of "
                                           "each fragment, or of each region of pixels, for QuPath")
                                   .value_name("DIR");
  command
      .option("--geojson-form", arguments->outline_form,
              "tiles: one outline per fragment; regions: one for neighbouring fragments of a class")
      .value_name("FORM")
      .choices({kTiles, kRegions})
      .default_text(kTiles)
      .needs(outlines);
  command
      .option("--angles", arguments->angles,
              "Angles of the fragments in degrees: first:last:step, or a list")
      .value_name("DEGREES");
  command
      .option("--pixel-size", arguments->pixel_size,
              "Pixel size of the images in micrometres; they are scaled to that in training")
      .value_name("SIZE")
      .range(1e-6, 1e6)
      .default_text("what each file states");
  command
      .option("--channel-files", arguments->channel_files,
              "Join one file per channel: what marks the path of each channel, as in _w1,_w2,_w3")
      .default_text("as in training");
  command
      .option("--group", arguments->group,
              "For a classifier of groups or pixels: expression that finds the group in an image's "
              "name")
      .value_name("TEXT")
      .default_text("as in training");
  command
      .option("--by-group", arguments->by_group,
              "For a classifier of pixels: CSV file to write, with the areas in each group")
      .value_name("FILE");
  const cli::Option points = command
                                 .option("--points", arguments->points,
                                         "For a classifier of pixels: CSV file to write, with "
                                         "random points for fragtrain count")
                                 .value_name("FILE");
  command.option("--count", arguments->count, "Number of these points, in all images together")
      .range(1, 10000)
      .needs(points);
  command.option("--seed", arguments->seed, "Seed of these points").needs(points);
  command.flag("--as-cut", arguments->as_cut,
               "Classify the fragments of datasets as they are, even if training cut differently");
  add_views(command, arguments->views);
  command.option("--split", arguments->split, "Classify only this split of datasets")
      .value_name("SPLIT");
  add_precision(command, arguments->precision);
  add_grid(command, arguments->invitation, "classify a dataset");
  add_compute(command, arguments->threads, arguments->device);
  command.flag("--skip-bad", arguments->skip_bad, "Exit with 0 although images were left out");
  command.flag("--json", arguments->json, "Print JSON");
  command.prints_data([arguments] { return arguments->output.empty(); });
  command.main_options(
      {"--output", "--map", "--geojson", "--shares", "--fragments", "--points", "--device"});
  set_action(command, [arguments] {
    use_compute(arguments->threads, arguments->device);
    classifies_pixels(arguments->weights) ? predict_pixels(*arguments) : Predict(*arguments).run();
  });
}

}  // namespace frag::trainer
