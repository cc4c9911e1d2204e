// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/surveyed.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/recipe_toml.h"
#include "libfrag/ingest/read/group_rule.h"
#include "libfrag/ingest/survey/name_question.h"
#include "libfrag/labels/masks/mask_census.h"
#include "libfrag/labels/tables/label_table.h"
#include "server/workbench/project/listing.h"

namespace frag::workbench {
namespace {

// The page takes no tables, masks or outlines without asking, since its user may want to label the
// images anew.
void leave_choice_of_labels(const std::filesystem::path& images, const AskedRecipe& asked,
                            FolderSurvey& survey) {
  if (!survey.has_other_labels) return;
  FolderSurvey other = std::move(survey);
  survey = survey_folder(images, asked, {.labels = {.only_folders = true}});
  const auto labels = std::ranges::find(other.proposals, "labels", &Proposal::key);
  if (labels != other.proposals.end()) {
    Proposal& reading = other.readings.emplace_back(*labels);
    for (const Proposal& one : other.proposals) reading.more.emplace_back(one.key, one.value);
  }
  survey.readings = std::move(other.readings);
  std::erase_if(survey.readings, [](const Proposal& one) {  // asked once the labels are chosen
    return one.key == "group" || one.key == "split" || one.key == "exclude" ||
           one.key == "expression";
  });
  if (!other.leaves_folders) return;
  std::erase_if(survey.proposals, [](const Proposal& one) { return one.key == "labels"; });
  survey.problem = (labels != other.proposals.end() ? labels->evidence : other.problem) +
                   "; choose where the classes come from";
}

// As the keys of a recipe that they set over `present`.
Json recipe_of_keys(const std::vector<KeyText>& keys, const Recipe& present = {}) {
  const Json all = to_json(with_keys(present, keys));
  Json some = Json::object();
  for (const auto& [key, text] : keys) {
    const std::string name = std::ranges::contains(kLabelOptions, key) ? "labels" : key;
    if (all.contains(name)) some[name] = all[name];
  }
  if (some.contains("channel_files")) some["channels"] = all["channels"];
  return some;
}

Json answers_json(const std::vector<Proposal>& readings, const Recipe& present) {
  Json answers = Json::array();
  for (const Proposal& reading : readings) {
    std::vector<KeyText> keys = reading.more;
    keys.emplace_back(reading.key, reading.value);
    // A training makes its own test, so it needs no split of `frag cut`.
    std::ranges::replace(keys, KeyText("split", Recipe().split), KeyText("split", "train"));
    const bool has_labels = std::ranges::contains(keys, "labels", &KeyText::first);
    answers.push_back({{"text", reading.evidence},
                       {"recipe", recipe_of_keys(keys, has_labels ? Recipe() : present)}});
  }
  return answers;
}

Json recipe_of_table(const std::filesystem::path& images, const std::string& table) {
  std::vector<KeyText> keys{{"table", table}};
  add_keys_of_table(images / table, keys);
  std::vector<KeyText> others = keys;
  const std::vector<KeyText> open = take_open_keys({}, others, MaskSearch::without_classes);
  const FolderSurvey found = survey_folder(images, {{}, others}, {.labels = {.stated = open}});
  if (!found.problem.empty())
    throw Error(Errc::bad_input, table + ": " + found.problem + "; add a column values");
  std::ranges::copy(found.keys(), std::back_inserter(keys));
  return recipe_of_keys(keys);
}

constexpr std::size_t kMostReadMasks = 200, kMostListedValues = 32;

// If the masks can be read in several ways, it takes the first, and `doubt` says so.
Json labels_for_masks(const std::filesystem::path& images, Json keys, const std::string& pattern,
                      std::string& doubt) {
  keys.erase("labels");
  std::vector<KeyText> stated{{"labels", pattern}};
  const FolderSurvey found =
      survey_folder(images, AskedRecipe::of_toml(keys_to_toml(keys)),
                    {.labels = {.stated = stated, .most_masks = kMostReadMasks}});
  doubt = found.problem;
  std::vector<KeyText> proposed = found.keys();
  if (!found.readings.empty()) {
    const Proposal& first = found.readings.front();
    proposed.assign(first.more.begin(), first.more.end());
    proposed.emplace_back(first.key, first.value);
  } else if (!doubt.empty()) {
    proposed.assign(1, {"values", "dark=0-127,bright=128-"});
  }
  for (const KeyText& key : proposed) {
    if (std::ranges::contains(kLabelOptions, key.first)) stated.push_back(key);
  }
  return to_json(with_keys({}, stated).labels);
}

// 0 if only a converter can tell.
std::uint32_t pages_of_source(const std::filesystem::path& image) {
  try {
    return ImageFile::from_path(image).pages();
  } catch (const Error&) {
    return 0;
  }
}

// The values and ranges that `rule` names, and then the largest of the others.
Json rows_of_values(const LabelRule& rule, const MaskCensus& census) {
  const bool has_colours =
      std::ranges::any_of(rule.values, [](const auto& one) { return one.second.names_colours(); });
  const MaskAreas& areas = has_colours ? census.colours : census.areas;
  std::vector<MaskColour> left;
  left.reserve(areas.pixels.size());
  for (const auto& [value, count] : areas.pixels) left.push_back(value);
  std::ranges::stable_sort(left, std::greater(), [&](MaskColour one) { return areas.share(one); });
  Json rows = Json::array();
  const auto add = [&](const std::string& text) {
    const MaskValues values = MaskValues::parse(text).value_or(MaskValues());
    double share = 0;
    for (const MaskColour one : left) share += values.contains(one) ? areas.share(one) : 0;
    std::erase_if(left, [&](MaskColour one) { return values.contains(one); });
    if (values != MaskValues()) rows.push_back({{"value", text}, {"share", share}});
  };
  for (const auto& [name, values] : rule.values) {
    for (const std::string& part : split_text(values.text(), '+')) add(part);
  }
  const std::vector<MaskColour> others = left;
  for (const MaskColour one : others) {
    if (rule.rest.empty() && rows.size() < kMostListedValues) add(mask_value_text(one));
  }
  return rows;
}

}  // namespace

Json describe_masks(const std::filesystem::path& images, Settings settings,
                    const std::string& pattern) {
  std::string doubt;
  if (settings.recipe().labels.mask != pattern)
    settings.keys["labels"] = labels_for_masks(images, settings.keys, pattern, doubt);
  settings.own.clear();
  const LabelRule rule = settings.recipe().labels;
  const std::vector<LabelledFile> files = settings.scan(images).files;
  MaskCensus census;
  for (const LabelledFile& file : evenly_chosen(files, kMostReadMasks))
    census.add(file.labels, {.pages = pages_of_source(file.path), .class_masks = file.class_masks},
               false);
  return {{"labels", to_json(rule)},
          {"values", rows_of_values(rule, census)},
          {"doubt", doubt.empty() ? census.problem : doubt},
          {"masks", files.size()},
          {"read", std::min(files.size(), kMostReadMasks)}};
}

Surveyed::Surveyed(const std::filesystem::path& images, Settings chosen)
    : settings(std::move(chosen)) {
  if (!settings.own.empty()) return;
  const AskedRecipe asked = AskedRecipe::of_toml(keys_to_toml(settings.keys));
  try {
    survey = survey_folder(
        images, asked, {.labels = {.most_masks = 1}, .unused = UnusedScope{.takes_table = false}});
    leave_choice_of_labels(images, asked, survey);
  } catch (const Error&) {
    return;  // the scan says what is wrong
  }
  settings.keys.update(recipe_of_keys(survey.keys(), asked.provisional()));
}

std::vector<std::string> Surveyed::about_pixels(const std::filesystem::path& images) const {
  std::vector<std::string> findings;
  try {
    for (const Proposal& proposal : survey_pixels(settings.scan(images).files,
                                                  AskedRecipe::of_toml(keys_to_toml(settings.keys)),
                                                  {.blends_dyes = !settings.from_scratch}))
      findings.push_back(proposal.evidence + "; training allows for that");
  } catch (const Error&) {
    return {};  // the list of images says what is wrong
  }
  return findings;
}

ImageCells Surveyed::table(const std::filesystem::path& images) const {
  if (!survey.problem.empty() || !settings.own.empty() ||
      !list_images(images, settings).at("problem").get<std::string>().empty())
    return blank_table(images);
  SourceScan scan = settings.scan(images, true);
  const GroupRule groups(settings.recipe().group);
  for (LabelledFile& entry : scan.files) {
    if (!entry.group && groups.is_given()) entry.group = groups.group_if_any(entry.name);
  }
  return cells_of_table(scan, images, settings.recipe());
}

void Surveyed::explain(const std::filesystem::path& images, Json& list) const {
  const bool asks_for_labels = std::ranges::all_of(survey.readings, [](const Proposal& one) {
    return one.key != "group" && one.key != "split";
  });
  NameQuestion question{
      asks_for_labels ? "Where are the classes?" : "Which images belong together?",
      survey.readings};
  if (question.readings.empty() && list["images"].empty() && !settings.keys.contains("labels")) {
    std::vector<std::string> names;
    for (const Json& one : list["left_out"]) names.push_back(one["name"]);
    question = ask_about_names(names);
  }
  list["question"] = {{"text", question.text},
                      {"answers", answers_json(question.readings, settings.recipe())}};
  for (Json& one : list["tables"]) {
    if (std::ranges::count(one["columns"].get<std::vector<std::string>>(), kNotUsed) == 0) continue;
    try {
      one["recipe"] = recipe_of_table(images, one["name"]);
    } catch (const Error& error) {
      list["notes"].push_back(error.what());
    }
  }
  Json proposed = recipe_of_keys(survey.keys(), settings.recipe());
  for (const Proposal& proposal : survey.proposals) {
    list["notes"].push_back(proposal.evidence +
                            (proposal.key == "exclude" ? "; they are left out" : ""));
  }
  for (const std::string& note : survey.notes) list["notes"].push_back(note);
  if (!survey.problem.empty()) {
    if (asks_for_labels) proposed["labels"] = Json::object();
    list["notes"].push_back(survey.problem);
  }
  list["proposed"] = std::move(proposed);
}

}  // namespace frag::workbench
