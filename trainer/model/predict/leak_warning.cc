// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/predict/leak_warning.h"

#include <filesystem>
#include <optional>

#include "libfrag/audit/check.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"

namespace frag::trainer {
namespace {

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

void warn_of_leaks(const std::vector<std::string>& places, const Catalog& catalog,
                   Evaluation& evaluation) {
  if (catalog.splits().size() < 2) return;
  std::optional<AuditReport> audit = quick_audit(places.front(), catalog);
  if (!audit) {
    evaluation.notes.emplace_back(
        "this report has not looked for copies in other splits; frag check does");
    return;
  }
  std::erase_if(audit->findings, [&](const Finding& leak) {
    return leak.first_split != evaluation.split && leak.second_split != evaluation.split;
  });
  if (audit->findings.empty()) return;
  evaluation.verdict.has_flawed_data = true;
  const Finding& first = audit->findings.front();
  evaluation.warnings.push_back(
      "the split " + evaluation.split + " has " + count_of(audit->findings.size(), "leak") +
      ", such as " + first.first + " and " + first.second +
      ", so these figures are too good; frag report shows the leaks and their cure");
}

}  // namespace frag::trainer
