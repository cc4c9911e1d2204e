// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/prepare/preparing_images.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/cell_grid.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/cut/tell_skipped.h"
#include "libfrag/ingest/groups/group_notes.h"
#include "libfrag/ingest/survey/auto_tile.h"
#include "libfrag/ingest/survey/surveyed_folder.h"
#include "libfrag/labels/image_table.h"
#include "libfrag/labels/label_history.h"
#include "libfrag/labels/scan_notes.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/prepare/model_dataset.h"
#include "trainer/auto/prepare/preparing.h"
#include "trainer/auto/prepare/slide_resolution.h"
#include "trainer/data/data_card.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

constexpr const char* kImageAngles = "0:330:30";
constexpr const char* kSlideAngles = "0:270:90";  // a slide has enough fragments without more
constexpr const char* kGlassDetail = "4";         // bare glass deviates by up to 3 grey levels
constexpr std::int64_t kSlidePixels = std::int64_t{1} << 26;

struct SlideCount {
  std::uint64_t slides = 0;
  std::uint64_t files = 0;
  bool needs_storing = false;  // some file is converted, so it cannot be used in place

  bool are_usual() const { return slides > 0 && 2 * slides >= files; }
};

SlideCount count_slides(const Survey& survey) {
  SlideCount count;
  for (std::size_t i = 0; i < survey.headers.size(); ++i) {
    const std::vector<ExaminedSource>& sources = survey.headers[i].sources;
    if (sources.empty()) continue;
    const LabelledFile& file = survey.scan.files[i];
    const Source& row = sources.front().row;
    ++count.files;
    if (row.width * row.height >= kSlidePixels || named_like_slide(file.name)) ++count.slides;
    count.needs_storing = count.needs_storing || needs_preparing(file);
  }
  return count;
}

// The user's recipe, with the defaults of `auto` for the keys that it does not state.
AskedRecipe with_auto_defaults(const DataRequest& request, bool of_slides) {
  const AskedRecipe own(request.recipe, request.keys);
  std::vector<KeyText> keys;
  const auto by_default = [&](const char* key, const char* value) {
    if (!own.states(key)) keys.emplace_back(key, value);
  };
  by_default("tile", kAutoTile);
  by_default("split", request.usual_split.c_str());
  if (request.seed) keys.emplace_back("seed", std::to_string(*request.seed));
  by_default("angles", of_slides ? kSlideAngles : kImageAngles);
  // Masks and outlines say themselves what counts, and glass may be one of their classes.
  if (of_slides && !own.states("min_foreground") && !own.provisional().labels.within_sources())
    by_default("min_detail", kGlassDetail);
  keys.insert(keys.end(), request.keys.begin(), request.keys.end());
  return {request.recipe, std::move(keys)};
}

FolderRequest folder_request_of(const DataRequest& request) {
  FolderRequest folder{.images = request.places.front(),
                       .recipe = request.recipe,
                       .keys = request.keys,
                       .command = request.command};
  const bool has_depths = task_of(request.target).has_depths;
  if (has_depths) folder.defaults = {{"objects", "true"}};
  if (!request.surveys_layout) return folder;
  folder.scope = {.classes = request.classes,
                  .labels = {.masks = request.masks, .trains = request.masks != MaskSearch::never}};
  if (!request.surveys_pixels) return folder;
  folder.scope->pixels = {.blends_dyes = request.blends_dyes, .stretches = has_depths};
  if (!request.has_history) {
    folder.scope->unused = {.has_groups = !request.groups.empty() || request.independent,
                            .is_local = !is_image_archive(folder.images)};
  }
  return folder;
}

// The request with the keys that the survey proposes.
DataRequest with_proposals(DataRequest request, const SurveyedFolder& surveyed,
                           PreparedData& data) {
  request.keys = surveyed.stated_keys();
  const LabelScope given{.stated = request.keys};
  // Annotations that --labels names give classes to fragments, with or without a table.
  const bool has_table =
      given.states("table") && (!given.states("labels") || given.value_of("labels") == "geojson");
  const bool has_regions = surveyed.recipe().provisional().labels.within_sources();
  const bool has_found_masks = request.masks == MaskSearch::without_classes && has_regions &&
                               (surveyed.has_completed_labels() || has_table);
  data.target = has_found_masks ? Target::pixel : request.target;
  for (const Proposal& proposal : surveyed.survey().proposals) {
    if (proposal.key == "dyes" && request.keeps_dyes(data.target)) {
      data.has_kept_dyes = true;
      continue;
    }
    // The lines "labels" and "split" repeat the first two, and contrast concerns only the method.
    const bool is_detail =
        proposal.key == "labels" || proposal.key == "expression" || proposal.key == "contrast";
    tell_choice({"survey", proposal.option(), proposal.evidence, is_detail});
    request.keys.emplace_back(proposal.key, proposal.value);
  }
  tell_notes(surveyed.notes());
  return request;
}

// The dataset only holds the images and their groups. With such fragments, one labelled pixel
// keeps an image in it.
SettledRecipe recipe_for_pixels(const DataRequest& request, const AskedRecipe& completed) {
  const Recipe stated = completed.provisional();
  Recipe recipe = with_tiles_for_pixels(stated);
  if (recipe.labels.within_sources()) recipe.labels.min_share = 1;
  const AskedRecipe own(request.recipe, request.keys);
  // The recipe file of an evaluation has the overlap, fit and anchor of its model.
  const bool states_tiles =
      own.states("tile") || own.states("angles") ||
      std::ranges::any_of(std::array{"overlap", "stride", "fit", "anchor", "min_share"},
                          [&](const char* key) {
                            return std::ranges::count(request.keys, key, &KeyText::first) > 0;
                          });
  if (stated != recipe && (states_tiles || stated.leaves_out()))
    tell_note(
        "a classifier of pixels ignores the settings tile, overlap, angles, fit, anchor, "
        "min_share, min_detail and min_foreground");
  return {recipe, "each pixel has its own class"};
}

bool is_resolution_open(const DataRequest& request) {
  const AskedRecipe own(request.recipe, request.keys);
  return request.surveys_layout && request.surveys_pixels && !own.states("micrometres_per_pixel") &&
         !own.states("level") && !own.states("resize");
}

Survey survey_for_model(const fs::path& images, const Recipe& recipe) {
  try {
    return survey_images(images, recipe, "measure", true);
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input || recipe.labels.from != LabelsFrom::folder) throw;
    Notice question(
        "unclear_labels",
        error.what() +
            std::string(
                "; if a table or the file names give the classes, say so with <labels>"_spelled));
    question.answers = {answer_by_table(false)};
    throw Error(error.code(), question);
  }
}

// Scans pass over the folder of a trained network, so its images would be lost in the next run.
void require_apart(const fs::path& images, const fs::path& model, const SourceScan& scan) {
  if (!lies_within(model, images)) return;
  const fs::path below = fs::weakly_canonical(model).lexically_relative(fs::canonical(images));
  const std::string start = below == "." ? "" : (below / "").string();
  for (const LabelledFile& file : scan.files) {
    if (!file.name.starts_with(start)) continue;
    throw Error(Errc::usage, model.string() + " contains images, for example " + file.name +
                                 "; give the model a folder of its own with <output>"_spelled);
  }
}

void erase_notes(std::vector<std::string>& notes, const Notices& notices, std::string_view kind) {
  std::erase_if(notes, [&](const std::string& note) { return notices.of(note).kind == kind; });
}

// Saves the cut if the headers already show a single class.
void require_two_classes_in(const Survey& survey, const LabelRule& rule) {
  if (rule.within_sources() || rule.from == LabelsFrom::set) return;
  std::set<std::string> classes;
  for (const LabelledFile& file : survey.scan.files) classes.insert(file.class_name);
  std::vector<std::string> hints;
  for (const Notice& note : survey.scan.notes) {
    if (note.kind != "one_class") hints.push_back(note.text());
  }
  if (std::string note = note_on_unlisted(survey.scan); !note.empty())
    hints.push_back(std::move(note));
  require_two_classes({classes.begin(), classes.end()}, rule, hints);
}

void tell_tile(const SettledRecipe& settled) {
  const Recipe& recipe = settled.recipe;
  if (recipe.fit == Fit::whole) return tell_choice({"tile", "whole images", "as you asked"});
  const std::string tile = std::to_string(recipe.tile) + " px";
  tell_choice({"tile",
               tile + " at " + count_of(recipe.make_angles().size(), "angle") + " in the dataset",
               settled.reason.empty() ? "as you asked" : settled.reason});
  if (!settled.is_forced) return;
  tell_warning({"small_tile",
                "the tile is only " + tile + ", because " + settled.reason,
                {"remove such small images, or give {}", {{"tile"}}},
                {{"tile", recipe.tile}}});
}

void tell_slides(const SlideCount& count, const CutOptions& options) {
  if (count.slides == 0) return;
  std::string chosen = options.storage == Storage::in_place ? "used in place" : "copied";
  if (options.recipe.min_detail > 0)
    chosen += ", without blank fragments (<min_detail> "_spelled +
              format_fixed(options.recipe.min_detail, 1) + ")";
  tell_choice({"slides", chosen,
               format_count(count.slides) + " of " + count_of(count.files, "image") +
                   (count.slides == 1 ? " is a slide" : " are slides") + " or very large"});
}

// Null for a source that the survey does not have.
std::vector<const LabelledFile*> entries_by_source(const Survey& survey,
                                                   const SourceTable& sources) {
  std::map<std::string_view, const LabelledFile*> entry_of;
  for (std::size_t i = 0; i < survey.headers.size(); ++i) {
    for (const ExaminedSource& source : survey.headers[i].sources)
      entry_of[source.row.name] = &survey.scan.files[i];
  }
  std::vector<const LabelledFile*> entries;
  entries.reserve(sources.size());
  for (std::size_t i = 0; i < sources.size(); ++i) entries.push_back(entry_of[sources.name(i)]);
  return entries;
}

void describe_by_source(const Survey& survey, const Catalog& catalog, PreparedData& data) {
  for (const std::string& name : survey.scan.other_columns) data.columns.push_back({name, {}});
  for (const LabelledFile* entry : entries_by_source(survey, catalog.sources())) {
    for (std::size_t k = 0; k < data.columns.size(); ++k)
      data.columns[k].values.push_back(entry != nullptr ? entry->others[k] : "");
  }
}

// Without the split test, unless there is no other.
Workload workload_of_headers(const Survey& survey, const DataRequest& request,
                             const Recipe& recipe) {
  const bool has_only_test = std::ranges::all_of(
      survey.scan.files, [](const LabelledFile& file) { return file.split == "test"; });
  Workload work{.images = {}, .searches_groups = request.may_search_groups(recipe)};
  std::set<std::string_view> classes;
  for (std::size_t i = 0; i < survey.headers.size(); ++i) {
    classes.insert(survey.scan.files[i].class_name);
    for (const ExaminedSource& source : survey.headers[i].sources) {
      if (has_only_test || source.split != "test")
        work.images.push_back({source.row.width, source.row.height});
    }
  }
  work.classes = std::max(work.classes, classes.size());
  return work;
}

}  // namespace

bool lies_within(const fs::path& path, const fs::path& folder) {
  const auto full = [](const fs::path& one) {
    return fs::weakly_canonical(fs::absolute(one)) / "";
  };
  return full(path).string().starts_with(full(folder).string());
}

void require_two_classes(const std::vector<std::string>& classes, const LabelRule& rule,
                         const std::vector<std::string>& hints) {
  if (classes.size() >= 2) return;
  Remedy remedy{"add images of another class, or check {}", {{"labels"}}};
  if (rule.from == LabelsFrom::folder)
    remedy.words = "add a folder with images of another class, or name the classes with {}";
  if (rule.within_sources())
    remedy = {"mark regions of another class too, such as the background, or give a smaller {}",
              {{"tile"}}};
  if (rule.from == LabelsFrom::geojson) {
    remedy = {"mark regions of another class too, or name all that is not marked, as with {}",
              {{"rest", "background"}}};
  }
  for (const std::string& hint : hints) remedy.words += "\n  " + hint;
  throw Error(Errc::bad_input,
              Notice("one_class",
                     "a classifier needs at least two classes, but there is only " +
                         in_quotes(join(classes, "")),
                     remedy));
}

SourceGroups cut_for_model(const DataRequest& asked, const fs::path& model, PreparedData& data) {
  const SurveyedFolder surveyed(folder_request_of(asked));
  const fs::path& images = surveyed.images();
  DataRequest request = with_proposals(asked, surveyed, data);
  request.check_target(data.target);
  const Recipe provisional = with_auto_defaults(request, false).provisional();
  Survey survey = survey_for_model(images, provisional);
  require_apart(images, fs::absolute(model), survey.scan);
  if (!request.allows_one_class) require_two_classes_in(survey, provisional.labels);
  const SlideCount slides = count_slides(survey);
  if (data.is_for_maps() && slides.are_usual() && is_resolution_open(request)) {
    if (const auto size = resolution_for_slides(survey, provisional.labels)) {
      request.keys.emplace_back("micrometres_per_pixel", shortest_text(static_cast<float>(*size)));
      survey = survey_for_model(images, with_auto_defaults(request, false).provisional());
    }
  }
  const AskedRecipe completed = with_auto_defaults(request, slides.are_usual());
  const SettledRecipe settled =
      data.is_for_maps() ? recipe_for_pixels(request, completed) : settle_recipe(completed, survey);
  CutOptions options;
  options.images = images;
  options.dataset = model / kModelDataset;
  options.recipe = settled.recipe;
  options.on_existing = OnExisting::replace;
  if (slides.slides > 0 && !slides.needs_storing && !is_image_archive(asked.places.front()))
    options.storage = Storage::in_place;
  options.groups = request.groups;
  options.decoder = std::max(request.decoder, Decoder::v3);
  SourceGroups groups;
  options.search = {.independent = request.independent,
                    .has_history = request.has_history,
                    .asks = surveyed.has_chosen_splits() && request.masks != MaskSearch::never,
                    .unites = !request.keeps_groups,
                    .show = [&groups](const SourceGroups& found) { groups = found; }};
  options.replaces_any = holds_renamed(options.dataset, survey.scan, request.force);
  data.stated_tile = settled.reason.empty() && settled.recipe.fit != Fit::whole;
  data.stated_angles = AskedRecipe(request.recipe, request.keys).states("angles");
  if (!data.is_for_maps()) tell_tile(settled);
  tell_slides(slides, options);
  request.before_working(workload_of_headers(survey, request, settled.recipe), settled.recipe);

  make_folders(model);
  request.before_writing();
  CutResult result = request.updates ? cut_or_update(options) : cut(options);
  data.folder = std::make_unique<const DatasetFolder>(options.dataset);
  const Catalog& catalog = data.folder->catalog();
  std::vector<std::string> hints;
  if (!result.skipped.empty()) {
    hints.push_back(count_of(result.skipped.size(), "image") + " left out, for example " +
                    result.skipped.front().name + ": " + result.skipped.front().reason);
  }
  if (data.is_for_maps()) {
    std::erase(result.notes, note_on_named_classes(catalog));  // thin phases dominate no fragment
  } else if (!request.allows_one_class) {
    require_two_classes(catalog.classes(), options.recipe.labels, hints);
  }
  describe_by_source(survey, catalog, data);
  std::erase_if(data.columns, [&](const Column& column) {
    return request.has_history && std::ranges::contains(kHistoryColumns, without_case(column.name));
  });
  if (request.has_history && data.columns.empty())
    erase_notes(result.notes, result.notices, "unused_columns");
  data.skipped = std::move(result.skipped);
  tell_skipped(data.skipped, result.notices);
  if (request.allows_one_class) erase_notes(result.notes, result.notices, "one_class");
  const std::string unlisted = note_on_unlisted(survey.scan);
  const bool warns = !request.has_history && std::erase(result.notes, unlisted) > 0;
  tell_notes(result.notes, result.notices);
  if (warns) tell_warning(unlisted + "; the classifier does not learn from those");
  if (request.keeps_rows) data.rows = {std::move(survey), images, provisional};
  return groups;
}

}  // namespace frag::trainer
