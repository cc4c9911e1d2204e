// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/portable/portable.h"

#include <ATen/Functions.h>
#include <c10/core/GradMode.h>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/image/objects/watershed.h"
#include "trainer/data/views.h"
#include "trainer/model/export/onnx/layers.h"
#include "trainer/model/export/program_script.h"
#include "trainer/model/pixels/network_tiles.h"
#include "trainer/model/pixels/pixel_mapping.h"
#include "trainer/model/portable/input.h"
#include "trainer/model/portable/levels.h"
#include "trainer/model/portable/programs.h"
#include "trainer/model/portable/sample.h"
#include "trainer/model/portable/usage.h"
#include "trainer/model/predict/predictor.h"
#include "trainer/prediction/objects/separation.h"

namespace frag::trainer {
namespace {

using portable::input_for;
using portable::Term;
using Answering = std::function<std::vector<Term>(const Term& raw)>;

const char* name_of_output(const ModelCard& card, std::size_t number) {
  constexpr std::array kOutputNames{"probabilities", "unfamiliar", "check"};
  return task_of(card.target).has_depths && number > 0 ? "depth" : kOutputNames.at(number);
}

// Rounding a level the other way moves a probability by about 0.001.
constexpr double kLargestDifference = 0.005, kLargestDifferenceOfScore = 0.02;
// Twice the widest blur. Tiles less both margins remain multiples of the coarsest octave.
constexpr std::int64_t kMarginOfPixels = 64;

[[noreturn]] void refuse_graph(const std::string& what, const std::string& way_out) {
  throw Error(Errc::bad_input, what + " cannot go into a graph; " + way_out);
}

void require_portable_recipe(const Recipe& recipe, bool gives_map) {
  const std::string contrast = std::string("the contrast ") + name_of(recipe.contrast);
  if (gives_map && recipe.contrast != Contrast::none) {
    refuse_graph(contrast + ", which depends on the whole image and not on a tile,",
                 "train again with no contrast, or with a fixed range");
  }
  if (gives_map && recipe.resize)
    refuse_graph("resizing the whole image", "train again with no resize");
  if (gives_map) return;
  const std::string by_hand = ", or prepare the fragments yourself for <to> onnx"_spelled;
  if (recipe.contrast != Contrast::none && recipe.contrast != Contrast::stretch)
    refuse_graph(contrast, "train again with the contrast stretch or none" + by_hand);
  if (recipe.field == FieldOfView::round)
    refuse_graph("the search for a round field of view", "train again with a crop" + by_hand);
  if (recipe.leaves_out()) {
    refuse_graph("leaving out glass and blank tiles (min_detail, min_foreground)",
                 "add <tile_map> for the classes of tiles"_spelled + by_hand);
  }
}

PortableArray array_of(std::string name, const at::Tensor& tensor) {
  const at::Tensor dense = tensor.contiguous();
  const float* first = dense.data_ptr<float>();
  return {std::move(name), dense.sizes().vec(), {first, first + dense.numel()}};
}

// `expected` has the first outputs. A distance counts relative to its size.
double require_agreement(const ModelCard& card, const std::vector<at::Tensor>& found,
                         const std::vector<at::Tensor>& expected) {
  std::vector<double> differences;
  for (std::size_t i = 0; i < expected.size(); ++i) {
    differences.push_back(
        found.at(i).sub(expected[i]).abs().div(expected[i].clamp_min(1)).max().item<double>());
    if (differences[i] <= (i == 0 ? kLargestDifference : kLargestDifferenceOfScore)) continue;
    throw Error(Errc::internal, std::string("the graph's output ") + name_of_output(card, i) +
                                    " differs from the model's by " +
                                    format_fixed(differences[i], 3) +
                                    ", so nothing was written; please report this");
  }
  return differences.front();
}

struct GraphSource {
  const ModelCard& card;
  const Recipe& recipe;
  PortableInput input;
  Answering answer;
  std::function<std::vector<at::Tensor>(const Picture&)> expect;  // what the classifier itself says
};

std::vector<std::pair<std::string, std::string>> metadata_of(const Portable& made,
                                                             const ModelCard& card) {
  const PortableInput& input = made.input;
  Json all{{"classes", card.classes},
           {"bits", input.bits},
           {"pixel_size", input.pixel_size > 0 ? Json(input.pixel_size) : Json()},
           {"largest_edge", input.tile > 0 ? input.tile : kLongestEdge},
           {"margin", input.margin},
           {"usage", join(made.duties, " ") + " " + join(made.usage, " ")}};
  if (task_of(card.target).has_depths) {
    all["objects"] = to_json(card)["objects"];
    const PerLabel<bool> has_objects = classes_of_objects(card);
    all["objects"]["background"] = std::ranges::find(has_objects, false) - has_objects.begin();
  }
  std::vector<std::pair<std::string, std::string>> texts;
  for (const auto& [key, value] : all.items()) texts.emplace_back(key, json_text(value));
  return texts;
}

Portable write_graph(const GraphSource& source, const PortableRequest& request) {
  const c10::NoGradGuard no_grad;
  const PortableInput& input = source.input;
  require_portable_recipe(source.recipe, input.tile > 0);
  if (input.tile > 0 && source.recipe.level > 0 && input.pixel_size == 0) {
    refuse_graph("the choice of a level of the pyramid",
                 "state the size of that level's pixels with <pixel_size>"_spelled);
  }
  const at::Tensor sample = portable::sample_for(input, request, source.card, source.recipe);
  const std::vector<at::Tensor> expected =
      source.expect(portable::picture_of_sample(sample, input, source.card, source.recipe));
  const models::Program program = [&](models::ProgramBody& body, const std::string& x) {
    portable::Steps steps(body);
    const Term raw(steps, x);
    std::vector<Term> outputs = source.answer(raw);
    if (input.tile > 0)
      outputs[0] =
          portable::unless_misread(outputs[0], std::ssize(source.card.classes), raw, input);
    for (const Term& output : outputs) body.output(output.variable());
  };

  Portable made{.input = input,
                .duties = portable::duties_of(input, source.card, source.recipe),
                .usage = portable::usage_of(input, source.card),
                .sample = array_of("image", sample)};
  onnx::Graph graph(onnx::EqualConstants::shared, onnx::Readers::recent);
  std::vector<onnx::Size> sizes{1, "channels", "height", "width"};
  if (input.tile > 0) sizes.assign(made.sample.sizes.begin(), made.sample.sizes.end());
  std::vector<at::Tensor> found;
  for (const auto& [value, example] : onnx::convert_program(
           program, {graph.shaped_input(made.sample.name, sizes), sample}, graph)) {
    const PortableArray& answer =
        made.answers.emplace_back(array_of(name_of_output(source.card, found.size()), example));
    graph.shaped_output(answer.name, value, {answer.sizes.begin(), answer.sizes.end()});
    found.push_back(example);
  }
  made.difference = require_agreement(source.card, found, expected);
  made.opset = graph.opset();
  made.onnx = graph.file(metadata_of(made, source.card));
  if (auto script = request.with_torchscript ? script_of_program(program, sample) : std::nullopt) {
    require_agreement(source.card, script->answers, expected);
    made.torchscript = std::move(script->file);
  }
  return made;
}

PicturePrediction predicted_for(Classifier& classifier, const Picture& picture) {
  Predictor predictor(classifier);
  return predictor.predict("", predictor.view(picture, [](auto) {}));
}

// [1, classes, tile, tile]
at::Tensor expected_map_of_tiles(Classifier& classifier, const Picture& picture,
                                 std::int64_t edge) {
  const ModelCard& card = classifier.card();
  if (card.views.of_tiles)
    return at::tensor(predicted_for(classifier, picture).mean).view({1, -1, 1, 1});
  const std::int64_t tile = picture.tiling.width();
  const Tiling grid(tile, tile, std::array{Angle()}, central_tiles(edge));
  const std::size_t shown = card.views.shown();
  const bool is_trained = !card.views.empty() && shown == card.views.encoded();
  Network& network = is_trained ? classifier.trained.value() : classifier.network;
  ViewScale scale{.tile = edge, .input = card.input, .network = Json::object()};
  if (!card.views.empty()) scale = card.views.scales[shown];
  scale.turned = false;
  FragmentSet set({scale.input, network.card().channels, network.card().bits});
  while (set.size() < grid.tiles())
    set.add(render_view(*picture.pixels, grid, set.size(), scale), 0, 0);
  const std::vector<float> rows =
      card.views.empty()
          ? network.probabilities(set)
          : softmax(apply_head(classifier.heads[shown], network.view_features(set)).logits,
                    card.classes.size(), card.temperature);
  return at::tensor(rows)
      .view({1, tile / edge, tile / edge, -1})
      .permute({0, 3, 1, 2})
      .repeat_interleave(edge, 2)
      .repeat_interleave(edge, 3);
}

Portable portable_map_of_tiles(Classifier& classifier, const Recipe& recipe,
                               const PortableRequest& request) {
  constexpr std::int64_t kDefaultTile = 512, kMostPerEdge = 4;
  const std::int64_t edge = portable::edge_of_mapped_tiles(classifier.card());
  if (edge == 0) {
    throw Error(Errc::bad_input,
                "this model sees only whole images, so it has no map of tiles; export it with <to> "
                "portable and no <tile_map>, or train one with <tile>"_spelled);
  }
  const std::int64_t tile =
      classifier.card().views.of_tiles
          ? edge
          : edge * std::clamp<std::int64_t>(kDefaultTile / edge, 1, kMostPerEdge);
  const PortableInput input = input_for(classifier.card(), recipe, request, tile);
  return write_graph(
      {classifier.card(), recipe, input,
       [&](const Term& raw) {
         return std::vector{portable::classify_tiles(classifier, recipe, input, raw)};
       },
       [&](const Picture& picture) {
         return std::vector{expected_map_of_tiles(classifier, picture, edge)};
       }},
      request);
}

// Three, two or one fragments of the encoder along each edge, which overlap by a quarter.
std::int64_t tile_for_pixels(const PixelClassifier& classifier) {
  constexpr std::int64_t kTileOfNetwork = 512;
  if (classifier.network) return kTileOfNetwork * classifier.card.shrink;
  const std::int64_t factor = classifier.patches ? classifier.patches->factor : 1;
  return kPatchTile * factor * (factor == 1 ? 10 : factor == 2 ? 7 : 4) / 4;
}

}  // namespace

Portable make_portable(Classifier classifier, const PortableRequest& request) {
  const ModelCard& card = classifier.card();
  const std::string released = "use <to> onnx, which takes prepared fragments"_spelled;
  if (card.model == kTorchScript)
    refuse_graph("a TorchScript module with its preparation", released);
  classifier.pack(Precision::full);
  const Recipe recipe = rules_of(card).recipe;
  if (request.maps_tiles) return portable_map_of_tiles(classifier, recipe, request);
  if (card.views.per_group) refuse_graph("a class for a group of images", released);

  const PortableInput input = input_for(card, recipe, request);
  const auto expect = [&](const Picture& picture) {
    const PicturePrediction said = predicted_for(classifier, picture);
    return std::vector{at::tensor(said.mean), at::tensor(said.unfamiliarity().value_or(-1))};
  };
  const auto answer = [&](const Term& raw) {
    return portable::classify_image(classifier, recipe, input, raw);
  };
  Portable made = write_graph({card, recipe, input, answer, expect}, request);
  made.has_familiarity = classifier.familiarity || card.textures;
  return made;
}

Portable make_portable(PixelClassifier classifier, const PortableRequest& request) {
  classifier.pack(Precision::full);
  Recipe& recipe = classifier.card.recipe.value();
  const bool is_stretched =
      task_of(classifier.card.target).has_depths &&
      (recipe.contrast == Contrast::stretch || recipe.contrast == Contrast::limited);
  if (is_stretched) {
    recipe.contrast = Contrast::none;
    classifier.card.files.bits = classifier.card.bits;
  }
  PortableInput input = input_for(classifier.card, recipe, request, tile_for_pixels(classifier));
  input.is_stretched = is_stretched;
  input.margin = classifier.network ? kMarginOfNetwork * classifier.card.shrink : kMarginOfPixels;
  input.asks_for_margin = classifier.network.has_value();
  const auto expect = [&](const Picture& picture) {
    const PixelMap map = map_pixels(classifier, *picture.pixels, {.probabilities = true});
    std::vector all{
        at::tensor(map.probabilities).view({1, input.tile, input.tile, -1}).permute({0, 3, 1, 2})};
    if (!map.depths) return all;
    std::string depths = map.depths->part({0, 0, input.tile, input.tile}).packed();
    all.push_back(at::from_blob(depths.data(), {1, 1, input.tile, input.tile}, at::kByte)
                      .to(at::kFloat)
                      .div(kFullDepth));
    return all;
  };
  const auto answer = [&](const Term& raw) {
    return portable::classify_pixels(classifier, input, raw);
  };
  return write_graph({classifier.card, recipe, input, answer, expect}, request);
}

}  // namespace frag::trainer
