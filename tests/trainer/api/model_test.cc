// SPDX-License-Identifier: Apache-2.0
//
// One suite for every kind of model. The models are those that earlier releases have stored.
#include "frag/model.h"

#include <catch2/catch.hpp>

#include <cmath>
#include <numeric>

#include "frag/events.h"
#include "frag/stop.h"
#include "libfrag/base/child_process.h"
#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "libfrag/base/text.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/resize.h"
#include "tests/support/source_file.h"
#include "tests/support/support.h"

using namespace frag;
using Catch::Contains;
namespace fs = std::filesystem;

namespace {

// `name` begins with the release.
fs::path stored(const std::string& name) {
  static const test::TempDir folder;
  const std::string release = name.substr(0, name.find('/'));
  const fs::path original = test::source_file("tests/compatibility/" + release);
  if (!fs::exists(original / "stored.tar.xz")) return original.parent_path() / name;
  if (fs::create_directory(folder / release))
    run_child({"tar", "xf", original / "stored.tar.xz"}, folder / release);
  return folder / name;
}

struct Kind {
  const char *model, *unit, *labelled;
  bool has_verdict = true, has_features = true;
  const char* split = "test";  // train, if the model has learned from these images
};

const std::vector<Kind> kKinds = {
    {"0.1.0/run", "image", "0.1.0/gels.frag", false, false},  // a TorchScript module
    {"0.2.0/probe.safetensors", "image", "0.2.0/masks.frag", false},
    {"0.3.0/models/scratch", "image", "0.3.0/images/new", false},
    {"0.3.0/models/masks", "image", "0.3.0/images/new", false},
    {"0.3.0/models/attention", "image", "0.3.0/images/spots", false, true, "train"},
    {"0.3.0/models/groups", "group", "0.3.0/gels.frag", false, true, "train"},
    {"0.3.0/models/sites", "image", "0.3.0/images/new", false},
    {"0.4.0/models/depths", "image", "0.4.0/images/new"},
    {"0.4.0/models/rounded", "image", "0.4.0/images/new"},
    {"0.4.0/models/trained", "image", "0.4.0/images/new"},
    {"0.4.0/models/filters", "pixel", "0.4.0/images/steel", true, true, "train"},
    {"0.4.0/models/patches", "pixel", "0.4.0/images/steel"},
};

NamedPixels in_memory(const Image& image, const std::string& name = "array") {
  const std::string bytes = image.packed();
  return {
      name,
      {image.width(), image.height(), image.channels(), image.bits(), {bytes.begin(), bytes.end()}},
      "one"};
}

Image real_part(std::int64_t width, std::int64_t height) {
  return test::crop(decode_image(read_file(test::real_image("ihc.png"))), {0, 0, width, height});
}

template <class Numbers>
double sum_of(const Numbers& numbers) {
  return std::accumulate(numbers.begin(), numbers.end(), 0.0);
}

void check_maps(const Prediction& one, std::int64_t width, std::int64_t height) {
  REQUIRE(one.width == width);
  REQUIRE(one.height == height);
  REQUIRE(std::ssize(one.map) == width * height);
  const std::size_t classes = one.shares.size();
  REQUIRE(one.probability_map.size() == one.map.size() * classes);
  std::vector<double> shares(classes);
  for (std::size_t i = 0; i < one.map.size(); ++i) {
    const std::span row(&one.probability_map[i * classes], classes);
    if (one.map[i] != std::ranges::max_element(row) - row.begin()) FAIL("at pixel " << i);
    shares[static_cast<std::size_t>(one.map[i])] += 1.0 / static_cast<double>(one.map.size());
  }
  for (std::size_t c = 0; c < classes; ++c) CHECK(shares[c] == Approx(one.shares[c]).margin(0.03));
}

}  // namespace

TEST_CASE("every kind of model predicts, evaluates, reports and exports") {
  const Kind kind = GENERATE(from_range(kKinds));
  INFO(kind.model);
  const test::TempDir dir;
  Model model(stored(kind.model));
  CHECK(model.unit() == kind.unit);
  if (kind.has_verdict)
    CHECK(model.verdict().value_or(Verdict()).classes.size() == model.classes().size());
  const bool of_groups = model.unit() == "group";
  model.export_to(dir / "before.safetensors", {.form = "safetensors"});

  const Image image = real_part(91, 70);
  test::write_png(dir / "p1-0.png", image);
  const PredictOptions all{
      .probability_map = !of_groups, .features = kind.has_features, .thumbnails = 1};
  const Prediction of_file = model.predict({dir / "p1-0.png"}, all).images.at(0);
  const std::array images{in_memory(image)};
  const Prediction of_array = model.predict_pixels(images, all).images.at(0);
  CHECK(sum_of(of_file.probabilities) == Approx(1).margin(1e-5));
  CHECK(of_array.probabilities == of_file.probabilities);
  CHECK(of_array.features == of_file.features);
  CHECK(of_array.map == of_file.map);
  CHECK(of_array.features.empty() == !kind.has_features);
  CHECK(decode_image(of_array.thumbnail).width() == 91);
  CHECK(model.predict_pixels(images).images.at(0).probabilities == of_file.probabilities);
  if (!of_groups) check_maps(of_array, 91, 70);

  const std::vector<std::string> labelled{stored(kind.labelled)};
  const EvaluateOptions test{.split = kind.split, .predictions = dir / "p.csv"};
  const ModelEvaluation found = model.evaluate(labelled, test);
  CHECK(found.verdict.items > 0);
  CHECK(parse_json(found.json, "eval")["verdict"] == parse_json(found.verdict.json, "verdict"));
  CHECK(fs::exists(dir / "p.csv"));
  const ModelReport report = model.report(dir / "r.html", {labelled, {.split = test.split}});
  CHECK(report.verdict.value_or(Verdict()).text == found.verdict.text);
  CHECK(fs::file_size(dir / "r.html") == report.bytes);

  // None of that has changed the model.
  CHECK(model.predict_pixels(images).images.at(0).probabilities == of_file.probabilities);
  model.export_to(dir / "after.safetensors", {.form = "safetensors"});
  CHECK(read_file(dir / "after.safetensors") == read_file(dir / "before.safetensors"));
  if (model.unit() == "pixel") {
    CHECK_THAT(test::error_of([&] { model.export_to(dir / "a.onnx"); }).what(),
               Contains("filters"));
  } else if (kind.has_features) {
    model.export_to(dir / "a.onnx");
    Model(stored(kind.model)).export_to(dir / "b.onnx");
    CHECK(read_file(dir / "a.onnx") == read_file(dir / "b.onnx"));
    model.export_to(dir / "bare.safetensors", {.form = "safetensors", .forget_sources = true});
    CHECK(Model(dir / "bare.safetensors").predict_pixels(images).images.at(0).label ==
          of_file.label);
  }
}

TEST_CASE("a map of pixels crosses its tiles, and has the figures of the whole image") {
  Model model(stored("0.4.0/models/filters"));
  const std::array images{in_memory(resize_area(real_part(512, 512), 530, 515))};
  const Prediction one = model.predict_pixels(images, {.probability_map = true}).images.at(0);
  check_maps(one, 530, 515);
  double first = 0;
  for (std::size_t i = 0; i < one.map.size(); ++i)
    first += one.probability_map[i * one.shares.size()];
  CHECK(first / (530 * 515) == Approx(one.probabilities[0]).margin(1e-6));
}

TEST_CASE("what a method rules out is refused, and an option without effect is a warning") {
  const std::array images{in_memory(real_part(64, 48))};
  const auto refusal = [&](const char* name, const PredictOptions& options) -> std::string {
    return test::error_of([&] { Model(stored(name)).predict_pixels(images, options); }).what();
  };
  CHECK_THAT(refusal("0.3.0/models/groups", {.map = true}), Contains("no area"));
  CHECK_THAT(refusal("0.4.0/models/depths", {.views = 8}), Contains("own views"));
  CHECK_THAT(refusal("0.4.0/models/filters", {.angles = "90"}), Contains("classifies pixels"));
  CHECK_THAT(refusal("0.1.0/run", {.features = true}), Contains("no features"));
  CHECK_THAT(refusal("0.1.0/run", {.views = 3}), Contains("--views"));
  CHECK_THAT(refusal("0.1.0/run", {.pixel_size = NAN}), Contains("--pixel-size"));

  std::string warnings;
  const Listener listener([&](const Event& event) {
    if (event.kind == Event::Kind::warning) warnings += event.text + "\n";
  });
  const test::TempDir dir;
  Model model(stored("0.4.0/models/depths"));
  const Predictions made = model.predict_pixels(images, {.channel_files = "_a,_b", .as_cut = true});
  CHECK(join(made.warnings, "\n") + "\n" == warnings);
  model.report(dir / "r.html", {.test = {.count = 5, .seed = 2}});
  model.evaluate({stored("0.4.0/images/new")}, {.balanced = false});
  const Model of_filters(stored("0.4.0/models/filters"), "int8");
  for (const char* words : {"--as-cut has no", "--channel-files has no", "--count, --seed have no",
                            "--balance has no", "--precision has no"})
    CHECK_THAT(warnings, Contains(words));
}

TEST_CASE("bad images are named, and leave the model usable") {
  Model model(stored("0.4.0/models/depths"));
  std::vector images{in_memory(real_part(64, 48), "good"),
                     in_memory(test::noise_image(64, 48, 4, 1), "opaque")};
  const Predictions made = model.predict_pixels(images);
  REQUIRE(made.images.size() == 1);
  CHECK_THAT(made.left_out.at(0).reason, Contains("4 channels"));
  images.back().pixels.bytes.pop_back();
  CHECK(test::error_of([&] { model.predict_pixels(images); }).code() == Errc::bad_input);
  images.pop_back();
  request_stop();
  const Errc code = test::error_of([&] { model.predict_pixels(images); }).code();
  withdraw_stop();
  CHECK(code == Errc::interrupted);
  CHECK(model.predict_pixels(images).images.at(0).probabilities == made.images[0].probabilities);
  CHECK(test::error_of([] { const Model absent("no such model"); }).code() == Errc::not_found);
}

TEST_CASE("training returns the model with its verdict, and tells one rising fraction") {
  const test::TempDir dir;
  std::vector<double> fractions;
  std::size_t choices = 0;
  const Listener listener([&](const Event& event) {
    if (event.progress.fraction) fractions.push_back(*event.progress.fraction);
    if (event.kind == Event::Kind::choice) ++choices;
  });
  TrainedModel made = train({.places = {stored("0.4.0/images/gels")},
                             .output = dir / "model",
                             .keys = {{"crop", "left=8"}},
                             .independent = true,
                             .from = stored("0.4.0/encoder")});
  CHECK(std::ranges::is_sorted(fractions));
  CHECK(fractions.back() == 1);
  const Json record = parse_json(made.json, "auto.json");
  CHECK(record["choices"].size() == choices);
  CHECK(made.verdict.score.value_or(Score()).value == record["verdict"]["balanced_accuracy"]);
  CHECK(name_of(made.verdict.grade) == record["verdict"]["grade"]);
  CHECK(made.model.verdict().value_or(Verdict()).grade == made.verdict.grade);
  CHECK(made.verdict.summary.size() < made.verdict.text.size());

  const std::array images{in_memory(real_part(40, 32))};
  const Prediction one = made.model.predict_pixels(images, {.map = true}).images.at(0);
  REQUIRE(one.width == 40);
  for (std::size_t i = 0; i < one.map.size(); ++i) REQUIRE((one.map[i] < 0) == (i % 40 < 8));
  CHECK(test::error_of([&] { train({.places = {"a"}, .output = "b", .per = "cell"}); }).code() ==
        Errc::usage);
}
