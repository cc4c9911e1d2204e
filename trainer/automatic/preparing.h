// SPDX-License-Identifier: Apache-2.0
//
// The first steps of `fragtrain auto`: a dataset whose groups keep copies together.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "frag/cut.h"
#include "libfrag/dataset/folder.h"
#include "trainer/automatic/choices.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

// In the model's folder.
inline constexpr const char* kModelDataset = "dataset.frag";
inline constexpr const char* kModelRecipe = "recipe.toml";
inline constexpr const char* kModelGroups = "dataset.frag.groups.csv";  // for frag cut --groups

struct DataRequest {
  std::vector<std::string> places;  // one folder of images, one dataset folder, or mirrors
  // The next three are those of a CutRequest. Only `groups` may come with a dataset.
  std::filesystem::path recipe{};
  std::vector<std::pair<std::string, std::string>> keys{};
  std::filesystem::path groups{};
  bool force = false;  // replace a dataset of other images in the model's folder
};

struct PreparedData {
  std::unique_ptr<const DatasetFolder> folder;
  std::vector<std::uint32_t> groups;     // per source, from 0, copies united
  std::vector<std::string> group_names;  // by number
  bool stated_groups = false;            // the user's own groups join several sources
  std::vector<Column> columns;           // values per source
  std::vector<SkippedImage> skipped;
  std::vector<std::string> warnings, notes;
};

// Cuts images, or copies the dataset of mirrors, into MODEL/dataset.frag; a dataset folder is only
// read. Then looks for copies, and writes MODEL/recipe.toml. Images are cut anew by every call; an
// interrupted cut resumes. The dataset has at least two classes, and may have several splits.
//
// Errc::usage for tars, for a recipe with a dataset, and if `model` is among the images or in the
// dataset; Errc::bad_input with fewer than two classes; others as cut() and copy_dataset().
PreparedData prepare_data(const DataRequest& request, const std::filesystem::path& model,
                          Choices& choices);

}  // namespace frag::trainer
