// SPDX-License-Identifier: Apache-2.0
//
// The programs of a Classifier: the arithmetic of Predictor, heads/view_head.h and data/texture.h.
#include <ATen/Functions.h>

#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/model/portable/programs.h"
#include "trainer/model/portable/tiles.h"

namespace frag::trainer::portable {
namespace {

struct ImageAnswer {
  Term probabilities;
  std::optional<Term> unfamiliar;
};

Term softmax_of_rows(const Term& logits) {
  return logits.then("softmax.int", {1});
}

Term median_of(const Term& column) {
  return column.smallest(quotient(column.size(0), 2) + 1).shaped({1, 1});
}

Term features_of(const Network& network, const Planes& planes, std::int64_t edge) {
  return planes.levels.steps().features(network.layers(), normalised_for(network.card(), planes),
                                        edge);
}

Term probabilities_of_fragments(const Network& network, const Term& features) {
  const models::Head head = network.layers().head();
  Steps& steps = features.steps();
  const Term logits =
      combined("linear", {features, steps.constant(head.weight), steps.constant(head.bias)});
  return softmax_of_rows(logits / network.card().temperature);
}

Term distance_from(const Familiarity& known, const Term& features) {
  Steps& steps = features.steps();
  const Term z = (features - steps.constant(known.mean, {-1})) * steps.constant(known.scale, {-1});
  if (known.directions.empty()) return (z * z).sum(1);
  const Term along =
      combined("linear", {z, steps.constant(known.directions, {-1, std::ssize(known.mean)})});
  return ((z * z).sum(1) - (along * along).sum(1)).then("relu");
}

// [count, count * factor]
Term repeating(Steps& steps, std::int64_t count, std::int64_t factor) {
  return steps.constant(at::eye(count).repeat_interleave(factor, 1));
}

Term distance_from(const TextureDistribution& known, const Planes& view, std::int64_t edge) {
  Steps& steps = view.levels.steps();
  const auto mean_of = [](const Term& x) { return x.then("mean.dim", {Integers{2, 3}, true}); };
  Term x = view.levels / levels_per_unit(view.bits);
  std::vector<Term> features{mean_of(x)};
  for (std::int64_t half = edge / 2; half >= 1; half /= 2) {
    const Term even = x.part(2, 0, 2 * half).part(3, 0, 2 * half),
               twice = repeating(steps, half, 2);
    x = even.then("avg_pool2d", {Integers{2, 2}});
    const Term detail = even - separable(x, twice, twice);
    features.push_back((mean_of(detail * detail) + 1.0).then("log"));
  }
  const Term apart = joined(features, 2).shaped({1, -1}) - steps.constant(at::tensor(known.mean));
  const Term precision =
      steps.constant(at::tensor(known.precision).view({std::ssize(known.mean), -1}));
  return (product(apart, precision) * apart).sum(1).then("relu").then("sqrt") / known.limit;
}

ImageAnswer answer_by_fragments(const Classifier& classifier, const Recipe& recipe,
                                const Planes& image) {
  const ModelCard& card = classifier.card();
  const std::int64_t classes = std::ssize(card.classes);
  const bool tells = classifier.familiarity || card.textures;
  const Tiles tiles = fragments_of(image, recipe, card);
  const Term rows =
      image.levels.steps().rows(tiles.count, classes + (tells ? 1 : 0), [&](const Term& number) {
        const Planes fragment = tiles.at(number);
        const Term features = features_of(classifier.network, fragment, card.input);
        std::vector<Term> row{probabilities_of_fragments(classifier.network, features)};
        if (classifier.familiarity) {
          row.push_back(distance_from(*classifier.familiarity, features));
        } else if (card.textures) {
          row.push_back(distance_from(*card.textures, fragment, card.input));
        }
        return joined(row, 1);
      });
  return {rows.part(1, 0, classes).mean(0),
          tells ? std::optional(median_of(rows.part(1, classes, 1))) : std::nullopt};
}

// There may be no rows, which not every runtime can sum.
Term mean_of_rows(const Term& rows, std::int64_t width) {
  const Term zeros = rows.steps().constant(at::zeros({1, width}));
  return joined({rows, zeros}, 0).sum(0) / most(rows.size(0), 1).real();
}

Term attended(const GatedAttention& attention, const Term& features) {
  const Term gated = applied_to_rows(attention.content, features).then("tanh") *
                     applied_to_rows(attention.gate, features).then("sigmoid");
  const Term scores = applied_to_rows({attention.score, {0}}, gated);
  return product(softmax_of_rows(scores.then("transpose.int", {0, 1})), features);
}

ImageAnswer answer_by_views(const Classifier& classifier, const Planes& image) {
  Steps& steps = image.levels.steps();
  const ModelCard& card = classifier.card();
  std::vector<Term> means, logits;
  std::optional<Term> is_unsure, unfamiliar;
  for (std::size_t i = 0; i < classifier.heads.size(); ++i) {
    const ViewScale& scale = card.views.scales[i];
    const Network& network = classifier.network_of(i);
    const ViewHead& head = classifier.heads[i];
    const Tiles views = views_of(image, scale, network.card());
    const Term features = steps.rows(
        is_unsure ? where(*is_unsure, views.count, 0) : views.count, network.feature_count(),
        [&](const Term& k) { return features_of(network, views.at(k), scale.input); });
    const Term mean = mean_of_rows(features, network.feature_count());
    if (i < card.views.always_encoded()) means.push_back(mean);
    logits.push_back(applied_to_rows(
        head.classes, head.attention.score.empty() ? mean : attended(head.attention, features)));
    if (i > 0) continue;
    if (const auto& shortcut = card.views.shortcut)
      is_unsure = softmax_of_rows(logits[0] * shortcut->factor).then("max") < shortcut->probability;
    if (card.textures && !classifier.familiarity) {
      unfamiliar = median_of(steps.rows(views.count, 1, [&](const Term& k) {
        return distance_from(*card.textures, views.at(k), scale.input);
      }));
    }
  }
  Term pooled = joined(logits, 0).mean(0);
  if (is_unsure) pooled = where(*is_unsure, pooled, logits[0] * card.views.shortcut->factor);
  if (classifier.familiarity) unfamiliar = distance_from(*classifier.familiarity, joined(means, 1));
  return {softmax_of_rows(pooled / card.temperature), unfamiliar};
}

// The same probabilities for a square whose edge is known, without loops and branches.
Term answer_for_square(const Classifier& classifier, const Planes& image, std::int64_t edge) {
  const ModelCard& card = classifier.card();
  std::vector<Term> logits;
  for (std::size_t i = 0; i < classifier.heads.size(); ++i) {
    const ViewScale& scale = card.views.scales[i];
    const Network& network = classifier.network_of(i);
    const ViewHead& head = classifier.heads[i];
    const Term features =
        features_of(network, views_of_square(image, edge, scale, network.card()), scale.input);
    logits.push_back(applied_to_rows(head.classes, head.attention.score.empty()
                                                       ? features.mean(0)
                                                       : attended(head.attention, features)));
  }
  Term pooled = joined(logits, 0).mean(0);
  if (const auto& shortcut = card.views.shortcut) {
    const Term first = logits[0] * shortcut->factor;
    const Term is_sure =
        ((softmax_of_rows(first) - shortcut->probability).then("sign") + 1.0).sum(1).then("sign");
    pooled = pooled + (first - pooled) * is_sure;
  }
  return softmax_of_rows(pooled / card.temperature);
}

// [count * count, classes]: what the shown scale says about each square, row by row.
Term answers_of_shown_scale(const Classifier& classifier, const Planes& image, std::int64_t edge,
                            std::int64_t count) {
  const ModelCard& card = classifier.card();
  std::vector<Term> tiles;
  for (std::int64_t y = 0; y < count; ++y) {
    const Term band = image.levels.part(2, y * edge, edge);
    for (std::int64_t x = 0; x < count; ++x) tiles.push_back(band.part(3, x * edge, edge));
  }
  const std::size_t shown = card.views.shown();
  const ViewScale* scale = card.views.empty() ? nullptr : &card.views.scales[shown];
  const Network& network = scale != nullptr ? classifier.network_of(shown) : classifier.network;
  const Resizing resized =
      to_input(network.card(), scale, Extent::of_square(image.levels.steps(), edge));
  const Term features = features_of(network, resized(image.with(joined(tiles, 0))),
                                    scale != nullptr ? scale->input : card.input);
  if (scale == nullptr) return probabilities_of_fragments(network, features);
  return softmax_of_rows(applied_to_rows(classifier.heads[shown].classes, features) /
                         card.temperature);
}

// As Predictor::mark_for_checking(), for an image that is familiar.
Term mark_by_verdict(const ModelCard& card, const Term& probabilities) {
  if (card.verdict.is_null()) return -1.0;
  const Verdict verdict = verdict_of_figures(card.verdict, card.classes, "the model card");
  const std::optional<double> threshold = probability_to_check(verdict);
  if (!threshold || (verdict.unit == "fragment" && card.views.empty())) return -1.0;
  return (probabilities.then("max") < *threshold).real();
}

// Arrays carry neither their bit depth nor the order of their axes, so the usual mistakes would
// give confident answers.
Term checked_and_cropped(const Term& raw, const Recipe& recipe, const PortableInput& input) {
  const auto [left, top, right, bottom] = input.crop;
  const Term channels = raw.size(1), width = raw.size(3) - (left + right);
  const Term brightest = raw.then("max");
  const int white = (1 << input.bits) - 1;
  Term height = raw.size(2) - (top + bottom);
  const auto require = [&](const Term& holds, const std::string& message) {
    height = raw.steps().checked(height, holds, message);
  };
  const bool picks = !recipe.picked.empty();
  // More channels than rows or columns mean that the axes are in another order.
  const Term plausible = most(least(raw.size(2), raw.size(3)), input.channels);
  require(both(equals(raw.size(0), 1),
               picks ? both(input.channels - 1 < channels, channels < plausible + 1)
                     : equals((channels - 1) * (channels - 3), 0)),
          "give one image as [1, channels, height, width], with " +
              (picks ? "at least " + std::to_string(input.channels) : "1 or 3") + " channels");
  require(both(0 < least(height, width), most(height, width) < kLongestEdge + 1),
          "after the crop, each edge must have 1 to " + std::to_string(kLongestEdge) + " pixels");
  // A sum, unlike a maximum, also notices NaN in every runtime.
  const Term fractions = (raw - raw.then("round")).then("abs").shaped({-1}).sum(0);
  const Term is_whole = fractions.then("select.int", {0, 0}) < 1e-3;
  require(both(both(-0.5 < raw.then("min"), brightest < white + 0.5), is_whole),
          "levels must be whole numbers from 0 to " + std::to_string(white) +
              "; do not scale them, and round them after resizing");
  return raw.part(2, top, height).part(3, left, width);
}

}  // namespace

std::vector<Term> classify_image(const Classifier& classifier, const Recipe& recipe,
                                 const PortableInput& input, const Term& raw) {
  const ModelCard& card = classifier.card();
  const Planes image = as_source(checked_and_cropped(raw, recipe, input), input, recipe, card);
  const auto [probabilities, distance] = card.views.empty()
                                             ? answer_by_fragments(classifier, recipe, image)
                                             : answer_by_views(classifier, image);
  const Term unfamiliar = distance ? *distance : probabilities.part(1, 0, 1) * 0.0 - 1.0;
  return {probabilities, unfamiliar,
          where(1.0 < unfamiliar, 1.0, mark_by_verdict(card, probabilities))};
}

std::int64_t edge_of_mapped_tiles(const ModelCard& card) {
  if (card.views.of_tiles) return card.views.most_edge;
  if (!card.views.empty()) return card.views.scales[card.views.shown()].tile;
  if (!card.recipe) return card.fragment;
  return card.recipe->fit == Fit::whole ? 0 : card.recipe->tile;
}

Term classify_tiles(const Classifier& classifier, const Recipe& recipe, const PortableInput& input,
                    const Term& raw) {
  Steps& steps = raw.steps();
  const ModelCard& card = classifier.card();
  const Planes image = as_source(raw, input, recipe, card);
  const std::int64_t edge = edge_of_mapped_tiles(card), count = input.tile / edge;
  const Term rows = card.views.of_tiles ? answer_for_square(classifier, image, edge)
                                        : answers_of_shown_scale(classifier, image, edge, count);
  const Term spread = repeating(steps, count, edge);
  return separable(rows.then("transpose.int", {0, 1}).shaped({1, -1, count, count}), spread,
                   spread);
}

}  // namespace frag::trainer::portable
