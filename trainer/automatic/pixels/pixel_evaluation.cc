// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/pixels/pixel_evaluation.h"

#include <algorithm>
#include <cstdio>

#include "libfrag/base/file.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/base/text.h"
#include "libfrag/recipe/recipe_toml.h"
#include "libfrag/recipe_options/recipe_options.h"
#include "trainer/automatic/items.h"
#include "trainer/automatic/preparing.h"

namespace frag::trainer {
namespace {

std::vector<KeyText> keys_of_labels(const LabelRule& trained, std::vector<KeyText> keys) {
  const auto stated = [&](const char* name) {
    return std::ranges::find(keys, name, &KeyText::first);
  };
  const auto by_default = [&](const char* name, const std::string& text) {
    if (!text.empty() && stated(name) == keys.end()) keys.emplace_back(name, text);
  };
  if (stated("values") == keys.end()) by_default("labels", trained.annotations);
  if (stated("labels") != keys.end() && !is_mask_pattern(stated("labels")->second)) {
    by_default("rest", trained.rest);
    return keys;
  }
  std::vector<std::string> values;
  values.reserve(trained.values.size());
  for (const auto& [name, value] : trained.values)
    values.push_back(name + "=" + mask_value_text(value));
  by_default("values", join(values, ","));
  return keys;
}

// Those that say how pixels are prepared.
Json keys_of_pixels(const ModelCard& card) {
  const Json trained = fragment_recipe_json(card.recipe.value());
  Json keys = Json::object();
  for (const auto& [key, value] : trained.items()) {
    if (!value.is_null() && key != "tile" && key != "stride" && key != "angles") keys[key] = value;
  }
  return keys;
}

}  // namespace

PixelEvaluation evaluate_pixels(PixelClassifier& classifier, const std::vector<std::string>& places,
                                const std::vector<KeyText>& keys, const EvaluationRequest& asked) {
  if (asked.count || asked.views != 1 || asked.as_cut)
    throw Error(Errc::usage,
                "all labelled pixels are tested; leave out --count, --views and --as-cut");
  const TemporaryFolder folder("fragtrain-eval");
  DataRequest request{.places = places,
                      .recipe = folder.path() / "as-in-training.toml",
                      .keys = keys_of_labels(classifier.labels, keys),
                      .allows_one_class = true,
                      .updates = false,
                      .surveys_pixels = false,
                      .masks = MaskSearch::always,
                      .per_pixel = true};
  write_file_atomic(request.recipe, keys_to_toml(keys_of_pixels(classifier.card)));
  Choices choices(stderr);
  PreparedData data = prepare_data(request, folder.path(), choices);
  print_skipped(data.skipped);
  print_notes(data.notes);
  print_notes(data.warnings);
  const Catalog& catalog = data.folder->catalog();
  const bool has_splits = catalog.splits().size() > 1 || asked.split != EvaluationRequest().split;
  if (has_splits)
    choices.add({"split", asked.split, "the folders are splits; --split names another"});
  const LabelledImages images(data, sources_in(catalog, has_splits ? asked.split : ""));
  return {test_pixels(classifier, images), data.group_names, data.skipped};
}

}  // namespace frag::trainer
