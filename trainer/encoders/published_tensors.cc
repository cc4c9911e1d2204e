// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/published_tensors.h"

#include <set>

#include "libfrag/base/events.h"
#include "libfrag/weights/public_tensors.h"
#include "trainer/encoders/hub/hub.h"
#include "trainer/encoders/pretrained.h"

namespace frag::trainer {
namespace {

// The hub's cache does not tell whether a model is private or gated. None of these is.
bool is_open_to_all(const std::string& name) {
  return is_hub_name(name) && (name.starts_with("facebook/dinov2-") || name.starts_with("timm/"));
}

// Empty if the cache lacks it, or cannot be read.
rounds::ModelWeights published_weights(const std::string& name) {
  const Transcript unsaid(Transcript::Mode::holds_back);
  try {
    if (const auto folder = cached_from_hub(name)) return read_pretrained(*folder).weights;
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    tell_status("workers will not keep " + name + " for later jobs: " + error.what());
  }
  return {};
}

}  // namespace

void mark_published_tensors(std::string& weights, const std::vector<std::string>& encoders) {
  const auto name = std::ranges::find_if(encoders, is_open_to_all);
  if (name == encoders.end()) return;
  const rounds::ModelWeights published = published_weights(*name);
  std::set<std::string_view> contents;
  for (const rounds::TensorNumbers& one : published.numbers) contents.insert(rounds::bytes_of(one));
  if (contents.empty()) return;
  const rounds::WeightsFile own = rounds::parse_weights(weights);
  weights = rounds::with_public_tensors(std::move(weights), [&](const rounds::TensorInfo& tensor) {
    return contents.contains(rounds::tensor_bytes(own, tensor));
  });
}

void mark_published_tensors(std::string& weights) {
  const Json card = rounds::parse_weights(weights).layout.card;
  const Json::json_pointer names("/seen/published");
  if (card.contains(names))
    mark_published_tensors(weights, card.at(names).get<std::vector<std::string>>());
}

}  // namespace frag::trainer
