// SPDX-License-Identifier: Apache-2.0
#include "trainer/transfer/probing/probe.h"

#include <limits>

#include "trainer/evaluation/measures/calibration.h"
#include "trainer/transfer/pretrained/pretrained.h"
#include "trainer/transfer/probing/features.h"

namespace frag::trainer {
namespace {

// From strong to weak, relative to one fragment per class and feature. Without a split "val" it is
// the middle one.
constexpr double kDecays[] = {1.0, 0.1, 0.01, 0.001};
constexpr double kUsualDecay = 0.1;

SampleSpec sample_of(const ProbeRequest& request, const Catalog& catalog,
                     const std::string& split) {
  SampleSpec sample{.split = split, .count = {}, .seed = request.seed};
  sample.count = usual_count(catalog, sample, request.count.value_or(kUsualFragments));
  return sample;
}

void set_head(Network& network, const LinearHead& head) {
  network.set_head(head.weight, head.bias);
}

}  // namespace

Probe probe(const ProbeRequest& request, Access& access) {
  const Catalog& catalog = access.catalog();
  const Pretrained pretrained = read_pretrained(request.from);
  const std::string model = model_of(pretrained, request.model);
  const InputShape shape =
      natural_shape(catalog, request.input.value_or(input_of(pretrained, model)));
  const SampleSpec training = sample_of(request, catalog, request.split);
  std::optional<SampleSpec> validation;
  if (request.split != "val" && has_split(catalog, "val"))
    validation = sample_of(request, catalog, "val");
  warn_about_pool(catalog, training, pretrained.seen());
  FragmentSet fragments = read_fragments(access, training, shape, "fragments");
  ModelCard card = make_card(model, catalog, fragments);
  record_training(card, catalog, training, validation);
  Network network = network_from(pretrained, std::move(card), request.seed);
  if (network.feature_count() == 0)
    throw Error(Errc::usage, model + " does not have one last linear layer");

  const auto classes = static_cast<std::int64_t>(catalog.classes().size());
  const LabelledFeatures features = cached_features_of(network, pretrained.digest, fragments);
  const std::size_t count = features.labels.size();
  const auto fitted = [&](double decay) { return fit_head(features, classes, decay); };
  if (!validation) {
    set_head(network, fitted(kUsualDecay));
    return {std::move(network), count, kUsualDecay};
  }

  fragments = FragmentSet(shape);
  const LabelledFeatures held = cached_features_of(
      network, pretrained.digest, read_fragments(access, *validation, shape, "validation"));
  LinearHead best;
  double decay = 0;
  HeadScore least{.loss = std::numeric_limits<double>::infinity()};
  for (const double tried : kDecays) {
    LinearHead head = fitted(tried);
    const HeadScore reached = score(head, held);
    if (reached.loss >= least.loss) continue;
    best = std::move(head);
    decay = tried;
    least = reached;
  }
  set_head(network, best);
  network.set_temperature(
      fitted_temperature(logits_of(best, held), catalog.classes().size(), held.labels));
  return {std::move(network), count, decay, least};
}

Network begin_with(const Pretrained& pretrained, ModelCard card, std::uint64_t seed,
                   const FragmentSet& sample) {
  const bool knows_classes = pretrained.card && pretrained.card->classes == card.classes;
  const auto classes = static_cast<std::int64_t>(card.classes.size());
  Network network = network_from(pretrained, std::move(card), seed);
  if (knows_classes || network.feature_count() == 0) return network;
  set_head(network, fit_head(features_of(network, sample), classes, kUsualDecay));
  return network;
}

}  // namespace frag::trainer
