// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/provenance/seen_sources.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"

namespace frag {
namespace {

// The header of a weights file may have 16 MiB.
constexpr std::size_t kMostSeenBytes = std::size_t{14} << 20;

constexpr std::pair<const char*, KeySet TrainingRecord::*> kKeySets[] = {
    {"trained", &TrainingRecord::trained},
    {"validated", &TrainingRecord::validated},
    {"reserved", &TrainingRecord::reserved}};

KeySet keys_of_chosen(const Catalog& catalog, const std::vector<bool>& chosen,
                      std::size_t most_bytes) {
  std::vector<std::uint64_t> keys;
  for (std::uint32_t source = 0; source < chosen.size(); ++source) {
    if (!chosen[source]) continue;
    const SourceKeys own = keys_of(catalog, source);
    keys.push_back(own.pixels);
    if (own.file != 0) keys.push_back(own.file);
  }
  return KeySet(std::move(keys), most_bytes);
}

Json record_json(const TrainingRecord& record) {
  // A digit, which the aggregator changes in place (libfrag/rounds/seen_mark.h).
  Json json{{"dataset", record.dataset},
            {"splits", record.splits},
            {"preparation", record.preparation},
            {"original_files", record.original_files},
            {"unrecorded", static_cast<int>(record.unrecorded)}};
  for (const auto& [name, set] : kKeySets) {
    if (!(record.*set).empty()) json[name] = (record.*set).json();
  }
  return json;
}

TrainingRecord record_from_json(const Json& json, const std::string& what) {
  TrainingRecord record{
      .dataset = json_get<std::string>(json, "dataset", what),
      .splits = json_get<std::vector<std::string>>(json, "splits", what),
      .preparation = json_get<std::string>(json, "preparation", what),
      .original_files = json_get<bool>(json, "original_files", what),
      .unrecorded = Unrecorded{std::clamp(json_get<int>(json, "unrecorded", what), 0, 2)}};
  for (const auto& [name, set] : kKeySets) {
    if (json.contains(name)) record.*set = KeySet::from_json(json[name], what + ": " + name);
  }
  return record;
}

}  // namespace

void SeenSources::inherit(const SeenSources& earlier) {
  published.insert(published.begin(), earlier.published.begin(), earlier.published.end());
  std::size_t bytes = 0;
  const auto count = [&bytes](const TrainingRecord& record) {
    bytes += record.trained.bytes() + record.validated.bytes() + record.reserved.bytes();
  };
  std::ranges::for_each(trainings, count);
  for (auto record = earlier.trainings.rbegin(); record != earlier.trainings.rend(); ++record) {
    if (std::ranges::contains(trainings, *record)) continue;
    count(*record);
    const TrainingRecord forgotten{.dataset = record->dataset, .unrecorded = Unrecorded::any};
    trainings.insert(trainings.begin(), bytes <= kMostSeenBytes ? *record : forgotten);
  }
}

std::string preparation_of(const Recipe& recipe, Decoder decoder) {
  const Json all = fragment_recipe_json(recipe);
  // Decoder 4 changes so few files that models of decoder 3 should still know their sources.
  Json facts = Json::array({static_cast<int>(std::min(decoder, Decoder::v3))});
  for (const char* key :
       {"level", "crop", "micrometres_per_pixel", "resize", "channels", "bits", "contrast"})
    facts.push_back(all.at(key));
  for (const char* key : {"range", "dyes", "field"}) {
    if (all.contains(key)) facts.push_back(all.at(key));
  }
  return sha256_hex(facts.dump()).substr(0, 12);
}

TrainingRecord record_of(const Catalog& catalog, const SourceUse& use) {
  TrainingRecord record{.dataset = origin_of(catalog)};
  const Packing* packing = catalog.packing();
  // The samples of other tars may be any parts of any images, so their keys prove only a match.
  if (packing == nullptr) {
    record.preparation = preparation_of(catalog.recipe(), catalog.decoder());
    record.original_files = !catalog.stripped();
  } else if (packing->cutting && !packing->keys.empty()) {
    record.preparation = preparation_of(packing->cutting->recipe, packing->cutting->decoder);
    record.original_files = !packing->cutting->stripped;
  }
  for (std::uint32_t source = 0; source < use.trained.size(); ++source) {
    const std::string_view split = catalog.sources().split(source);
    if (use.trained[source] && !std::ranges::contains(record.splits, split))
      record.splits.emplace_back(split);
  }
  record.trained = keys_of_chosen(catalog, use.trained, KeySet::kMostBytes);
  record.validated = keys_of_chosen(catalog, use.validated, KeySet::kMostBytes / 3);
  record.reserved = keys_of_chosen(catalog, use.reserved, KeySet::kMostBytes / 2);
  return record;
}

Json to_json(const SeenSources& seen) {
  Json trainings = Json::array();
  for (const TrainingRecord& record : seen.trainings) trainings.push_back(record_json(record));
  return {{"published", seen.published}, {"trainings", std::move(trainings)}};
}

SeenSources seen_sources_from_json(const Json& json, const std::string& what) {
  SeenSources seen{.published = json_get<std::vector<std::string>>(json, "published", what)};
  for (const Json& record : json_get<Json>(json, "trainings", what))
    seen.trainings.push_back(record_from_json(record, what));
  return seen;
}

SeenCheck::SeenCheck(const SeenSources& seen, const Catalog& catalog)
    : seen_(seen), catalog_(catalog), own_(record_of(catalog, {})) {}

bool SeenCheck::has_same_pixels(const TrainingRecord& record) const {
  return !own_.preparation.empty() && own_.preparation == record.preparation;
}

bool SeenCheck::can_compare(const TrainingRecord& record) const {
  return has_same_pixels(record) || (own_.original_files && record.original_files);
}

Answer SeenCheck::find(const TrainingRecord& record, const KeySet& set,
                       const SourceKeys& keys) const {
  // Within one dataset, the same file with other pixels is another box that its table lists.
  const bool related = record.dataset == own_.dataset || record.dataset == catalog_.parent();
  if (keys.file == 0 || (related && has_same_pixels(record))) return set.contains(keys.pixels);
  return std::max(set.contains(keys.pixels), set.contains(keys.file));
}

Answer SeenCheck::trained_in(const TrainingRecord& record, std::uint32_t source) const {
  const SourceKeys keys = keys_of(catalog_, source);
  const Answer found = find(record, record.trained, keys);
  if (found == Answer::yes) return found;
  if (record.unrecorded == Unrecorded::any) return Answer::cannot_tell;
  if (record.dataset == own_.dataset && !record.splits.empty()) {
    const std::string_view split = catalog_.sources().split(source);
    if (!std::ranges::contains(record.splits, split)) return Answer::no;
    // Without reserved sources, it held out no group of that split.
    if (record.reserved.empty()) return Answer::yes;
  }
  if (find(record, record.reserved, keys) == Answer::yes) return Answer::no;
  return record.unrecorded != Unrecorded::none || !can_compare(record) ? Answer::cannot_tell
                                                                       : found;
}

Answer SeenCheck::trained(std::uint32_t source) const {
  Answer answer = seen_.trainings.empty() ? Answer::cannot_tell : Answer::no;
  for (const TrainingRecord& record : seen_.trainings)
    answer = std::max(answer, trained_in(record, source));
  return answer;
}

std::string SeenCheck::doubt() const {
  if (seen_.trainings.empty()) return "its weights do not list their training images";
  for (const TrainingRecord& record : seen_.trainings) {
    if (record.unrecorded != Unrecorded::none) {
      return record.trained.empty() ? "its weights do not list all their training images"
                                    : "workers or an earlier training had images of their own";
    }
    if (can_compare(record)) continue;
    if (own_.preparation.empty()) return "these tars do not state their sources";
    if (record.preparation.empty()) return "it was trained on tars that do not state their sources";
    return "only pixels can be compared, and they were prepared otherwise; use the same recipe";
  }
  return "its weights list too many images to tell them apart";
}

bool SeenCheck::compares_only_files() const {
  return std::ranges::any_of(seen_.trainings, [this](const TrainingRecord& record) {
    return can_compare(record) && !has_same_pixels(record);
  });
}

bool SeenCheck::validated(std::uint32_t source) const {
  const SourceKeys keys = keys_of(catalog_, source);
  return std::ranges::any_of(seen_.trainings, [&](const TrainingRecord& record) {
    return find(record, record.validated, keys) == Answer::yes;
  });
}

Answer SeenCheck::trained_in_job(std::uint32_t source) const {
  if (seen_.trainings.empty()) return Answer::cannot_tell;
  const TrainingRecord& job = seen_.trainings.back();
  const Answer found = find(job, job.trained, keys_of(catalog_, source));
  return found == Answer::no && !can_compare(job) ? Answer::cannot_tell : found;
}

Answer SeenCheck::reserved_by_job(std::uint32_t source) const {
  if (seen_.trainings.empty()) return Answer::cannot_tell;
  const TrainingRecord& job = seen_.trainings.back();
  if (job.reserved.empty()) return Answer::no;
  const Answer found = find(job, job.reserved, keys_of(catalog_, source));
  return found == Answer::no && !can_compare(job) ? Answer::cannot_tell : found;
}

}  // namespace frag
