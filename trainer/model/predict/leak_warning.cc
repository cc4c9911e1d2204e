// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/predict/leak_warning.h"

#include <filesystem>
#include <functional>
#include <optional>
#include <set>

#include "libfrag/audit/check.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"

namespace frag::trainer {
namespace {

using SplitNames = std::set<std::string, std::less<>>;

SplitNames other_seen_splits(const Catalog& catalog, const ModelCard& card,
                             const std::string& tested) {
  const SeenSources seen = seen_by(card);
  const SeenCheck known(seen, catalog);
  SplitNames splits;
  for (std::uint32_t i = 0; i < catalog.sources().size(); ++i) {
    const std::string_view split = catalog.sources().split(i);
    if (split == tested || splits.contains(split)) continue;
    if (known.trained(i) != Answer::no || known.validated(i)) splits.emplace(split);
  }
  return splits;
}

std::optional<AuditReport> quick_audit(const std::filesystem::path& place, const Catalog& catalog) {
  constexpr std::size_t kMostSources = 3000;
  constexpr std::int64_t kMostPixels = 2'000'000'000;
  if (catalog.sources().size() > kMostSources || !std::filesystem::exists(place / kDatasetFile))
    return std::nullopt;
  std::int64_t pixels = 0;
  for (const Source& source : catalog.sources()) pixels += source.width * source.height;
  if (pixels > kMostPixels) return std::nullopt;
  try {
    return check(DatasetFolder(place));
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    return std::nullopt;  // such as a damaged source, which `frag check` will name
  }
}

}  // namespace

void warn_of_leaks(const std::string& place, const Catalog& catalog, const ModelCard& card,
                   Evaluation& evaluation) {
  const std::string& tested = evaluation.split;
  const SplitNames seen = other_seen_splits(catalog, card, tested);
  if (seen.empty()) return;
  std::optional<AuditReport> audit = quick_audit(place, catalog);
  if (!audit) {
    evaluation.notes.push_back("the split " + tested +
                               " was not searched for changed copies of training images; to search "
                               "it, run frag check on the dataset's folder");
    return;
  }
  std::vector<Finding>& leaks = audit->findings;
  std::erase_if(leaks, [&](const Finding& leak) {
    return !(leak.first_split == tested && seen.contains(leak.second_split)) &&
           !(leak.second_split == tested && seen.contains(leak.first_split));
  });
  if (leaks.empty()) return;
  evaluation.warnings.push_back(
      "the split " + tested + " has " + count_of(leaks.size(), "leak") + ", such as " +
      leaks.front().first + " and " + leaks.front().second +
      ", so these figures are too good; frag report shows the leaks and their cure");
  evaluation.verdict.warnings.push_back(
      {"leak",
       "The test shares images or specimens with the training (data leakage), so the accuracy on "
       "new images may be lower. To list these leaks, run frag check on the dataset."});
}

}  // namespace frag::trainer
