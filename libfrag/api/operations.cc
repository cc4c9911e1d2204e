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
#include "libfrag/ingest/groups/source_groups.h"
#include "libfrag/ingest/survey/auto_tile.h"
#include "libfrag/ingest/survey/surveyed_folder.h"

namespace frag {
namespace {

// The recipe keys that must match an existing dataset. With a recipe file, all keys must match.
std::optional<std::vector<std::string>> asked_keys(const CutRequest& request) {
  if (!request.recipe.empty()) return std::nullopt;
  std::vector<std::string> keys;
  for (const auto& [key, text] : request.keys) keys.push_back(key);
  return keys;
}

SurveyedFolder survey_for_cut(const FolderRequest& request) {
  try {
    return SurveyedFolder(request);
  } catch (const Error& error) {
    if (error.code() != Errc::interrupted) throw;
    throw Error(error.code(), error.what() + std::string("; run the same command again to resume"));
  }
}

CutResult cut_surveyed(const CutRequest& request, const SurveyedFolder& surveyed,
                       const std::filesystem::path& grown) {
  const SettledRecipe settled = settle_recipe(surveyed.recipe(), surveyed.images(), grown);
  CutOptions options{.images = surveyed.images(),
                     .dataset = request.dataset,
                     .recipe = settled.recipe,
                     .asked_keys = asked_keys(request),
                     .on_bad_image = request.on_bad_image,
                     .on_existing = request.on_existing,
                     .storage = request.storage,
                     .anonymous = request.anonymous,
                     .groups = request.groups};
  std::string specimens = grown.empty()
                              ? "as stated, and else one for each image; nothing was searched"
                              : "as in the dataset, whose groups new images follow";
  std::vector<Notice> findings;
  const auto show = [&](const SourceGroups& groups) {
    specimens = groups.explanation();
    findings = groups.warnings;
    findings.append_range(groups.notes);
  };
  if (request.survey) options.search = {.asks = surveyed.has_chosen_splits(), .show = show};

  CutResult result = cut(options);
  result.specimens = specimens;
  settled.explain(result.notes);
  result.notes.append_range(surveyed.all_notes());
  for (const Notice& one : findings) result.notes.push_back(result.notices.add(one));
  return result;
}

}  // namespace

CutResult cut(const CutRequest& request) {
  const ThreadLimit threads(0);
  const FolderRequest folder = folder_request_of(request);
  const SurveyedFolder surveyed = survey_for_cut(folder);
  try {
    return cut_surveyed(request, surveyed, folder.dataset);
  } catch (const Error& error) {
    const std::vector<std::string> notes = surveyed.all_notes();
    if (error.code() != Errc::bad_input || notes.empty() || !error.notice().answers.empty()) throw;
    throw Error(error.code(), error.what() + ("\n  " + join(notes, "\n  ")));
  }
}

CutPlan plan(const CutRequest& request) {
  const ThreadLimit threads(0);
  const SurveyedFolder surveyed(folder_request_of({.images = request.images,
                                                   .dataset = {},
                                                   .recipe = request.recipe,
                                                   .keys = request.keys,
                                                   .groups = request.groups,
                                                   .survey = request.survey}));
  const SettledRecipe settled = settle_recipe(surveyed.recipe(), surveyed.images());
  Plan found = plan_folder(surveyed.images(), settled.recipe);
  found.notes.append_range(surveyed.all_notes());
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
