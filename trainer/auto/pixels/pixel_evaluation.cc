// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/pixel_evaluation.h"

#include <algorithm>

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/labels/image_table.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/auto/task/test_images.h"
#include "trainer/model/pixels/pixel_mapping.h"
#include "trainer/model/predict/leak_warning.h"

namespace frag::trainer {
namespace {

std::vector<KeyText> keys_of_labels(const LabelRule& trained, const std::filesystem::path& images,
                                    std::vector<KeyText> keys) {
  const auto stated = [&](const char* name) {
    return std::ranges::find(keys, name, &KeyText::first);
  };
  const auto by_default = [&](const char* name, const std::string& text) {
    if (!text.empty() && stated(name) == keys.end()) keys.emplace_back(name, text);
  };
  for (const auto& [key, text] : std::vector(keys)) {
    const std::filesystem::path table =
        exists(images / text) ? images / text : std::filesystem::path(text);
    if (key == "labels" && is_table_name(text) && is_table_of_images(table))
      stated("labels")->first = "table";
    if (stated("table") != keys.end() && stated("table")->second == text && exists(table))
      add_keys_of_table(table, keys);
  }
  if (!trained.table.empty() && stated("table") == keys.end() && stated("region") == keys.end())
    tell_note(
        "the model was trained from a table of images; if the test images are labelled only in "
        "certain regions, give those with <region> or <table>"_spelled);
  by_default("region", trained.region);
  by_default("objects", trained.objects ? "true" : "");
  if (stated("values") == keys.end()) by_default("labels", trained.annotations);
  // The values count the files of the classes, so these must come in the same order.
  if (stated("values") == keys.end() && patterns_in(trained.mask).size() > 1)
    by_default("labels", trained.mask);
  if (stated("labels") != keys.end() && !is_mask_pattern(stated("labels")->second) &&
      stated("labels")->second != "mask") {
    if (trained.from == LabelsFrom::geojson) by_default("rest", trained.rest);
    return keys;
  }
  if (stated("values") != keys.end() || trained.from != LabelsFrom::mask) return keys;
  std::vector<std::string> values;
  values.reserve(trained.values.size());
  for (const auto& [name, own] : trained.values) values.push_back(name + "=" + own.text());
  by_default("values", join(values, ","));
  by_default("rest", trained.rest);
  by_default("blank", trained.blank ? trained.blank->text() : "");
  return keys;
}

// A stored mask can follow its image to another scale, but not to another crop.
void require_same_field(const Recipe& trained, const Recipe& given) {
  if ((given.crop != Crop() || trained.crop == Crop()) && given.field == trained.field) return;
  throw Error(Errc::bad_input,
              "the model crops its images, but the masks of this dataset show another part of "
              "them; give the folder of images, or cut it with the recipe of the model");
}

}  // namespace

PixelEvaluation evaluate_pixels(PixelClassifier& classifier, const std::vector<std::string>& places,
                                const std::vector<KeyText>& keys, const EvaluationRequest& asked) {
  const EvaluationRequest usual;
  require_views(classifier, asked.views);
  if (asked.count || asked.as_cut || asked.balance != usual.balance || asked.seed != usual.seed ||
      asked.target_accuracy != usual.target_accuracy) {
    throw Error(Errc::usage,
                "all labelled pixels are tested; leave out <count>, <as_cut>, <balance>, <seed> "
                "and <target_accuracy>"_spelled);
  }
  const TestImages test(
      places, classifier.card,
      are_images(places) ? keys_of_labels(classifier.labels, places.front(), keys) : keys, asked);
  const PreparedData& data = test.data();
  const Catalog& catalog = data.folder->catalog();
  if (task_of(classifier.card.target).has_depths) catalog.require_objects();
  require_same_field(classifier.card.recipe.value(), catalog.recipe());
  const bool has_splits = catalog.splits().size() > 1 || asked.split != usual.split;
  std::vector<std::uint32_t> sources = sources_in(catalog, has_splits ? asked.split : "");
  leave_out_seen(sources, catalog, classifier.card, asked.split);
  const LabelledImages images(data, std::move(sources));
  tell_notes(notes_on_missing_originals(catalog, classifier.card));
  PixelTest tested = test_pixels(classifier, images, asked.views);
  if (has_splits && !are_images(places)) {
    const LeakTexts leaks =
        warn_of_leaks(places.front(), catalog, classifier.card, asked.split, tested.verdict);
    tell_notes(leaks.notes);
    for (const std::string& text : leaks.warnings) tell_warning(text);
  }
  return {std::move(tested), data.skipped};
}

}  // namespace frag::trainer
