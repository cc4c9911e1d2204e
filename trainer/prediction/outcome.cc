// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/outcome.h"

#include "libfrag/base/notice.h"

namespace frag::trainer {
namespace {

// Both numbers have a fixed value if it is gone.
Json state_of_output(const std::filesystem::path& file) {
  std::error_code gone;
  return {std::filesystem::file_size(file, gone),
          std::filesystem::last_write_time(file, gone).time_since_epoch().count()};
}

}  // namespace

// Blobs keep what JSON cannot: NaN, and paths that are not UTF-8.
std::string write_outcome(const ImageOutcome& outcome) {
  const Prediction& made = outcome.prediction;
  ComputedPart all = outcome.more;
  all.head = {{"name", made.name},   {"group", made.group},        {"label", made.label},
              {"doubt", made.doubt}, {"stem", outcome.files.stem}, {"line", outcome.line},
              {"row", outcome.row}};
  if (made.check) all.head["check"] = *made.check;
  if (made.unfamiliar) all.set<double>("unfamiliar", {*made.unfamiliar});
  for (const auto& [notice, warns] : outcome.remarks)
    all.head["remarks"].push_back({{"notice", to_json(notice)}, {"warns", warns}});
  for (const std::filesystem::path& file : outcome.files.all) {
    all.blobs["file" + std::to_string(all.head["files"].size())] = file.string();
    all.head["files"].push_back(state_of_output(file));
  }
  all.set("probabilities", made.probabilities);
  all.set("shares", made.shares);
  all.set("features", made.features);
  all.blobs["thumbnail"] = made.thumbnail;
  all.blobs["head"] = json_text(std::exchange(all.head, {{"outcome", true}}));
  std::erase_if(all.blobs, [](const auto& blob) { return blob.second.empty(); });
  return write_part(all, {});
}

std::optional<ImageOutcome> read_outcome(std::string bytes) {
  const std::string what = "a kept result";
  ComputedPart all = read_part(std::move(bytes));
  Json head = parse_json(all.blobs["head"], what);
  for (std::size_t i = 0; i < head["files"].size(); ++i) {
    if (state_of_output(all.blobs["file" + std::to_string(i)]) != head["files"][i])
      return std::nullopt;
  }
  ImageOutcome outcome{.prediction = {.name = head["name"],
                                      .group = head["group"],
                                      .label = head["label"],
                                      .probabilities = all.get<double>("probabilities"),
                                      .shares = all.get<double>("shares"),
                                      .features = all.get<float>("features"),
                                      .thumbnail = all.blobs["thumbnail"],
                                      .doubt = head["doubt"]},
                       .line = head["line"],
                       .row = head["row"],
                       .files = {.stem = head["stem"]}};
  if (head.contains("check")) outcome.prediction.check = head["check"].get<bool>();
  for (const double score : all.get<double>("unfamiliar")) outcome.prediction.unfamiliar = score;
  for (const Json& one : head["remarks"])
    outcome.remarks.push_back({notice_from_json(one["notice"], what), one["warns"]});
  outcome.more = std::move(all);
  return outcome;
}

}  // namespace frag::trainer
