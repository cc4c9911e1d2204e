// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/local_settings.h"

#include <algorithm>
#include <span>
#include <string_view>

#include "libfrag/base/text.h"
#include "libfrag/settings/train_keys.h"

namespace frag::rounds {
namespace {

// Never changes. The order counts, because what workers keep between tasks is named by a digest of
// this JSON. The first keys are those of 0.1.0, which are always written.
constexpr std::string_view kKeysOf02[] = {
    "epochs",         "steps",        "batch",  "optimizer",        "learning_rate",
    "momentum",       "weight_decay", "clip",   "augment",          "batches",
    "state",          "schedule",     "warmup", "logit_adjustment", "freeze",
    "keep_statistics"};
constexpr std::size_t kKeysOf01 = 9;

constexpr char kNoticeStart[] = "local.";

}  // namespace

Json to_json(const TrainSpec& local) {
  const Json all = write_train_keys(local, std::span(kKeysOf02).first(kKeysOf01));
  Json json = Json::object();
  for (const std::string_view name : kKeysOf02) {
    const std::string key(name);
    if (all.contains(key)) json[key] = all[key];
  }
  json.update(all);
  return json;
}

TrainSpec local_from_json(const Json& json, const std::string& what) {
  TrainSpec local;
  read_train_keys(json, what, local);
  return local;
}

std::vector<std::string> keys_after_0_2(const TrainSpec& local) {
  std::vector<std::string> keys;
  const Json json = write_train_keys(local);
  for (const auto& item : json.items()) {
    if (std::ranges::find(kKeysOf02, item.key()) == std::end(kKeysOf02)) keys.push_back(item.key());
  }
  return keys;
}

Json with_notice(Json object, const std::vector<std::string>& keys) {
  if (keys.empty()) return object;
  object[kNoticeStart + join(keys, std::string(", ") + kNoticeStart) + ": update this worker"] =
      true;
  return object;
}

Json without_notice(Json object) {
  if (!object.is_object()) return object;
  for (auto item = object.begin(); item != object.end(); ++item) {
    if (!item.key().starts_with(kNoticeStart)) continue;
    object.erase(item);
    break;
  }
  return object;
}

}  // namespace frag::rounds
