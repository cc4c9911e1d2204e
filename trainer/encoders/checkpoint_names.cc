// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/checkpoint_names.h"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

#include "libfrag/base/unicode.h"
#include "trainer/encoders/refuse.h"

namespace frag::trainer {
namespace {

constexpr const char* kTransformersStem = "embedder.embedder.convolution.weight";
// What our models and their published versions call the convolution of the image.
constexpr std::string_view kStems[] = {"conv1.weight",
                                       "conv_stem.weight",
                                       "stem.0.weight",
                                       "features.0.weight",
                                       "features.0.0.weight",
                                       "Conv2d_1a_3x3.conv.weight",
                                       kTransformersStem,
                                       "patch_embed.proj.weight",
                                       "embeddings.patch_embeddings.projection.weight"};

bool is_convolution_of_image(const rounds::TensorInfo& tensor) {
  return tensor.shape.size() == 4 && (tensor.shape[1] == 1 || tensor.shape[1] == 3);
}

// Those of all networks that begin with such a convolution.
std::set<std::string> prefixes_in(const rounds::TensorLayout& layout) {
  std::set<std::string> prefixes;
  for (const rounds::TensorInfo& tensor : layout.tensors) {
    if (!is_convolution_of_image(tensor)) continue;
    for (const std::string_view stem : kStems) {
      if (!tensor.name.ends_with(stem)) continue;
      const std::string prefix = tensor.name.substr(0, tensor.name.size() - stem.size());
      if (prefix.empty() || prefix.ends_with('.')) prefixes.insert(prefix);
    }
  }
  return prefixes;
}

std::string prefix_of_network(const rounds::TensorLayout& layout) {
  const std::set<std::string> prefixes = prefixes_in(layout);
  if (prefixes.size() == 1 || prefixes.contains("")) return *prefixes.begin();
  if (!prefixes.empty()) {
    const std::string first = printable(*prefixes.begin());
    refuse("it has several networks, such as \"" + first + "\" and \"" +
           printable(*std::next(prefixes.begin())) +
           "\"; save only the tensors whose names begin with one of these");
  }
  constexpr const char* kDataParallel = "module.";
  const auto is_wrapped = [](const auto& tensor) { return tensor.name.starts_with(kDataParallel); };
  return std::ranges::all_of(layout.tensors, is_wrapped) ? kDataParallel : "";
}

void replace_first(std::string& text, const std::string& old, const std::string& with) {
  if (const std::size_t at = text.find(old); at != std::string::npos)
    text.replace(at, old.size(), with);
}

}  // namespace

std::vector<std::string> unwrap_network(rounds::ModelWeights& weights) {
  const std::string prefix = prefix_of_network(weights.layout);
  rounds::ModelWeights network;
  std::deque<std::string> dropped;
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    rounds::TensorInfo& tensor = weights.layout.tensors[i];
    if (!tensor.name.starts_with(prefix)) {
      const bool takes_images = is_convolution_of_image(tensor);
      dropped.insert(takes_images ? dropped.begin() : dropped.end(), tensor.name);
      continue;
    }
    tensor.name.erase(0, prefix.size());
    network.layout.tensors.push_back(std::move(tensor));
    network.numbers.push_back(std::move(weights.numbers[i]));
  }
  weights = std::move(network);
  return {dropped.begin(), dropped.end()};
}

void rename_transformers_tensors(rounds::TensorLayout& layout) {
  if (layout.find(kTransformersStem) == nullptr) return;
  std::vector<std::pair<std::string, std::string>> changes{
      {"embedder.embedder.convolution", "conv1"},
      {"embedder.embedder.normalization", "bn1"},
      {"shortcut.convolution", "downsample.0"},
      {"shortcut.normalization", "downsample.1"}};
  for (int i = 0; i < 4; ++i) {
    const std::string theirs = std::to_string(i), ours = std::to_string(i + 1);
    changes.emplace_back("encoder.stages." + theirs + ".layers", "layer" + ours);
    changes.emplace_back("layer." + theirs + ".convolution", "conv" + ours);
    changes.emplace_back("layer." + theirs + ".normalization", "bn" + ours);
  }
  for (rounds::TensorInfo& tensor : layout.tensors) {
    for (const auto& [theirs, ours] : changes) replace_first(tensor.name, theirs, ours);
  }
}

}  // namespace frag::trainer
