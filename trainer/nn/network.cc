// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/network.h"

#include <ATen/Context.h>
#include <ATen/Functions.h>
#include <c10/core/GradMode.h>

#include <algorithm>
#include <stdexcept>

#include "libfrag/base/digest.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/data/data_card.h"
#include "trainer/data/texture.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/nn/compute_impl.h"
#include "trainer/nn/models/adapters.h"
#include "trainer/nn/models/initial.h"
#include "trainer/nn/models/layers.h"
#include "trainer/nn/models/script.h"
#include "trainer/nn/models/transformer_block.h"
#include "trainer/nn/models/unet_shape.h"
#include "trainer/nn/named_tensors.h"
#include "trainer/nn/network_impl.h"

namespace frag::trainer {
namespace {

using rounds::TensorKind;

// The usual deviation of 8-bit photographs, which models that subtract only the mean expect. Images
// of 16 bits often fill a small part of their range, so they are scaled to it.
constexpr double kUsualDeviation = 64;

void require_two_classes(const ModelCard& card) {
  if (card.classes.size() < 2)
    throw Error(Errc::bad_input,
                "a network needs at least two classes; give each class a folder of images");
}

// The rest of each edge would go unseen.
void check_steps(std::int64_t input, std::int64_t patch, const std::string& what) {
  if (input % patch == 0) return;
  const std::int64_t less = input / patch * patch;
  throw Error(Errc::usage, "the input size " + std::to_string(input) + " px is no multiple of " +
                               what + " of " + std::to_string(patch) + " px; use " +
                               std::to_string(less) + " or " + std::to_string(less + patch));
}

const models::Kind& kind_of(const ModelCard& card, const std::string& what) {
  if (card.model == kOwnModel) {
    throw Error(Errc::bad_input, what +
                                     ": its model was submitted from Python, and only that code "
                                     "knows its layers; load the weights into it there");
  }
  const models::Kind* kind = models::find_kind(card.model);
  if (kind == nullptr)
    throw Error(Errc::bad_input, what + ": unknown model \"" + card.model + "\"");
  const bool has_maps = task_of(kind->target).has_maps;
  if (has_maps && card.shrink == 0) {
    throw Error(Errc::usage,
                "the model " + card.model +
                    " gives a class to each pixel, so it is no encoder of images; only "
                    "auto, fit, sweep and submit train it");
  }
  if (!has_maps && card.shrink > 0)
    throw Error(Errc::bad_input, what + ": only the model unet has a shrink");
  if (task_of(kind->target).has_depths != task_of(card.target).has_depths)
    throw Error(Errc::bad_input, what + ": the key \"objects\" does not fit the model");
  const bool has_patches = card.model == kTransformer;
  const std::int64_t smallest = has_patches ? card.transformer.patch : kind->smallest_input;
  if (card.input < smallest) {
    throw Error(Errc::bad_input, what + ": the input size " + std::to_string(card.input) +
                                     " px is too small for " + card.model + ", which needs " +
                                     std::to_string(smallest) + " px");
  }
  if (has_patches) check_steps(card.input, card.transformer.patch, "this transformer's patches");
  if (card.shrink > 0) check_steps(card.input, models::kUnetStride, "this network's stride");
  return *kind;
}

std::shared_ptr<models::Model> build_script(const ModelCard& card, const models::Shape& shape,
                                            const std::string& what, const ModuleFile* module) {
  const std::string wanted = "the TorchScript module " + card.module_sha256.substr(0, 12);
  if (module == nullptr)
    throw Error(Errc::bad_input, what + ": its network is " + wanted + ", which is missing here");
  if (module->sha256 != card.module_sha256) {
    throw Error(Errc::bad_input, what + ": its network is " + wanted + ", but " + module->name +
                                     " is a different one (" + module->sha256.substr(0, 12) + ")");
  }
  try {
    return models::load_script(module->bytes, shape);
  } catch (const std::invalid_argument& problem) {
    throw Error(Errc::bad_input, module->name + ": " + problem.what());
  }
}

models::Shape model_shape(const ModelCard& card) {
  return {.channels = card.channels,
          .classes = static_cast<std::int64_t>(card.classes.size()),
          .input = card.input,
          .transformer = card.transformer};
}

std::shared_ptr<models::Model> build(const ModelCard& card, const std::string& what,
                                     const ModuleFile* module) {
  const models::Shape shape = model_shape(card);
  if (card.model == kTorchScript) return build_script(card, shape, what, module);
  const auto model = kind_of(card, what).build(shape);
  if (card.norm_epsilon) models::set_norm_epsilon(*model, *card.norm_epsilon);
  // Otherwise oneDNN's convolutions would spend a third of their time reordering weights.
  for (at::Tensor& parameter : model->parameters()) {
    if (parameter.dim() == 4)
      parameter.set_data(parameter.contiguous(at::MemoryFormat::ChannelsLast));
  }
  return model;
}

// Empty if the model can read these depths.
std::string problem_of_depths(const models::Depths& depths, const models::Model& model,
                              const std::string& name) {
  const std::int64_t deepest = model.deepest();
  for (std::int64_t before = 0; const std::int64_t depth : depths) {
    if (deepest == 0) return name + " has no depths to choose from; leave them out";
    if (depth < 1 || depth > deepest) {
      return name + " has no depth " + std::to_string(depth) + "; choose among its " +
             (name == kTransformer ? "blocks" : "stages") + " 1 to " + std::to_string(deepest);
    }
    if (depth <= std::exchange(before, depth)) return "name each depth once, in ascending order";
  }
  return "";
}

ModelCard card_without_views(const rounds::ModelWeights& weights, const std::string& what) {
  ModelCard card = model_card_from_json(weights.layout.card, what);
  if (card.views.empty()) return card;
  throw Error(Errc::usage, what +
                               " classifies images from several views, which this command cannot "
                               "do; use it with predict, eval, report, export or <from>"_spelled);
}

FragmentSet moved_diagonally(const FragmentSet& set, std::int64_t pixels) {
  FragmentSet moved(set.shape());
  for (std::size_t i = 0; i < set.size(); ++i)
    moved.add(shifted(set.image(i), pixels, pixels), set.labels()[i], set.sources()[i]);
  return moved;
}

// Every tensor of the model with its name, parameters first; they share the model's storage.
std::vector<NamedTensor> tensors_of(const models::Model& model) {
  std::vector<NamedTensor> all;
  const std::set<std::string> fixed = models::fixed_parameters(model);
  for (const auto& item : model.named_parameters()) {
    all.push_back(
        named_tensor(item.key(), item.value(),
                     fixed.contains(item.key()) ? TensorKind::fixed : TensorKind::parameter));
  }
  for (const auto& item : model.named_buffers()) {
    const bool counter = !item.value().is_floating_point();
    all.push_back(
        named_tensor(item.key(), item.value(), counter ? TensorKind::counter : TensorKind::buffer));
  }
  return all;
}

}  // namespace

const std::vector<ModelInfo>& list_models() {
  static const std::vector<ModelInfo> all = [] {
    std::vector<ModelInfo> list;
    for (const models::Kind& kind : models::kinds()) {
      list.push_back({.name = kind.name,
                      .summary = kind.summary,
                      .timm_name = kind.timm_name,
                      .input = kind.defaults.input,
                      .smallest_input = kind.smallest_input,
                      .subtracts_mean_only = kind.scaling == models::Scaling::subtract_mean,
                      .batch = kind.defaults.batch,
                      .learning_rate = kind.defaults.learning_rate,
                      .momentum = kind.defaults.momentum,
                      .weight_decay = kind.defaults.weight_decay,
                      .settings = kind.defaults.settings,
                      .target = kind.target,
                      .expects_encoder = kind.defaults.expects_encoder});
    }
    return list;
  }();
  return all;
}

const ModelInfo& model_info(const std::string& name) {
  static const ModelInfo script{.name = kTorchScript,
                                .summary = "a module from a file",
                                .input = 224,
                                .smallest_input = 1,
                                .batch = 32,
                                .learning_rate = 0.01,
                                .momentum = 0.9};
  if (name == kTorchScript) return script;
  std::vector<std::string> names;
  for (const ModelInfo& info : list_models()) {
    if (info.name == name) return info;
    names.push_back(info.name);
  }
  throw Error(Errc::usage, "unknown model \"" + name + "\"; use one of " + join(names, ", "));
}

ModelSize model_size(const std::string& model, std::int64_t channels, std::int64_t classes,
                     std::int64_t input) {
  const ModelInfo& info = model_info(model);
  if (model == kTorchScript) throw Error(Errc::usage, "a TorchScript module has no built-in size");
  const models::Size size =
      measure(*models::find_kind(model),
              {.channels = channels, .classes = classes, .input = input > 0 ? input : info.input});
  return {.parameters = size.parameters, .operations = size.operations};
}

std::int64_t parameter_count(const std::string& model, std::int64_t channels,
                             std::int64_t classes) {
  return model_size(model, channels, classes).parameters;
}

ModelCard make_card(const ModuleFile& module, const Catalog& catalog, const FragmentSet& sample) {
  ModelCard card = make_card(kTorchScript, catalog, sample);
  card.module_sha256 = module.sha256;
  return card;
}

ModelCard make_card(const std::string& model, const Catalog& catalog, const FragmentSet& sample) {
  ModelCard card = card_of_data(model, catalog, sample);
  card.pads = sample.shape().pads;
  if (model_info(model).subtracts_mean_only) {
    for (double& deviation : card.deviation)
      deviation = card.bits == 16 ? deviation / kUsualDeviation : 1.0;
  }
  return card;
}

std::int64_t input_near(const ModelCard& card, std::int64_t wanted) {
  constexpr std::int64_t kUsualStride = 32;
  const models::Kind& kind = kind_of(card, "model card");
  if (kind.fixed_input || wanted == card.input) return card.input;
  const bool has_patches = card.model == kTransformer;
  const std::int64_t step = has_patches ? card.transformer.patch : kUsualStride;
  const std::int64_t least = std::max(std::min(step, card.input), kind.smallest_input);
  return std::max((wanted + step / 2) / step * step, has_patches ? step : least);
}

std::int64_t operations_of(const ModelCard& card, std::int64_t edge) {
  models::Shape shape = model_shape(card);
  shape.input = edge;
  return measure(kind_of(card, "model card"), shape, card.depths).operations;
}

std::int64_t stages_of(const ModelCard& card) {
  const models::ShapeOnly no_numbers;
  return std::ssize(kind_of(card, "model card").build(model_shape(card))->stages());
}

std::set<std::string> head_tensors(const ModelCard& card) {
  if (card.model == kTorchScript) return {};
  const models::ShapeOnly no_numbers;
  return models::head_parameters(*kind_of(card, "model card").build(model_shape(card)));
}

const Normaliser& Network::normaliser() const {
  return impl_->normaliser;
}

at::Tensor Network::Impl::view_of(const float* pixels, std::size_t fragments,
                                  std::int64_t edge) const {
  const std::int64_t channels = card.channels;
  return at::from_blob(const_cast<float*>(pixels),
                       {static_cast<std::int64_t>(fragments), channels, edge, edge},
                       {edge * edge * channels, 1, edge * channels, channels}, at::kFloat)
      .contiguous(at::MemoryFormat::ChannelsLast)
      .to(device);
}

at::Tensor Network::Impl::tensor_of(const Batch& batch) const {
  return view_of(batch.pixels.data(), batch.size(), card.input);
}

at::Tensor Network::Impl::tensor_of(const FragmentSet& set, std::span<const std::uint32_t> indices,
                                    std::uint8_t symmetry) {
  const InputShape& shape = set.shape();
  if (shape.channels != card.channels || shape.bits != card.bits) {
    throw Error(Errc::internal, "the fragments do not have the shape of the network's input");
  }
  thread_local std::vector<float> buffer;
  buffer.resize(indices.size() * set.values());
  normaliser.fill(set, indices, symmetry, buffer.data());
  return view_of(buffer.data(), indices.size(), shape.edge);
}

Network::Impl::Impl(ModelCard card_in, const std::string& what, const ModuleFile* module)
    : card(std::move(card_in)),
      normaliser(card),
      model(build(card, what, module)),
      device(device_of_networks()) {
  if (const auto problem = problem_of_depths(card.depths, *model, card.model); !problem.empty())
    throw Error(Errc::bad_input, what + ": " + problem);
  if (!card.depths.empty())
    model = with_depths(model, kind_of(card, what), model_shape(card), card.depths);
  if (!device.is_cpu()) model->to(device);
}

Network::Network(ModelCard card, std::uint64_t seed, const ModuleFile* module) {
  require_two_classes(card);
  at::manual_seed(seed);
  impl_ = std::make_unique<Impl>(std::move(card), "model card", module);
}

Network::Network(ModelCard card, const rounds::ModelWeights& weights, const std::string& what,
                 const ModuleFile* module) {
  const models::Undrawn undrawn;
  impl_ = std::make_unique<Impl>(std::move(card), what, module);
  const std::string lacking =
      models::add_adapters(*impl_->model, rounds::adapters_in(weights.layout));
  if (!lacking.empty())
    throw Error(Errc::bad_input, what + ": the model takes no adapter at " + in_quotes(lacking));
  load(weights, what);
}

Network::Network(const rounds::ModelWeights& weights, const std::string& what,
                 const ModuleFile* module)
    : Network(card_without_views(weights, what), weights, what, module) {}

Network::Network(const rounds::WeightsFile& file, const std::string& what, const ModuleFile* module)
    : Network(rounds::trained_network(rounds::read_weights(file)), what, module) {}

Network Network::unfilled(ModelCard card) {
  require_two_classes(card);
  const models::Undrawn undrawn;
  Network network;
  network.impl_ = std::make_unique<Impl>(std::move(card), "model card", nullptr);
  network.set_depths(network.card().depths);
  return network;
}

Network::Network() = default;
Network::~Network() = default;
Network::Network(Network&&) noexcept = default;
Network& Network::operator=(Network&&) noexcept = default;

const ModelCard& Network::card() const {
  return impl_->card;
}

std::int64_t Network::parameters() const {
  return models::parameter_count(*impl_->model);
}

void Network::fit_to(const FragmentSet& sample) {
  constexpr std::size_t kBatch = 16;
  impl_->unpack();
  std::uint32_t next = 0;
  impl_->model->fit_to([&] {
    std::vector<std::uint32_t> indices;
    while (next < sample.size() && indices.size() < kBatch) indices.push_back(next++);
    return indices.empty() ? at::Tensor() : impl_->tensor_of(sample, indices);
  });
}

void Network::add_adapters(const TrainSpec& spec, std::uint64_t seed) {
  if (card().model != kTransformer)
    throw Error(Errc::usage,
                "adapters are for transformers, not for " + card().model + "; leave them out");
  const rounds::Adapters wanted =
      spec.freeze == kBackbone ? rounds::Adapters()
                               : models::adapters_for(*impl_->model, spec.freeze, spec.adapters);
  if (wanted.empty())
    throw Error(Errc::usage,
                "freeze leaves no block for adapters; freeze fewer stages, or leave adapters out");
  impl_->unpack();
  at::manual_seed(seed);
  if (!models::add_adapters(*impl_->model, wanted).empty())
    throw Error(Errc::internal, "the network has adapters already");
}

rounds::Adapters Network::adapters() const {
  return models::adapters_of(*impl_->model);
}

void Network::load(const rounds::ModelWeights& weights, const std::string& what) {
  impl_->unpack();
  load_tensors(tensors_of(*impl_->model), weights, what);
}

void Network::fill(
    const std::function<const rounds::TensorNumbers*(const rounds::TensorInfo&)>& numbers_for) {
  impl_->unpack();
  for (const NamedTensor& named : tensors_of(*impl_->model)) {
    if (const rounds::TensorNumbers* given = numbers_for(named.info)) load_tensor(named, *given);
  }
}

std::string Network::digest_of_layers() const {
  const std::set<std::string> head = models::head_parameters(*impl_->model);
  Xxh3 digest;
  for (const NamedTensor& named : tensors_of(*impl_->model)) {
    if (!head.contains(named.info.name)) digest.update(rounds::bytes_of(numbers_of_tensor(named)));
  }
  return digest.hex();
}

rounds::ModelWeights Network::numbers() const {
  return numbers_of(tensors_of(*impl_->model), to_json(impl_->card));
}

std::string Network::weights() const {
  return rounds::write_weights(numbers());
}

std::vector<float> Network::logits(const FragmentSet& set, std::uint8_t symmetry) {
  return impl_->rows_of(set, symmetry, card().classes.size(), &models::Model::forward);
}

std::int64_t Network::feature_count() const {
  const at::Tensor weight = impl_->model->head().weight;
  const bool alone = !impl_->model->auxiliary_head().weight.defined();
  return weight.defined() && alone && card().shrink == 0 ? weight.size(1) : 0;
}

std::vector<float> Network::features(const FragmentSet& set) {
  return impl_->rows_of(set, 0, static_cast<std::size_t>(feature_count()), &models::Model::features,
                        Network::Impl::Filling::whole_batches);
}

std::vector<float> Network::logits_of(std::span<const float> features) const {
  const c10::NoGradGuard no_grad;
  const models::Head head = impl_->model->head();
  const at::Tensor rows = at::tensor(at::ArrayRef<float>(features.data(), features.size()));
  const at::Tensor outputs =
      at::linear(rows.view({-1, feature_count()}), head.weight.cpu().flatten(1), head.bias.cpu());
  return {outputs.data_ptr<float>(), outputs.data_ptr<float>() + outputs.numel()};
}

void Network::set_head(std::span<const float> weight, std::span<const float> bias) {
  const c10::NoGradGuard no_grad;
  const auto replace = [](const at::Tensor& tensor, std::span<const float> numbers) {
    tensor.copy_(at::tensor(at::ArrayRef<float>(numbers.data(), numbers.size())).view_as(tensor));
  };
  const models::Head head = impl_->model->head();
  replace(head.weight, weight);
  replace(head.bias, bias);
}

std::vector<std::int64_t> Network::depth_widths() const {
  if (card().depths.empty()) return {feature_count()};
  return feature_widths(kind_of(card(), "model card"), model_shape(card()), card().depths);
}

std::vector<std::int64_t> Network::edges_of_maps(const std::vector<std::int64_t>& depths,
                                                 std::int64_t edge) const {
  const models::ShapeOnly no_numbers;
  const c10::NoGradGuard no_grad;
  models::Shape shape = model_shape(card());
  shape.input = edge;
  std::vector<std::int64_t> edges;
  kind_of(card(), "model card")
      .build(shape)
      ->visit_depths(
          at::empty({1, shape.channels, edge, edge}, models::weight_options()), depths,
          [&](const models::AtDepth<at::Tensor>& one) { edges.push_back(one.maps.size(2)); });
  return edges;
}

const models::Model& Network::layers() const {
  return *impl_->model;
}

void Network::set_depths(std::vector<std::int64_t> depths) {
  if (const auto problem = problem_of_depths(depths, *impl_->model, card().model); !problem.empty())
    throw Error(Errc::usage, problem);
  if (card().model == kTorchScript) return;
  impl_->model =
      with_depths(impl_->model, kind_of(card(), "model card"), model_shape(card()), depths);
  impl_->card.depths = std::move(depths);
}

std::vector<std::int64_t> Network::usual_depths() const {
  constexpr std::int64_t kUsualDepths = 4;
  const std::int64_t deepest = impl_->model->deepest(), count = std::min(deepest, kUsualDepths);
  std::vector<std::int64_t> depths;
  for (std::int64_t i = 1; i <= count; ++i) depths.push_back((i * deepest + count / 2) / count);
  return depths;
}

std::vector<float> resized_positions(std::vector<float> positions, std::int64_t from,
                                     std::int64_t to, PositionResizing resizing) {
  if (from == to) return positions;
  const at::Tensor rows = models::resize_positions(
      at::from_blob(positions.data(), std::ssize(positions)).view({1, from * from, -1}), to,
      resizing);
  return {rows.data_ptr<float>(), rows.data_ptr<float>() + rows.numel()};
}

std::vector<float> softmax(std::vector<float> logits, std::size_t classes, double temperature) {
  const auto columns = static_cast<std::int64_t>(classes);
  const std::int64_t size = static_cast<std::int64_t>(logits.size()) / columns;
  at::Tensor rows = at::from_blob(logits.data(), {size, columns}, at::kFloat);
  rows.copy_(at::softmax(temperature == 1 ? rows : rows / temperature, 1));
  return logits;
}

std::vector<float> Network::probabilities(const FragmentSet& set, int views) {
  constexpr int kShiftedViews = 6;
  std::vector<float> mean(set.size() * card().classes.size());
  const auto add = [&](const FragmentSet& fragments, int symmetries) {
    for (int symmetry = 0; symmetry < symmetries; ++symmetry) {
      const std::vector<float> rows =
          softmax(logits(fragments, static_cast<std::uint8_t>(symmetry)), card().classes.size(),
                  card().temperature);
      for (std::size_t i = 0; i < mean.size(); ++i) mean[i] += rows[i];
    }
  };
  add(set, views == kShiftedViews ? 2 : views);
  if (views == kShiftedViews) {
    for (const std::int64_t step : {-1, 1}) add(moved_diagonally(set, step), 2);
  }
  for (float& probability : mean) probability /= static_cast<float>(views);
  return mean;
}

void Network::set_temperature(double temperature) {
  impl_->card.temperature = temperature;
}

void Network::set_half_turn(bool half_turn) {
  impl_->card.half_turn = half_turn;
}

void Network::set_thresholds(const ObjectThresholds& thresholds) {
  impl_->card.objects = thresholds;
}

void Network::set_colours(ColourNumbers colours) {
  impl_->card.colours = std::move(colours);
}

void Network::set_precision(Precision precision) {
  impl_->card.precision = precision;
}

void Network::set_textures(std::optional<TextureDistribution> textures) {
  impl_->card.textures = std::move(textures);
}

void Network::set_views(ViewPlan views, std::optional<Levels> levels) {
  impl_->card.views = std::move(views);
  impl_->card.levels = levels;
}

std::vector<std::uint32_t> Network::predict(const FragmentSet& set) {
  return most_probable(Probabilities(probabilities(set), impl_->card.classes.size()));
}

}  // namespace frag::trainer
