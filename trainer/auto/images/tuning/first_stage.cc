// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/first_stage.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/distributed/worker/computed_part.h"
#include "trainer/fit/run_folder.h"

namespace frag::trainer {
namespace {

constexpr std::array<std::pair<const char*, std::vector<float> Learned::*>, 6> kLearnedLists{
    {{"probabilities", &Learned::probabilities},
     {"with_half", &Learned::with_half},
     {"by_image", &Learned::by_image},
     {"without_similar", &Learned::without_similar},
     {"moments", &Learned::moments},
     {"map", &Learned::map}}};

std::string digest_of_heads(const Classifier& classifier) {
  Xxh3 digest;
  for (const ViewHead& head : classifier.heads)
    digest.update(rounds::bytes_of(head.classes.weight));
  return digest.hex();
}

}  // namespace

void keep_first_stage(const std::filesystem::path& model, const std::string& key,
                      const Learned& learned, std::span<const Choice> made) {
  ComputedPart kept{{{"key", key},
                     {"heads", digest_of_heads(learned.classifier)},
                     {"seconds_per_image", learned.seconds_per_image.value_or(0)},
                     {"planned_seconds", learned.planned_seconds},

                     {"choices", Json::array()}}};
  if (learned.spared_seconds) kept.head["spared_seconds"] = *learned.spared_seconds;
  for (const Choice& one : made)
    kept.head["choices"].push_back(Json::array({one.topic, one.chosen, one.reason}));
  for (const auto& [name, list] : kLearnedLists) kept.set(name, learned.*list);
  make_folders(model / kModelTraining);
  write_file_atomic(model / kModelTraining / kTrainingFirstStage, write_part(kept, {}));
}

std::optional<Learned> kept_first_stage(const std::filesystem::path& model, const std::string& key,
                                        Items items) {
  const std::string file = model / kModelTraining / kTrainingFirstStage;
  if (!std::filesystem::exists(file) || !std::filesystem::exists(model / kModelWeights))
    return std::nullopt;
  try {
    const ComputedPart kept = read_part(read_file(file));
    if (json_get<std::string>(kept.head, "key", file) != key) return std::nullopt;
    Learned learned{open_classifier(model / kModelWeights), std::move(items), {}, {}, {}, {}};
    if (json_get<std::string>(kept.head, "heads", file) != digest_of_heads(learned.classifier))
      return std::nullopt;
    for (const auto& [name, list] : kLearnedLists) learned.*list = kept.get<float>(name);
    learned.seconds_per_image = json_get<double>(kept.head, "seconds_per_image", file);
    learned.planned_seconds = json_get<double>(kept.head, "planned_seconds", file);
    if (kept.head.contains("spared_seconds"))
      learned.spared_seconds = json_get<double>(kept.head, "spared_seconds", file);
    learned.wants_tuning = true;
    for (const auto& [topic, chosen, reason] :
         json_get<std::vector<std::array<std::string, 3>>>(kept.head, "choices", file))
      tell_choice({topic, chosen, reason});
    return learned;
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    tell_status(std::string("the heads are fitted again: ") + error.what());
    return std::nullopt;
  }
}

}  // namespace frag::trainer
