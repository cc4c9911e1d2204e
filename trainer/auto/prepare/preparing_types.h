// SPDX-License-Identifier: Apache-2.0
//
// The request and the result of prepare_data(). Values.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "frag/cut.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/split/united_groups.h"
#include "libfrag/ingest/groups/source_groups.h"
#include "libfrag/ingest/read/survey.h"
#include "libfrag/ingest/survey/folder_survey.h"
#include "libfrag/labels/labels.h"
#include "trainer/auto/plan/workload.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

// The files that prepare_data() writes into the model's folder, and the recipe's first line.
inline constexpr const char* kModelDataset = "dataset.frag";
inline constexpr const char* kModelRecipe = "recipe.toml";
inline constexpr const char* kRecipeTitle = "# frag cut IMAGES NAME.frag --recipe recipe.toml";
inline constexpr const char* kModelGroups = "dataset.frag.groups.csv";  // for frag cut --groups

struct DataRequest {
  std::vector<std::string> places;  // one folder of images, one dataset folder, or mirrors
  // A recipe file, keys that override it, and a table of groups. A dataset takes only `groups`.
  std::filesystem::path recipe{};
  std::vector<std::pair<std::string, std::string>> keys{};
  std::filesystem::path groups{};
  bool force = false;                   // replace a dataset of other images in the model's folder
  std::optional<std::uint64_t> seed{};  // of the splits, if images are cut
  bool keeps_groups = false;            // store the given groups, without uniting those of copies
  std::function<void()> before_writing = [] {};  // called once, when the images are accepted
  bool allows_one_class = false;
  bool updates = true;  // false: always cut anew, so that the dataset's id depends only on images
  bool independent = false;            // do not look for overlaps and hidden specimens
  std::vector<std::string> classes{};  // if known, they tell the survey which folders are classes
  bool surveys_layout = true, surveys_pixels = true;  // `surveys_pixels` needs `surveys_layout`
  std::string command{};     // as the user typed it; the answers to a question extend it
  std::string key{};         // equal for requests that train the same, however they were typed
  bool blends_dyes = false;  // blend more dyes into the three channels that an encoder takes
  // Whether the task's network takes all dyes as channels, which overrides `blends_dyes`.
  std::function<bool(Target)> keeps_dyes = [](Target) { return false; };
  // Called once before the images are cut and grouped, to announce the time that the work takes.
  std::function<void(const Workload&, const Recipe&)> before_working = [](auto&&...) {};
  // When to look for masks. Unless it is `always`, masks that are found or named override `target`
  // with Target::pixel.
  MaskSearch masks = MaskSearch::never;
  Target target = Target::item;
  std::function<void(Target)> check_target = [](Target) {};  // called before the cut; may throw
  // The table of labels may also be their history, and then need not list all images.
  bool has_history = false;
  std::string usual_split = "train";  // the split of images that state none
  Decoder decoder = kNewestDecoder;   // of the model or job that the images are for

  bool keeps_rows = false;  // fill PreparedData::rows

  bool may_search_groups(const Recipe& settled) const {
    return groups.empty() && settled.group.empty();
  }
};

// What a dry run needs to write the table of images: the survey, its folder and its recipe.
struct PreparedRows {
  Survey survey;
  std::filesystem::path images;
  Recipe recipe;
};

struct PreparedData {
  std::optional<PreparedRows> rows;  // only with DataRequest::keeps_rows, if images were cut
  std::unique_ptr<const DatasetFolder> folder;
  std::vector<std::uint32_t> groups;     // per source, from 0; detected copies and specimens united
  std::vector<std::string> group_names;  // by number
  bool stated_groups = false;            // the user's own groups join several sources
  std::vector<Column> columns;           // the table's further columns, with values per source
  std::vector<SkippedImage> skipped;
  std::vector<std::string> own_groups;  // per source, before copies are united
  std::vector<SourcePair> copies;
  // Per source, its group if only copies are united, not overlaps or specimens. Empty: as `groups`.
  std::vector<std::uint32_t> image_groups;
  bool stated_tile = false, stated_angles = false;  // by the user, for the images that were cut
  bool searched_groups = false;
  bool unknown_specimens = false;  // none were stated, and most images were placed in none
  Target target = Target::item;
  bool has_kept_dyes = false;  // the dyes were not blended, so only a U-Net can take them

  // Whether the task predicts maps. The labels are then masks, and tiles' classes do not matter.
  bool is_for_maps() const { return task_of(target).has_maps; }
};

}  // namespace frag::trainer
