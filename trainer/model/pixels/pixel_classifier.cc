// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/pixel_classifier.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/data/data_card.h"
#include "trainer/nn/view_tensors.h"

namespace frag::trainer {
namespace {

constexpr int kPixelsVersion = 1;  // of the filters, the fragments and their blending
constexpr int kNetworkVersion = 2;
constexpr std::int64_t kLargestFactor = 16;

std::string layer_name(std::size_t number) {
  return "head." + std::to_string(number);
}

void put_tensor(rounds::ModelWeights& weights, const std::string& name,
                const std::vector<float>& numbers, std::vector<std::int64_t> shape) {
  weights.layout.tensors.push_back({.name = kPixelTensors + name, .shape = std::move(shape)});
  weights.numbers.push_back({.floats = numbers, .integers = {}});
}

void put_layer(rounds::ModelWeights& weights, const std::string& name, const LinearHead& layer) {
  const std::int64_t outputs = std::ssize(layer.bias);
  put_tensor(weights, name + ".weight", layer.weight,
             {outputs, std::ssize(layer.weight) / outputs});
  put_tensor(weights, name + ".bias", layer.bias, {outputs});
}

class PixelWeightsReader {
 public:
  PixelWeightsReader(rounds::ModelWeights weights, const std::string& what)
      : weights_(std::move(weights)), what_(what), key_(what + ": key \"pixels\"") {
    // `fit` and jobs give a network alone.
    plan_ = weights_.layout.card.value("pixels", Json{{"version", kNetworkVersion}});
    weights_.layout.card.erase("pixels");
    require(
        json_get<int>(plan_, "version", key_) == (is_network() ? kNetworkVersion : kPixelsVersion),
        "this program does not know its version; use a newer one");
    for (std::size_t i = weights_.numbers.size(); i-- > 0;) {
      std::vector<rounds::TensorInfo>& tensors = weights_.layout.tensors;
      if (!tensors[i].name.starts_with(kPixelTensors)) continue;
      own_.layout.tensors.push_back(tensors[i]);
      own_.numbers.push_back(std::move(weights_.numbers[i]));
      tensors.erase(tensors.begin() + static_cast<std::ptrdiff_t>(i));
      weights_.numbers.erase(weights_.numbers.begin() + static_cast<std::ptrdiff_t>(i));
    }
  }

  PixelClassifier read() {
    ModelCard card = model_card_from_json(weights_.layout.card, what_);
    if (is_network()) return read_network(std::move(card));
    card.target = Target::pixel;
    PixelClassifier made{
        .card = card,
        .filters = {card.channels, json_get<double>(plan_, "deviation", key_)},
        .smoothing = json_get<double>(plan_, "smoothing", key_),
        .labels = label_rule_from_json(json_get<Json>(plan_, "labels", key_), key_),
        .shares = json_get<std::vector<double>>(plan_, "shares", key_)};
    require(card.classes.size() <= kMaxMapClasses && card.recipe && card.depths.empty(),
            "it does not fit its card");
    require(made.filters.deviation > 0 && made.smoothing >= 0 && made.smoothing <= kMostSmoothing &&
                (made.shares.empty() || made.shares.size() == card.classes.size()),
            "a number is out of range");
    if (card.model != kFiltersAlone) read_patches(made);
    if (plan_.contains("block")) read_familiarity(made);
    auto inputs = static_cast<std::int64_t>(made.filters.features() +
                                            (made.patches ? made.patches->features() : 0));
    for (std::size_t i = 0; i < kPerceptronLayers; ++i) {
      const std::int64_t outputs =
          i + 1 < kPerceptronLayers ? kPerceptronWidth : std::ssize(card.classes);
      made.head.layers.push_back(layer(layer_name(i), outputs, inputs));
      inputs = outputs;
    }
    return made;
  }

 private:
  bool is_network() const { return weights_.layout.card.contains("shrink"); }

  PixelClassifier read_network(ModelCard card) const {
    PixelClassifier made =
        pixel_classifier_of(Network(std::move(card), rounds::trained_network(weights_), what_));
    made.shares = json_get_or(plan_, "shares", made.shares, key_);
    require(made.shares.empty() || made.shares.size() == made.card.classes.size(),
            "a number is out of range");
    if (plan_.contains("block")) read_familiarity(made);
    return made;
  }

  void require(bool holds, const std::string& problem) const {
    if (!holds) throw Error(Errc::bad_input, key_ + ": " + problem);
  }

  std::vector<float> tensor(const std::string& name, const std::vector<std::int64_t>& shape) const {
    const rounds::TensorInfo* found = own_.layout.find(kPixelTensors + name);
    std::vector<float> numbers;
    if (found != nullptr && found->shape == shape) numbers = own_.of(*found).floats;
    require(!numbers.empty() &&
                std::ranges::all_of(numbers, [](float one) { return std::isfinite(one); }),
            "the tensor " + (kPixelTensors + name) + " must hold " + rounds::shape_text(shape) +
                " finite numbers");
    return numbers;
  }

  LinearHead layer(const std::string& name, std::int64_t outputs, std::int64_t inputs) const {
    return {tensor(name + ".weight", {outputs, inputs}), tensor(name + ".bias", {outputs})};
  }

  void read_familiarity(PixelClassifier& made) const {
    const auto block = json_get<std::int64_t>(plan_, "block", key_);
    require(block >= kLeastBlock && block <= kLargestBlock, "its block is out of range");
    const auto width = static_cast<std::int64_t>(2 * made.features());
    const auto read = [&](const std::string& name, const char* rank) {
      return Familiarity{
          tensor(name + ".mean", {width}), tensor(name + ".scale", {width}),
          tensor(name + ".directions", {json_get<std::int64_t>(plan_, rank, key_), width})};
    };
    made.familiarity = {block, read("familiar", "directions")};
    if (plan_.contains("part_directions"))
      made.familiarity->of_parts = read("familiar_parts", "part_directions");
    if (plan_.contains("looks"))
      made.familiarity->looks =
          tensor("familiar_looks",
                 {std::ssize(made.card.classes), json_get<std::int64_t>(plan_, "looks", key_)});
    if (!plan_.contains("mean_directions")) return;
    made.familiarity->of_means = read("familiar_means", "mean_directions");
    made.familiarity->blocks_of_mean = json_get<std::size_t>(plan_, "blocks_of_mean", key_);
    if (plan_.contains("scales"))
      made.familiarity->of_changes =
          layer("familiar_scales", json_get<std::int64_t>(plan_, "scales", key_), width);
  }

  void read_patches(PixelClassifier& made) const {
    PatchScale scale{json_get<std::int64_t>(plan_, "factor", key_),
                     json_get<std::vector<std::int64_t>>(plan_, "depths", key_)};
    Network& encoder = made.encoder.emplace(made.card, weights_, what_);
    require(scale.factor >= 1 && scale.factor <= kLargestFactor && !scale.depths.empty() &&
                std::ranges::is_sorted(scale.depths) &&
                std::ranges::includes(encoder.usual_depths(), scale.depths),
            "its factor or its depths are out of range");
    const std::int64_t width = encoder.patch_width(scale.depths);
    scale.components = layer("components", std::min(width, kPatchComponents), width);
    made.patches = std::move(scale);
  }

  rounds::ModelWeights weights_, own_;
  const std::string& what_;
  const std::string key_;
  Json plan_;
};

}  // namespace

void PixelClassifier::pack(std::optional<Precision> precision) {
  if (encoder) packed_in = encoder->pack(precision);
  if (network) packed_in = network->pack(precision);
}

std::string PixelClassifier::weights() const {
  rounds::ModelWeights all = network   ? network->numbers()
                             : encoder ? encoder->numbers()
                                       : rounds::ModelWeights();
  all.layout.card = to_json(card);
  Json plan{{"version", kPixelsVersion},
            {"deviation", filters.deviation},
            {"smoothing", smoothing},
            {"labels", to_json(labels)},
            {"shares", shares}};
  if (network) plan = {{"version", kNetworkVersion}, {"shares", shares}};
  if (patches) {
    plan["factor"] = patches->factor;
    plan["depths"] = patches->depths;
    put_layer(all, "components", patches->components);
  }
  const auto put_familiarity = [&](const std::string& name, const Familiarity& known) {
    const std::int64_t width = std::ssize(known.mean), rank = std::ssize(known.directions) / width;
    put_tensor(all, name + ".mean", known.mean, {width});
    put_tensor(all, name + ".scale", known.scale, {width});
    put_tensor(all, name + ".directions", known.directions, {rank, width});
    return rank;
  };
  if (familiarity) {
    plan["block"] = familiarity->block;
    plan["directions"] = put_familiarity("familiar", familiarity->of_blocks);
    if (familiarity->of_parts)
      plan["part_directions"] = put_familiarity("familiar_parts", *familiarity->of_parts);
    if (const std::int64_t width = std::ssize(familiarity->looks) / std::ssize(card.classes)) {
      plan["looks"] = width;
      put_tensor(all, "familiar_looks", familiarity->looks, {std::ssize(card.classes), width});
    }
    if (familiarity->of_means) {
      plan["mean_directions"] = put_familiarity("familiar_means", *familiarity->of_means);
      plan["blocks_of_mean"] = familiarity->blocks_of_mean;
    }
    if (!familiarity->of_changes.bias.empty()) {
      plan["scales"] = familiarity->of_changes.bias.size();
      put_layer(all, "familiar_scales", familiarity->of_changes);
    }
  }
  all.layout.card["pixels"] = std::move(plan);
  for (std::size_t i = 0; i < head.layers.size(); ++i)
    put_layer(all, layer_name(i), head.layers[i]);
  return rounds::write_weights(all);
}

PixelClassifier pixel_classifier_of(Network network) {
  PixelClassifier made{.card = network.card(), .labels = network.card().labels};
  reset_tiling(made.card);
  made.network = std::move(network);
  return made;
}

PixelClassifier pixel_classifier_of(rounds::ModelWeights weights, const std::string& what) {
  return PixelWeightsReader(std::move(weights), what).read();
}

}  // namespace frag::trainer
