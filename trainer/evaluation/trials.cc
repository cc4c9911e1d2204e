// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/trials.h"

#include <filesystem>
#include <map>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/export/fragment_table.h"
#include "trainer/evaluation/metrics/members.h"

namespace frag::trainer {
namespace {

// A fragment's centre in pixels, and its id.
std::string place_text(const Catalog& catalog, FragmentId id) {
  if (catalog.packing() != nullptr) return ", id " + std::to_string(id);
  const SourcePoint centre = place_of(catalog, catalog.locate(id)).centre;
  return " at x " + std::to_string(centre.x / kPositionUnit) + ", y " +
         std::to_string(centre.y / kPositionUnit) + ", id " + std::to_string(id);
}

// A stored copy is named after its content; a file in place has its user's spelling.
std::string format_of_file(const SourceFile& file) {
  const std::string ending = without_case(std::filesystem::path(file.name).extension().string());
  if (ending == ".jpeg") return "jpg";
  if (ending == ".tiff") return "tif";
  return ending.empty() ? "" : ending.substr(1);
}

std::optional<VerdictWarning> warning_of_seen(const SeenCounts& seen) {
  const std::uint64_t surely = seen.trained + seen.validated;
  const std::string of_all = " of the " + count_of(seen.all(), "measured image");
  if (surely + seen.cannot_tell > 0) {
    return VerdictWarning{
        "seen", (surely > 0 ? "Training has used " + format_count(surely)
                            : "Training may have used " + format_count(seen.cannot_tell)) +
                    of_all + ". The accuracy on new images may be lower."};
  }
  if (seen.related == 0) return std::nullopt;
  return VerdictWarning{
      "seen", "Training has used the specimens of " + format_count(seen.related) + of_all +
                  ". The accuracy on new specimens may be lower; test on others."};
}

}  // namespace

void describe_sources(Trial& trial, const Catalog& catalog) {
  const SourceTable& table = catalog.sources();
  const std::size_t items = trial.sources.size();
  trial.names.resize(items);
  trial.groups.resize(items);
  trial.widths.resize(items);
  trial.heights.resize(items);
  trial.pixel_sizes.resize(items);
  trial.formats.resize(items);
  std::map<std::string_view, std::uint32_t> numbers;
  for (std::size_t i = 0; i < items; ++i) {
    const std::uint32_t source = trial.sources[i];
    const auto [group, is_new] = numbers.try_emplace(table.group(source), numbers.size());
    if (is_new) trial.group_names.emplace_back(group->first);
    trial.names[i] = trial.unit == "group" ? table.group(source) : table.name(source);
    if (!trial.ids.empty()) {
      trial.names[i] = table.name(catalog.source_of(trial.ids[i]));  // in tars, not its image's
      trial.places.push_back(place_text(catalog, trial.ids[i]));
    }
    trial.groups[i] = group->second;
    trial.widths[i] = table.width(source);
    trial.heights[i] = table.height(source);
    trial.pixel_sizes[i] = table.micrometres_per_pixel(source);
    trial.formats[i] = format_of_file(table[source].file);
  }
}

MeasuredSet set_of(const Trial& trial) {
  return {trial.classes.size(), trial.truth, trial.sources, trial.groups};
}

Trial by_source(const Trial& trial) {
  const MeasuredSet set = set_of(trial);
  const Probabilities rows(trial.probabilities, set.classes);
  if (trial.unit != "fragment" || vote(set, rows).of_several_classes > 0) return trial;
  Trial joined;
  joined.classes = trial.classes;
  joined.group_names = trial.group_names;
  joined.target_accuracy = trial.target_accuracy;
  joined.is_foreign = trial.is_foreign;
  for (const auto& [source, fragments] : members_of(set.sources)) {
    const std::uint32_t first = fragments.front();
    joined.sources.push_back(source);
    joined.truth.push_back(trial.truth[first]);
    joined.names.push_back(trial.names[first]);
    joined.groups.push_back(trial.groups[first]);
    joined.widths.push_back(trial.widths[first]);
    joined.heights.push_back(trial.heights[first]);
    joined.pixel_sizes.push_back(trial.pixel_sizes[first]);
    if (!trial.formats.empty()) joined.formats.push_back(trial.formats[first]);
    for (std::size_t c = 0; c < set.classes; ++c) {
      double sum = 0;
      for (const std::uint32_t i : fragments) sum += static_cast<double>(rows.row(i)[c]);
      joined.probabilities.push_back(
          static_cast<float>(sum / static_cast<double>(fragments.size())));
    }
  }
  if (trial.baseline.empty()) return joined;
  const std::vector<float> votes = one_hot(trial.baseline, set.classes);
  joined.baseline = vote(set, Probabilities(votes, set.classes)).predicted;
  return joined;
}

void warn_if_seen(Verdict& verdict, const SeenCounts& seen) {
  const std::optional<VerdictWarning> warning = warning_of_seen(seen);
  if (!score_of(verdict) || !warning) return;
  verdict.on_seen_items = seen.trained + seen.validated > 0;
  if (verdict.on_seen_items) verdict.answerable.reset();
  verdict.warnings.insert(verdict.warnings.begin(), *warning);
}

}  // namespace frag::trainer
