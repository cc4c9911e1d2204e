// SPDX-License-Identifier: Apache-2.0
//
// A network with its model card. Commands and workers hold this instead of LibTorch's types, so
// only the few files that compute include LibTorch's headers.
//
// A Network belongs to one thread at a time, except in side_by_side(). With equal seeds and thread
// counts, every result is equal to the last bit.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "libfrag/weights/adapters.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/data/batch.h"
#include "trainer/data/fragment_set.h"
#include "trainer/data/network_answers.h"
#include "trainer/data/settings/model_card.h"
#include "trainer/data/settings/module_file.h"
#include "trainer/nn/compute.h"

namespace frag::models {
class Model;
}

namespace frag::onnx {
class Graph;
}

namespace frag::trainer {

// A line of `fragtrain models`, and the model's default settings.
struct ModelInfo {
  std::string name;
  std::string summary;
  std::string timm_name = {};        // of the same network in timm, if that is not `name`
  std::int64_t input = 0;            // pixels
  std::int64_t smallest_input = 0;   // pixels
  bool subtracts_mean_only = false;  // 8-bit pixels are not divided by the standard deviation
  std::int64_t batch = 0;
  double learning_rate = 0;
  double momentum = 0;
  double weight_decay = 0;
  Json settings = Json::object();  // further keys of train_keys(); the rates are for its optimizer
  Target target = Target::item;
  bool expects_encoder = false;  // its rate is that for one that has learned
};

const std::vector<ModelInfo>& list_models();

// A model's defaults; also accepts "torchscript", which is not listed. Throws Errc::usage that
// lists the models if the name is unknown.
const ModelInfo& model_info(const std::string& name);

struct ModelSize {
  std::int64_t parameters = 0;
  std::int64_t operations = 0;  // multiply-adds of convolutions and linear layers, for one input
};

// The size of a network of that model, without creating it. `input` 0: the model's default. Errors
// as model_info.
ModelSize model_size(const std::string& model, std::int64_t channels, std::int64_t classes,
                     std::int64_t input = 0);
std::int64_t parameter_count(const std::string& model, std::int64_t channels, std::int64_t classes);

// A card for a new network; mean and deviation come from `sample`'s pixels, in the form the model
// uses.
ModelCard make_card(const std::string& model, const Catalog& catalog, const FragmentSet& sample);
ModelCard make_card(const ModuleFile& module, const Catalog& catalog, const FragmentSet& sample);

// As the functions of a Network with that card.
std::int64_t input_near(const ModelCard& card, std::int64_t wanted);
std::int64_t operations_of(const ModelCard& card, std::int64_t edge);
// The number of its stages, as `freeze` counts them.
std::int64_t stages_of(const ModelCard& card);

// The names of the tensors that depend on the number of classes. A TorchScript module has none.
std::set<std::string> head_tensors(const ModelCard& card);

// What a network of pixels makes of an image.
struct PixelAnswers {
  std::vector<float> probabilities;  // [classes, rows, columns]
  std::vector<float> features;       // [kUnetFeatures, rows / kUnetCell, columns / kUnetCell]
  std::vector<float> depths{};       // [rows, columns], from 0 to 1; only from a network of objects
};

// Over the labelled fragments or pixels of a set, without the temperature.
struct SetScore {
  double accuracy = 0, cross_entropy = 0;
  std::vector<float> logits{};  // as Network::logits(), unless the set has masks
};

class Network {
 public:
  // Creates random weights: a function of the card and the seed. Throws Errc::bad_input if the card
  // names an unknown model or an input too small for it. If the card names a TorchScript module,
  // `module` must be that module, or Errc::bad_input is thrown, as it is if the module does not fit
  // the card; the weights are then those in the module's file.
  Network(ModelCard card, std::uint64_t seed, const ModuleFile* module = nullptr);

  // Uses these weights; `what` names them in messages. Throws Errc::bad_input if a tensor's name,
  // shape or type is not the model's.
  Network(ModelCard card, const rounds::ModelWeights& weights, const std::string& what,
          const ModuleFile* module = nullptr);

  // Uses the card in the weights. Throws Errc::bad_input if they have none. A file may be a
  // version of a job, which is read as trained_network() says.
  Network(const rounds::ModelWeights& weights, const std::string& what,
          const ModuleFile* module = nullptr);
  Network(const rounds::WeightsFile& file, const std::string& what,
          const ModuleFile* module = nullptr);

  // Draws nothing: its last layer is zeros, and the other weights are undefined until fill(). Not
  // for a TorchScript module.
  static Network unfilled(ModelCard card);

  ~Network();
  Network(Network&&) noexcept;
  Network& operator=(Network&&) noexcept;

  const ModelCard& card() const;
  InputShape input() const { return shape_of(card()); }
  std::int64_t parameters() const;
  // Normalises pixels for this network.
  const Normaliser& normaliser() const;

  // Completes random weights: fits the layers that follow from the data, if the model has any.
  // `sample` is not empty, and holds training fragments only.
  void fit_to(const FragmentSet& sample);
  // Gives the blocks that `spec` does not freeze adapters of its rank, which change nothing yet.
  // All other weights but the last layer are then fixed. Errc::usage if that leaves none, or unless
  // it is a transformer.
  void add_adapters(const TrainSpec& spec, std::uint64_t seed);
  // Those, or the ones in the weights that it was created from.
  rounds::Adapters adapters() const;
  // Replaces the weights; errors as above.
  void load(const rounds::ModelWeights& weights, const std::string& what);

  // Replaces each tensor for which `numbers_for` returns numbers, as many as it has. They must last
  // until its next call.
  void fill(
      const std::function<const rounds::TensorNumbers*(const rounds::TensorInfo&)>& numbers_for);

  // XXH3 of all tensors but head_tensors().
  std::string digest_of_layers() const;
  // The current weights with the card: in memory, and as a complete safetensors file.
  rounds::ModelWeights numbers() const;
  std::string weights() const;

  // A self-contained TorchScript file that classifies fragments (docs/scientists/elsewhere.md): [n,
  // channels, h, w] levels of any type -> [n, classes] logits; it resizes and normalises its input.
  // Attributes: `classes`, `input_size`, `channels`, `bits` and `card`. Throws Errc::usage if built
  // without FRAG_TORCHSCRIPT.
  std::string torchscript() const;

  // Adds the steps from 32-bit levels to the logits, without the temperature; returns their name.
  std::string add_logits(onnx::Graph& graph, const std::string& pixels) const;
  // For exports that write its layers among other steps.
  const models::Model& layers() const;

  // Makes the next calls faster, until weights are loaded or trained: norms are folded into
  // convolutions, which oneDNN computes with their activations. Needs memory for up to two more
  // copies of the weights. Default precision: the card's, with `automatic` for "mixed".
  // Returns the precision that it computes in; on a GPU and for a TorchScript module, it changes
  // nothing. Throws NoNumbers if a weight is not finite.
  Precision pack(std::optional<Precision> precision = {});

  // The network's outputs for every fragment: [size, classes] row by row. Throws NoNumbers if some
  // are not finite.
  std::vector<float> logits(const FragmentSet& set) { return logits(set, 0); }

  // The number of inputs of the last linear layer. 0 if that is not the only layer that gives
  // logits, or if the network is a TorchScript module; the next two must then not be called.
  std::int64_t feature_count() const;
  // The inputs of that layer for every fragment: [size, feature_count()] row by row. Throws
  // NoNumbers if some are not finite.
  std::vector<float> features(const FragmentSet& set);
  // The same for a few views of an image, whose edge is any that input_near() gives. It computes no
  // more than these, so their last bits depend on their number.
  std::vector<float> view_features(const FragmentSet& set);
  // As the function of that name, for `work` that may call view_features(). Each thread takes whole
  // calls, since the products of one image are too small to share.
  void side_by_side(std::size_t count, const std::function<void(std::size_t)>& work);
  // The edge nearest to `wanted` that the layers before the head can take.
  std::int64_t input_near(std::int64_t wanted) const { return trainer::input_near(card(), wanted); }
  // Their multiply-adds for one input of such an edge.
  std::int64_t operations(std::int64_t edge) const { return operations_of(card(), edge); }
  // What the last layer makes of the rows of features().
  std::vector<float> logits_of(std::span<const float> features) const;
  // Replaces that layer: `weight` is [classes, feature_count()] row by row, `bias` [classes].
  void set_head(std::span<const float> weight, std::span<const float> bias);

  // Depths are blocks of a transformer, or stages after the first. Each gives the class token if
  // there is one, then the mean of every map, then its standard deviation.
  //
  // The features of each of the card's depths; {feature_count()} if it has none.
  std::vector<std::int64_t> depth_widths() const;
  // Changes the card, and the last layer to zeros; the other layers stay packed. Empty: the model's
  // own features. Throws Errc::usage unless the depths exist and ascend. Not during a Training.
  void set_depths(std::vector<std::int64_t> depths);
  // Up to four, evenly spaced and ending with the last; empty if the model offers none.
  std::vector<std::int64_t> usual_depths() const;

  // The maps of these ascending depths for the one view in `set`, each resized to `grid` x `grid`
  // patches: [patches row by row, maps of all depths]. As view_features() otherwise; the card
  // itself must have no depths.
  std::vector<float> patch_features(const FragmentSet& set, const std::vector<std::int64_t>& depths,
                                    std::int64_t grid);
  // The number of those maps.
  std::int64_t patch_width(const std::vector<std::int64_t>& depths) const;
  // Their edges before they are resized, for a view of that edge.
  std::vector<std::int64_t> edges_of_maps(const std::vector<std::int64_t>& depths,
                                          std::int64_t edge) const;

  // The softmax of logits() / temperature; each row sums to 1. With several views, the mean over
  // the fragment and its mirror image (2), these also moved by a pixel up and down a diagonal (6),
  // or all its quarter turns and mirror images (8).
  std::vector<float> probabilities(const FragmentSet& set, int views = 1);

  // For every fragment, the evidence for one class (Selvaraju et al., "Grad-CAM", 2017); `classes`
  // holds a class number per fragment.
  ActivationMaps activation(const FragmentSet& set, std::span<const std::uint32_t> classes);

  // These two are for a network of pixels, which takes none of the calls for fragments above.
  // `image` has its channels and bits, and edges that are multiples of kUnetStride. With 2 or 8
  // `views`, as in probabilities(); the card's `half_turn` adds each view turned by 180 degrees.
  // side_by_side() may call it. Throws NoNumbers as logits().
  PixelAnswers map_pixels(const Image& image, int views = 1);
  // Multiplies the odds of each class by its factor, which is positive. Not once it is packed.
  void weigh_classes(std::span<const double> factors);

  // For any network. Throws NoNumbers as logits().
  SetScore score(const FragmentSet& set);

  // The network as a job's `calls` (python/worker/protocol.md): view_features() for inputs of these
  // edges, or a training with these settings. Null if it has no features(), or is to compute them
  // in less than 32 bits. Not while it computes.
  Json calls_for_features(const std::set<std::int64_t>& edges);
  Json calls_for_training(const TrainSpec& spec);
  // The same for map_pixels() of any size.
  Json calls_for_maps();

  // These change the card. See fitted_temperature() in metrics/calibration.h, and data/texture.h.
  void set_temperature(double temperature);
  void set_thresholds(const ObjectThresholds& thresholds);
  void set_half_turn(bool half_turn);
  void set_colours(ColourNumbers colours);
  void set_precision(Precision precision);
  void set_textures(std::optional<TextureDistribution> textures);
  void set_views(ViewPlan views, std::optional<Levels> levels);

  // The most probable class of every fragment; the lowest number among equals.
  std::vector<std::uint32_t> predict(const FragmentSet& set);

 private:
  Network();

  // `symmetry` as in data/augmentation.h.
  std::vector<float> logits(const FragmentSet& set, std::uint8_t symmetry);

  friend class Training;
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// The learned positions of a transformer, [from * from, width], for a grid of `to` * `to` patches.
std::vector<float> resized_positions(std::vector<float> positions, std::int64_t from,
                                     std::int64_t to, PositionResizing resizing);

// The softmax of [n, classes] logits / temperature, row by row.
std::vector<float> softmax(std::vector<float> logits, std::size_t classes, double temperature = 1);

}  // namespace frag::trainer
