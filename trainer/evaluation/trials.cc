// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/trials.h"

#include <map>

#include "libfrag/base/text.h"
#include "libfrag/exporting/fragment_table.h"
#include "trainer/evaluation/measures/members.h"

namespace frag::trainer {
namespace {

Verdict judge_each_fragment(const FragmentAnswers& answers, Trial trial, const Catalog& catalog) {
  trial.unit = "fragment";
  trial.truth = answers.set.truth;
  trial.sources = answers.set.sources;
  trial.probabilities.assign(answers.probabilities.begin(), answers.probabilities.end());
  describe_sources(trial, catalog);
  for (std::size_t i = 0; i < trial.names.size(); ++i)
    trial.names[i] += place_text(catalog, answers.ids[i]);
  return judge(trial, answers.baseline);
}

Verdict judge_each_source(const FragmentAnswers& answers, Trial trial, const Catalog& catalog) {
  const MeasuredSet& set = answers.set;
  const Probabilities rows(answers.probabilities, set.classes);
  for (const auto& [source, fragments] : members_of(set.sources)) {
    trial.sources.push_back(source);
    trial.truth.push_back(set.truth[fragments.front()]);
    for (std::size_t c = 0; c < set.classes; ++c) {
      double sum = 0;
      for (const std::uint32_t i : fragments) sum += static_cast<double>(rows.row(i)[c]);
      trial.probabilities.push_back(
          static_cast<float>(sum / static_cast<double>(fragments.size())));
    }
  }
  describe_sources(trial, catalog);
  if (answers.baseline.empty()) return judge(trial);
  const std::vector<float> votes = one_hot(answers.baseline, set.classes);
  return judge(trial, vote(set, Probabilities(votes, set.classes)).predicted);
}

}  // namespace

std::string place_text(const Catalog& catalog, FragmentId id) {
  if (catalog.packing() != nullptr) return ", id " + std::to_string(id);
  const SourcePoint centre = place_of(catalog, catalog.locate(id)).centre;
  return " at x " + std::to_string(centre.x / kPositionUnit) + ", y " +
         std::to_string(centre.y / kPositionUnit) + ", id " + std::to_string(id);
}

std::vector<std::string> describe_sources(Trial& trial, const Catalog& catalog) {
  const SourceTable& table = catalog.sources();
  const std::size_t items = trial.sources.size();
  trial.names.resize(items);
  trial.groups.resize(items);
  trial.widths.resize(items);
  trial.heights.resize(items);
  trial.pixel_sizes.resize(items);
  std::map<std::string_view, std::uint32_t> numbers;
  std::vector<std::string> group_names;
  for (std::size_t i = 0; i < items; ++i) {
    const std::uint32_t source = trial.sources[i];
    const auto [group, is_new] = numbers.try_emplace(table.group(source), numbers.size());
    if (is_new) group_names.emplace_back(group->first);
    trial.names[i] = table.name(source);
    trial.groups[i] = group->second;
    trial.widths[i] = table.width(source);
    trial.heights[i] = table.height(source);
    trial.pixel_sizes[i] = table.micrometres_per_pixel(source);
  }
  return group_names;
}

Verdict judge_fragments(const FragmentAnswers& answers, const std::vector<std::string>& classes,
                        const Catalog& catalog) {
  Trial trial;
  trial.classes = classes;
  const Probabilities rows(answers.probabilities, classes.size());
  return vote(answers.set, rows).of_several_classes > 0
             ? judge_each_fragment(answers, std::move(trial), catalog)
             : judge_each_source(answers, std::move(trial), catalog);
}

void warn_if_seen(Verdict& verdict, const SeenCounts& seen) {
  const std::uint64_t surely = seen.trained + seen.validated;
  if (!verdict.accuracy || surely + seen.cannot_tell == 0) return;
  const std::string text =
      (surely > 0 ? "Training has used " + format_count(surely)
                  : "Training may have used " + format_count(seen.cannot_tell)) +
      " of the " + count_of(seen.all(), "measured image") +
      ". The accuracy on new images may be lower.";
  verdict.on_seen_items = surely > 0;
  verdict.warnings.insert(verdict.warnings.begin(), {"seen", text});
}

}  // namespace frag::trainer
