// SPDX-License-Identifier: Apache-2.0
//
// frag cut: makes a dataset from images and a recipe, or adds images to one.
#include "frag/cut.h"

#include <algorithm>
#include <array>
#include <iostream>
#include <memory>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/json.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/cut/tell_skipped.h"
#include "libfrag/operations/recipe_options.h"
#include "tools/commands.h"
#include "tools/split_table.h"
#include "tools/survey_options.h"

namespace frag {
namespace {

struct CutArguments {
  CutRequest cut;
  RecipeOptions recipe;
  SurveyOptions survey;
  bool force = false;
  bool skip_bad = false;
  bool strict = false;
  bool strip = false;
  bool in_place = false;
  bool json = false;
};

// "3 sources added, 57 images already in the dataset".
std::string what_happened(const CutResult& result) {
  std::vector<std::string> parts = {count_of(result.added, "source") + " added"};
  if (result.known > 0)
    parts.push_back(count_of(result.known, "image") + " already in the dataset");
  if (result.resumed > 0)
    parts.push_back(count_of(result.resumed, "image") + " reused from an interrupted cut");
  return join(parts, ", ");
}

void print_summary(const CutRequest& options, const CutResult& result) {
  std::cout << options.dataset.string() << ": " << count_of(result.sources, "source") << ", "
            << count_of(result.fragments, "fragment");
  if (result.left_out > 0)
    std::cout << " kept and " << format_count(result.left_out) << " left out";
  std::cout << "\n"
            << what_happened(result) << ", " << format_bytes(result.bytes) << " stored\n"
            << "report " << report_file_of(options.dataset).string() << "\n";
  if (result.anonymous)
    std::cout << "key    " << key_file_of(options.dataset).string() << " (keep it secret)\n";
  if (!result.parent.empty()) std::cout << "parent " << result.parent << "\n";
  std::cout << "id " << result.id << "\n\n";
  print_splits(DatasetFolder(options.dataset).catalog(), true);
  std::cout << "\nspecimens: " << result.specimens << "\n";
}

Json cut_json(const CutRequest& options, const CutResult& result) {
  Json skipped = Json::array();
  for (const SkippedImage& image : result.skipped)
    skipped.push_back({{"name", image.name}, {"reason", image.reason}});
  return {{"id", result.id},
          {"parent", result.parent.empty() ? Json(nullptr) : Json(result.parent)},
          {"sources", result.sources},
          {"fragments", result.fragments},
          {"left_out", result.left_out},
          {"added", result.added},
          {"known", result.known},
          {"resumed", result.resumed},
          {"stored_bytes", result.bytes},
          {"report", report_file_of(options.dataset).string()},
          {"key", result.anonymous ? Json(key_file_of(options.dataset).string()) : Json(nullptr)},
          {"notes", result.notes},
          {"skipped", skipped},
          {"splits", splits_json(DatasetFolder(options.dataset).catalog())},
          {"specimens", result.specimens}};
}

// These spoil what is learned from the dataset, or its test. The others are facts.
void tell_by_kind(const Notice& notice) {
  constexpr std::array kWarnings{"copies_in_two_classes", "specimens_in_two_splits", "dark",
                                 "clipped"};
  std::ranges::contains(kWarnings, notice.kind) ? tell_warning(notice) : tell_note(notice);
}

void run(CutArguments& arguments) {
  CutRequest& cutting = arguments.cut;
  cutting.recipe = arguments.recipe.file;
  cutting.keys = arguments.recipe.keys;
  cutting.survey = !arguments.survey.is_off;
  cutting.on_bad_image = arguments.strict ? OnBadImage::stop : OnBadImage::skip;
  cutting.on_existing = arguments.force ? OnExisting::replace : OnExisting::add;
  cutting.storage = arguments.strip      ? Storage::strip
                    : arguments.in_place ? Storage::in_place
                                         : Storage::copy;
  const CutResult result = cut(cutting);
  tell_skipped(result.skipped, result.notices);
  for (const std::string& text : result.notes) tell_by_kind(result.notices.of(text));
  if (arguments.json) {
    std::cout << json_text(cut_json(cutting, result)) << "\n";
  } else {
    print_summary(cutting, result);
  }
  std::cout.flush();
  std::set<std::string> names;
  for (const SkippedImage& image : result.skipped) names.insert(image.name);
  if (!names.empty() && !arguments.skip_bad) {
    throw Error(Errc::partial, count_of(names.size(), "image") +
                                   (names.size() == 1 ? " was" : " were") +
                                   " left out, whole or in part; see the messages above");
  }
}

}  // namespace

void add_cut(cli::Command& program) {
  auto arguments = std::make_shared<CutArguments>();
  cli::Command& command =
      program.command("cut", "Make a dataset from images, or add images to one",
                      "frag cut images/ gels.frag --tile 256 --overlap 0.5 --angles 0:355:5\n"
                      "  frag cut new/ new.frag --split test    make a test set from new images");
  command
      .argument("images", arguments->cut.images,
                "Folder or archive of images, with a subfolder for each class (see --labels)")
      .required();
  command
      .argument("dataset", arguments->cut.dataset,
                "Dataset folder to create, or an existing dataset to add the images to")
      .required();
  command.explain_surplus("give one folder of images that has a subfolder for each class");
  command.flag("--force", arguments->force,
               "Replace the dataset if it was cut from these images; they may change their splits");
  arguments->survey.add_to(command);
  command.flag("--strict", arguments->strict,
               "Stop at the first unusable image instead of leaving it out");
  command.flag("--skip-bad", arguments->skip_bad, "Exit with 0 although images were left out");
  const cli::Option strip =
      command.flag("--strip", arguments->strip,
                   "Store only the pixels in use, without EXIF data and slide labels");
  command
      .flag("--in-place", arguments->in_place,
            "Refer to the original files instead of copying them; mirrors cannot serve such a "
            "dataset")
      .excludes(strip);
  command.flag("--anonymous", arguments->cut.anonymous,
               "As --strip, and replace names and groups by hashes; DATASET.key.csv maps them "
               "back");
  command
      .option("--groups", arguments->cut.groups,
              "Table of images that belong together, from frag check --groups; they get one group")
      .value_name("FILE");
  command.flag("--json", arguments->json, "Print JSON");
  arguments->recipe.add_to(command);
  command.main_options({"--labels", "--group", "--split", "--tile", "--overlap", "--angles",
                        "--channels", "--recipe"});
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag
