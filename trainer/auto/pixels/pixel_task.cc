// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/pixel_task.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/labels/masks/mask_page.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/pixels/network/map_stage.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/nn/models/unet_shape.h"

namespace frag::trainer {
namespace {

// Whether it is `folder`, or lies within it.
bool is_part_of(const std::filesystem::path& folder, const std::filesystem::path& file) {
  const std::filesystem::path way = std::filesystem::relative(file, folder);
  return std::filesystem::exists(file) && !way.empty() && *way.begin() != "..";
}

void check_options_for_pixels(const AutoRequest& request, const std::optional<Pretrained>& named) {
  if (request.encoder.model == models::kUnet)
    throw Error(Errc::usage,
                "<model> names the encoder; leave it out, since auto trains the model unet by "
                "itself"_spelled);
  if (named && is_unet(*named) && is_part_of(request.model, request.encoder.from))
    throw Error(
        Errc::usage,
        "the new model would replace the weights of <from> before its network reads them; name "
        "another folder with <output>, or give <warm_start> instead of <from>"_spelled);
  if (request.frozen && !request.invitation.empty())
    throw Error(Errc::usage,
                "a grid trains only the network of pixels, which <frozen> leaves out; give one of "
                "<frozen> and <invitation>"_spelled);
  if (!request.natural_frequencies && request.encoder.depths.empty()) return;
  throw Error(Errc::usage,
              "a classifier of pixels chooses its features, and how often it sees each class; "
              "leave out <frequencies> and <depths>"_spelled);
}

// Whether two neighbouring pixels have different values other than 0.
bool objects_touch(const LabelledFile& file) {
  const OpenMaskStacks stacks;
  MaskedPage which{.pages = 0, .class_masks = file.class_masks};
  bool touch = false;
  const auto differ = [](MaskColour one, MaskColour other) {
    return one != other && one != 0 && other != 0 && one != kTransparent && other != kTransparent;
  };
  for (std::uint32_t pages = 1; which.page < pages && !touch; ++which.page) {
    MaskPage mask(file.labels, which, true);
    mask.number_files();
    pages = mask.pages();
    std::vector<MaskColour> above(static_cast<std::size_t>(mask.width()));
    mask.read([&](std::span<const MaskColour> row) {
      for (std::size_t x = 0; x < row.size() && !touch; ++x)
        touch = differ(row[x], above[x]) || (x > 0 && differ(row[x], row[x - 1]));
      std::ranges::copy(row, above.begin());
    });
  }
  return touch;
}

// A map of classes would merge objects that touch, and so count too few. The dataset has only the
// classes of its masks, so their files are read again.
void ask_about_objects(const std::filesystem::path& images, const LabelRule& rule) {
  const auto is_numbered = [](const auto& one) { return one.second.text().starts_with("1-"); };
  if (rule.from != LabelsFrom::mask ||
      !(rule.mask.ends_with('/') || std::ranges::any_of(rule.values, is_numbered)))
    return;
  try {
    if (std::ranges::none_of(scan_sources(images, rule).files, objects_touch))
      return tell_note(
          "if the masks number single objects, add <per object> to count and measure each"_spelled);
  } catch (const Error& error) {  // an archive, for example, is no longer unpacked; then it asks
    if (error.code() == Errc::interrupted) throw;
  }
  Notice question("numbered_objects",
                  "the masks have numbered objects, and a map of classes merges those that touch; "
                  "what should the model find?");
  question.answers = {{"single objects, to count and measure them", {{"per", "object"}}},
                      {"only the area of each class", {{"per", "pixel"}}}};
  throw Error(Errc::bad_input, question);
}

class TaskOfPixels final : public LearningTask {
 public:
  explicit TaskOfPixels(const Prepared& prepared) : prepared_(prepared) {}

  bool plan() override {
    consider_network();
    if (!stage_ && prepared_.data.has_kept_dyes) return false;
    if (stage_) stage_->expect();
    encoder_ = encoder_for_pixels();
    return true;
  }

  void tell_outlook() override {
    double seconds = plan_pixels(task_within(seconds_of_first()));
    if (stage_) seconds += stage_->plan(seconds);
    tell_choice({"time", "about " + format_seconds(std::round(seconds)) + " on two cores",
                 "estimated from the number of pixels"});
  }

  void learn_first_model() override {
    learned_.emplace(learn_pixels(task_within(seconds_of_first())));
  }

  NetworkStage* network_stage() override {
    const auto again = [this](double seconds) { return learn_pixels(task_within(seconds)); };
    return stage_ && stage_->follows(learned_.value(), again) ? stage_.get() : nullptr;
  }

  Judged judge() override {
    PixelClassifier& classifier = learned_.value().classifier;
    warn_of_unused({{"input", request_.encoder.input && encoder_ && classifier.network}},
                   "the network has replaced the encoder; keep that with <frozen>"_spelled);
    return judged_maps(classifier, learned_->test, request_);
  }

 private:
  void consider_network() {
    tell_choice({"unit", "one class per pixel",
                 request_.data.target == Target::pixel ? "as <per> says"_spelled
                                                       : "the images have masks or outlines"});
    if (request_.data.target != Target::pixel)
      ask_about_objects(request_.data.places.front(), catalog_.recipe().labels);
    warn_of_unused({{"target_accuracy", request_.target_accuracy != kDefaultTargetAccuracy}},
                   "a classifier of pixels marks no answers to check");
    Grid* const grid = prepared_.grid;
    if (grid != nullptr) grid->expect_features(Precision::full);
    if (prepared_.no_network) {
      tell_choice(*prepared_.no_network);
    } else {
      stage_ = MapStage::consider(map_task_of(prepared_, images_));
    }
    warn_of_unused({{"invitation", !stage_ && grid != nullptr},
                    {"warm_start", !stage_ && request_.warm_start}},
                   "no network is trained");
  }

  std::unique_ptr<Encoder> encoder_for_pixels() {
    if (named_ && is_unet(*named_) && !request_.frozen) named_.reset();  // it is for the network
    const bool has_many_channels =
        natural_channels(catalog_) > 3 && (!named_ || named_->mean.size() <= 3);
    if (request_.from_scratch || (has_many_channels && stage_)) {
      tell_choice({"encoder", "none",
                   request_.from_scratch
                       ? "as <from_scratch> says, so it uses filters alone"_spelled
                       : "it takes at most three channels, whereas the network takes all"});
      warn_of_encoder_options(request_.encoder);
      return nullptr;
    }
    EncoderRequest wanted = request_.encoder;
    wanted.depths = "none";
    std::string problem;
    auto encoder = open_encoder(wanted, std::exchange(named_, {}), catalog_, problem);
    if (encoder) {
      warn_of_unused({{"pooling", !wanted.pooling.empty()}, {"features", !wanted.features.empty()}},
                     "a classifier of pixels reads the maps of its encoder, and keeps none");
    } else {
      tell_warning("it uses filters alone; " + problem);
      warn_of_encoder_options(request_.encoder);
    }
    return encoder;
  }

  double seconds_of_first() const {
    return stage_ ? stage_->seconds_before() : 60 * request_.minutes;
  }

  PixelTask task_within(double seconds) const {
    return {images_, encoder_.get(), request_.encoder.precision == Precision::automatic, seconds,
            request_.seed};
  }

  const Prepared& prepared_;
  const AutoRequest& request_ = prepared_.request;
  const Catalog& catalog_ = prepared_.from.catalog;
  std::optional<Pretrained>& named_ = prepared_.named;
  const LabelledImages images_{prepared_.data, prepared_.from.sources};
  std::unique_ptr<MapStage> stage_;  // if a network may follow
  std::unique_ptr<Encoder> encoder_;
  std::optional<PixelsLearned> learned_;
};

}  // namespace

MapTask map_task_of(const Prepared& prepared, const LabelledImages& images) {
  const AutoRequest& request = prepared.request;
  return {images,
          request.model / kModelTraining,
          60 * request.minutes,
          request.has_time,
          request.encoder.from,
          prepared.named ? &*prepared.named : nullptr,
          request.from_scratch,
          request.warm_start,
          request.seed,
          prepared.grid};
}

Judged judged_maps(PixelClassifier& classifier, const PixelTest& test, const AutoRequest& request) {
  classifier.card.colours = colour_numbers_for(classifier.card.classes, request.colours);
  return {.card = classifier.card,
          .trial = test.trial,
          .verdict = test.verdict,
          .weights =
              [&classifier](const Json& figures) {
                classifier.card.verdict = figures;
                return classifier.weights();
              },
          .examples = test.examples};
}

const TaskKind kTaskOfPixels{
    .check = check_options_for_pixels,
    .takes_all_dyes =
        [](const AutoRequest& request, const std::optional<Pretrained>& named) {
          return request.has_time || !named || can_begin_unet(*named);
        },
    .make = [](const Prepared& prepared) -> std::unique_ptr<LearningTask> {
      return std::make_unique<TaskOfPixels>(prepared);
    },
    .second_stage = "A network is trained",
    .unfinished =
        "the training of the network has not finished, so this report is about the "
        "classifier before it"};

}  // namespace frag::trainer
