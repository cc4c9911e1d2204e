// SPDX-License-Identifier: Apache-2.0
#include "trainer/transfer/pretrained/pretrained.h"

#include <cstdio>
#include <numeric>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/data/input_match.h"
#include "trainer/settings/module_file.h"
#include "trainer/transfer/pretrained/refuse.h"
#include "trainer/transfer/pretrained/timm.h"
#include "trainer/transfer/pretrained/torch_file.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;
using rounds::ModelWeights;
using rounds::TensorInfo;
using rounds::TensorNumbers;

constexpr std::size_t kNamedTensors = 5;  // in a message

// Of ImageNet's training images. Nearly all published weights expect them.
constexpr double kImageNetMean[] = {0.485, 0.456, 0.406};
constexpr double kImageNetDeviation[] = {0.229, 0.224, 0.225};
constexpr double kLevels = 255;

fs::path weights_in(const fs::path& place) {
  if (!fs::exists(place))
    throw Error(Errc::not_found, place.string() + ": this run or weights file does not exist");
  if (!fs::is_directory(place)) return place;
  for (const char* name : {"weights.safetensors", "model.safetensors", "pytorch_model.bin"}) {
    if (fs::exists(place / name)) return place / name;
  }
  refuse(place.string() +
         ": the folder has no weights.safetensors, model.safetensors or "
         "pytorch_model.bin");
}

// Three numbers above `lowest`, in 0..1, as levels.
std::vector<double> levels_in(const Json& config, const char* key, double lowest) {
  std::vector<double> levels = json_get<std::vector<double>>(config, key, "\"pretrained_cfg\"");
  if (levels.size() != 3) refuse(std::string("\"") + key + "\" must hold three numbers");
  for (double& level : levels) {
    if (!(level >= lowest && level <= 1))
      refuse(std::string("\"") + key + "\" must hold shares of the brightest level");
    level *= kLevels;
  }
  return levels;
}

void read_configuration(Pretrained& pretrained, const fs::path& config) {
  pretrained.mean.clear();
  pretrained.deviation.clear();
  for (const double mean : kImageNetMean) pretrained.mean.push_back(mean * kLevels);
  for (const double deviation : kImageNetDeviation)
    pretrained.deviation.push_back(deviation * kLevels);
  if (!fs::exists(config)) return;
  const Json json = parse_json(read_file(config), "the configuration");
  if (!json.is_object() || !json.contains("pretrained_cfg")) return;
  pretrained.architecture = json_get_or<std::string>(json, "architecture", "", "the configuration");
  pretrained.mean = levels_in(json["pretrained_cfg"], "mean", 0);
  pretrained.deviation = levels_in(json["pretrained_cfg"], "std", 1 / kLevels);
}

// PyTorch's DataParallel puts this before every name.
void strip_module(ModelWeights& weights) {
  constexpr std::string_view kPrefix = "module.";
  const auto& tensors = weights.layout.tensors;
  if (!std::all_of(tensors.begin(), tensors.end(),
                   [&](const TensorInfo& tensor) { return tensor.name.starts_with(kPrefix); }))
    return;
  for (TensorInfo& tensor : weights.layout.tensors) tensor.name.erase(0, kPrefix.size());
}

std::vector<double> for_channels(std::vector<double> values, std::int64_t channels) {
  const auto wanted = static_cast<std::size_t>(channels);
  if (values.size() == wanted) return values;
  const double mean =
      std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
  return std::vector<double>(wanted, mean);
}

// Whether they are convolutions of the image, for colour and for grey.
bool differ_in_colour(const TensorInfo& one, const TensorInfo& other) {
  if (one.shape.size() != 4 || other.shape.size() != 4) return false;
  const std::int64_t from = one.shape[1];
  const std::int64_t to = other.shape[1];
  return ((from == 3 && to == 1) || (from == 1 && to == 3)) && one.shape[0] == other.shape[0] &&
         one.shape[2] == other.shape[2] && one.shape[3] == other.shape[3];
}

// A grey pixel is three equal colours. Each was divided by its own deviation, and is now by `one`.
std::vector<float> summed_colours(const std::vector<float>& weights, std::size_t kernel,
                                  const std::vector<double>& deviations, double one) {
  std::vector<float> summed(weights.size() / 3);
  for (std::size_t i = 0; i < summed.size(); ++i) {
    double sum = 0;
    for (std::size_t colour = 0; colour < 3; ++colour) {
      const std::size_t place = (i / kernel * 3 + colour) * kernel + i % kernel;
      sum += weights[place] * one / deviations[colour];
    }
    summed[i] = static_cast<float>(sum);
  }
  return summed;
}

std::vector<float> spread_grey(const std::vector<float>& weights, std::size_t kernel) {
  std::vector<float> spread(weights.size() * 3);
  for (std::size_t i = 0; i < spread.size(); ++i)
    spread[i] = weights[i / (3 * kernel) * kernel + i % kernel] / 3;
  return spread;
}

}  // namespace

SeenSources Pretrained::seen() const {
  if (card) return seen_by(*card);
  const std::string file = printable(fs::path(name).filename().string());
  return {.published = {architecture.empty() ? file : printable(architecture)}};
}

Pretrained read_pretrained(const fs::path& place) {
  const fs::path path = weights_in(place);
  const std::string file = read_file(path);
  Pretrained pretrained{.name = path.string(),
                        .digest = xxh3_128_hex(file),
                        .weights = {},
                        .card = {},
                        .mean = {},
                        .deviation = {}};
  try {
    pretrained.weights = is_torch_file(file) ? read_torch_file(file)
                                             : rounds::read_weights(rounds::parse_weights(file));
    const Json& card = pretrained.weights.layout.card;
    if (!card.is_null()) {
      pretrained.card = model_card_from_json(card, "model card");
      pretrained.weights = rounds::trained_network(std::move(pretrained.weights));
    }
    strip_module(pretrained.weights);
  } catch (const Error& error) {
    refuse(path.string() + ": " + error.what());
  }
  if (pretrained.card) {
    pretrained.mean = pretrained.card->mean;
    pretrained.deviation = pretrained.card->deviation;
    pretrained.norm_epsilon = pretrained.card->norm_epsilon;
    return pretrained;
  }
  const fs::path config = path.parent_path() / "config.json";
  try {
    read_configuration(pretrained, config);
  } catch (const Error& error) {
    refuse(config.string() + ": " + error.what());
  }
  pretrained.norm_epsilon = timm_norm_epsilon(pretrained.weights.layout, pretrained.architecture);
  rename_timm_tensors(pretrained.weights.layout);
  return pretrained;
}

std::string model_of(const Pretrained& pretrained, const std::optional<std::string>& given) {
  if (!given && !pretrained.card) {
    if (const auto model = model_of_timm(pretrained.architecture)) return *model;
    if (!pretrained.architecture.empty()) {
      throw Error(Errc::usage, pretrained.name + " is for the unknown model " +
                                   printable(pretrained.architecture) +
                                   "; use weights for a model that `fragtrain models` lists");
    }
    throw Error(Errc::usage,
                pretrained.name + " does not name its model; name it, such as --model resnet18");
  }
  const std::string model = given ? *given : pretrained.card->model;
  if (model == kTorchScript || names_module_file(model)) {
    throw Error(Errc::usage, pretrained.name +
                                 ": a TorchScript module brings its own weights and "
                                 "cannot begin with others");
  }
  return model;
}

std::int64_t input_of(const Pretrained& pretrained, const std::string& model) {
  return pretrained.card ? pretrained.card->input : model_info(model).input;
}

namespace {

// `fresh` with the numbers of `pretrained`, except for the tensors in `head`.
ModelWeights begun_with(const Pretrained& pretrained, const ModelCard& card, ModelWeights fresh,
                        const std::set<std::string>& head) {
  const bool keeps_head = pretrained.card && pretrained.card->classes == card.classes;
  const rounds::TensorLayout& theirs = pretrained.weights.layout;
  std::vector<std::string> problems;
  const auto shape_of = [](const TensorInfo& tensor) { return rounds::shape_text(tensor.shape); };
  for (std::size_t i = 0; i < fresh.layout.tensors.size(); ++i) {
    const TensorInfo& wanted = fresh.layout.tensors[i];
    if (head.contains(wanted.name) && !keeps_head) continue;
    const TensorInfo* found = theirs.find(wanted.name);
    if (found == nullptr) {
      // Counts of batches, which some files leave out.
      if (wanted.kind != rounds::TensorKind::counter)
        problems.push_back(wanted.name + " is missing");
      continue;
    }
    const TensorNumbers& numbers =
        pretrained.weights.numbers[static_cast<std::size_t>(found - theirs.tensors.data())];
    if (found->dtype == wanted.dtype && found->shape == wanted.shape) {
      fresh.numbers[i] = numbers;
    } else if (differ_in_colour(*found, wanted)) {
      const auto kernel = static_cast<std::size_t>(wanted.shape[2] * wanted.shape[3]);
      fresh.numbers[i].floats =
          wanted.shape[1] == 1
              ? summed_colours(numbers.floats, kernel, pretrained.deviation, card.deviation[0])
              : spread_grey(numbers.floats, kernel);
    } else {
      problems.push_back(wanted.name + " is " + shape_of(*found) + " instead of " +
                         shape_of(wanted));
    }
  }
  for (const TensorInfo& tensor : theirs.tensors) {
    if (fresh.layout.find(tensor.name) == nullptr)
      problems.push_back(printable(tensor.name) + " is unknown");
  }
  if (problems.empty()) return fresh;
  const std::size_t more = problems.size() - std::min(problems.size(), kNamedTensors);
  problems.resize(problems.size() - more);
  refuse(pretrained.name + " does not fit the model " + card.model + ": " + join(problems, ", ") +
         (more > 0 ? ", and " + count_of(more, "more tensor") : ""));
}

// Weights without recorded levels expect those that their normalisation suits.
InputFacts facts_of_weights(const Pretrained& pretrained) {
  constexpr double kReach = 2.5;  // deviations from the mean to the brightest level
  InputFacts facts = pretrained.card ? facts_of(*pretrained.card) : InputFacts();
  if (facts.levels) return facts;
  const double mean = for_channels(pretrained.mean, 1).front();
  const double above = kReach * for_channels(pretrained.deviation, 1).front();
  const double high = std::clamp(mean + std::max(mean, above), 1.0, kLevels);
  facts.levels = Levels{.high = high, .dimmest = high, .coloured = true};
  return facts;
}

// Says how the input of `card` differs from that of the weights, and returns by how much its levels
// are higher: 1 if they are similar.
double compare_with_weights(const Pretrained& pretrained, const ModelCard& card) {
  const InputFacts trained = facts_of_weights(pretrained);
  double gain = 1;
  for (const Difference& difference : compare_input(trained, facts_of(card))) {
    const bool levels = difference.aspect == Aspect::levels;
    if (levels) gain = card.levels->high / trained.levels->high;
    if (!difference.severe) continue;
    std::fprintf(stderr, "fragtrain: note: for the first weights, %s; %s\n",
                 difference.text.c_str(),
                 levels ? "the network scales the levels to that range"
                        : "what they learned may carry over less well");
  }
  return gain;
}

}  // namespace

Network network_from(const Pretrained& pretrained, ModelCard card, std::uint64_t seed) {
  const double gain = compare_with_weights(pretrained, card);
  card.mean = for_channels(pretrained.mean, card.channels);
  card.deviation = for_channels(pretrained.deviation, card.channels);
  card.norm_epsilon = pretrained.norm_epsilon;
  // The earlier sources alone would pass for the whole list.
  if (card.sources.known() && pretrained.card) card.sources.add(pretrained.card->sources);
  card.seen.inherit(pretrained.seen());
  ModelCard scaled = card;
  for (double& mean : scaled.mean) mean *= gain;
  for (double& deviation : scaled.deviation) deviation *= gain;
  Network network(std::move(scaled), seed);
  network.load(begun_with(pretrained, card, network.numbers(), head_tensors(card)),
               pretrained.name);
  return network;
}

}  // namespace frag::trainer
