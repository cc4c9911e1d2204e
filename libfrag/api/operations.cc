// SPDX-License-Identifier: Apache-2.0
//
// Implements the public cut(), plan() and check() with the internal functions of these names.
#include "frag/check.h"
#include "frag/cut.h"
#include "frag/plan.h"
#include "libfrag/audit/check.h"
#include "libfrag/base/error.h"
#include "libfrag/base/notice.h"
#include "libfrag/base/text.h"
#include "libfrag/export/threads.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/cut/plan.h"
#include "libfrag/ingest/survey/auto_tile.h"
#include "libfrag/ingest/survey/surveyed_cut.h"

namespace frag {
namespace {

// The recipe keys that must match an existing dataset. With a recipe file, all keys must match.
std::optional<std::vector<std::string>> asked_keys(const CutRequest& request) {
  if (!request.recipe.empty()) return std::nullopt;
  std::vector<std::string> keys;
  for (const auto& [key, text] : request.keys) keys.push_back(key);
  return keys;
}

SurveyedCut survey_for_cut(const CutRequest& request) {
  try {
    return SurveyedCut(request);
  } catch (const Error& error) {
    if (error.code() != Errc::interrupted) throw;
    throw Error(error.code(), error.what() + std::string("; run the same command again to resume"));
  }
}

CutResult cut_surveyed(const CutRequest& request, const SurveyedCut& surveyed) {
  const bool adds = request.on_existing == OnExisting::add;
  const SettledRecipe settled =
      settle_recipe(surveyed.recipe(), surveyed.images(), adds ? request.dataset : "");
  CutResult result = cut(CutOptions{.images = surveyed.images(),
                                    .dataset = request.dataset,
                                    .recipe = settled.recipe,
                                    .asked_keys = asked_keys(request),
                                    .on_bad_image = request.on_bad_image,
                                    .on_existing = request.on_existing,
                                    .storage = request.storage,
                                    .anonymous = request.anonymous,
                                    .groups = request.groups});
  settled.explain(result.notes);
  result.notes.insert(result.notes.end(), surveyed.notes().begin(), surveyed.notes().end());
  surveyed.group_sources(request, result);
  return result;
}

}  // namespace

CutResult cut(const CutRequest& request) {
  const ThreadLimit threads(0);
  const SurveyedCut surveyed = survey_for_cut(request);
  try {
    return cut_surveyed(request, surveyed);
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input || surveyed.notes().empty()) throw;
    throw Error(error.code(), error.what() + ("\n  " + join(surveyed.notes(), "\n  ")));
  }
}

CutPlan plan(const CutRequest& request) {
  const ThreadLimit threads(0);
  const SurveyedCut surveyed({.images = request.images,
                              .dataset = {},
                              .recipe = request.recipe,
                              .keys = request.keys,
                              .survey = request.survey});
  const SettledRecipe settled = settle_recipe(surveyed.recipe(), surveyed.images());
  Plan found = plan_folder(surveyed.images(), settled.recipe);
  found.notes.insert(found.notes.end(), surveyed.notes().begin(), surveyed.notes().end());
  settled.explain(found.notes);
  CutPlan plan{.sources = found.sources,
               .fragments = found.fragments,
               .upper_bounds = found.upper_bounds,
               .dataset_bytes = found.file_bytes,
               .fragment_bytes = found.raw_bytes,
               .classes = {},
               .splits = {},
               .split_problem = found.split_problem,
               .skipped = {},
               .notes = texts_of(found.notes)};
  for (const auto& [name, reason] : found.skipped) plan.skipped.push_back({name, reason.text()});
  for (const auto& [name, part] : found.classes)
    plan.classes.push_back({name, part.sources, part.fragments});
  for (const auto& [name, part] : found.splits)
    plan.splits.push_back({name, part.sources, part.fragments});
  return plan;
}

AuditReport check(const std::filesystem::path& folder, const CheckOptions& options) {
  const ThreadLimit threads(0);
  return check(DatasetFolder(folder), options);
}

}  // namespace frag
