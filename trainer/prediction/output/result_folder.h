// SPDX-License-Identifier: Apache-2.0
//
// What `predict --result` keeps of its images, so that a study needs neither them nor the model.
// trainer/prediction/README.md describes the folder.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "frag/cut.h"
#include "libfrag/base/json.h"
#include "libfrag/fetch/shown_images.h"
#include "libfrag/image/draw.h"
#include "trainer/data/settings/target.h"
#include "trainer/prediction/objects/object_table.h"
#include "trainer/prediction/objects/separation.h"
#include "trainer/prediction/output/channel_pictures.h"

namespace frag::trainer {

inline constexpr const char* kResultRecord = "result.json";

struct MeasuredImage {
  std::string name;
  std::string left_out{};  // the reason; such an image has nothing else
  std::string key{};       // equal for the same page and region of equal files
  std::uint32_t label = 0;
  std::optional<double> unfamiliar{};
  std::int64_t width = 0, height = 0;  // as the model saw it
  Footprint place{};
  std::vector<double> pixels{};  // by class; empty without area fractions
  std::string marks{};           // as in Picture, or of all images of a group; empty from 0.6.0
  bool has_oblong_pixels = false;
  bool is_trained_on = false;
  bool lacks_mask = false;  // that is why it is left out
  std::string given{};      // the class that a person has given it in the workbench
};

struct MeasuredResult {
  std::filesystem::path folder;
  std::string model{};  // a digest of its weights
  std::string unit{};   // as Model::unit()
  std::vector<std::string> classes{}, leave_out{};
  std::vector<Colour> colours{};
  Json verdict{};                      // as the card has it
  Json options{};                      // those that change the answers
  std::vector<std::string> methods{};  // a paragraph on the model, and then its references
  std::vector<std::string> warnings{}, notes{};  // on single images
  std::int64_t shrink = 1;  // how much coarser than a map's pixels the model looks
  std::vector<MeasuredImage> images{};
  std::size_t withdrawn = 0;            // images that it lacks for that reason
  std::vector<SkippedImage> ignored{};  // files that were not taken for images; only written
  bool has_tables = false;              // of its objects or regions; results of 0.6.0 lack them
  Separated separated{};

  bool has_maps() const { return task_of(target_of_unit(unit)).has_maps; }
  // Only then. The picture is RGB, and may be smaller than the map.
  LabelImage map_of(const MeasuredImage& image) const;
  Image picture_of(const MeasuredImage& image) const;
  // If it has no tables, that of the map's regions, without levels. The solidity of a result of
  // 0.7.0 is measured again, so that a study has one definition.
  ObjectTable table_of(const MeasuredImage& image) const;
  // Only if they are separated.
  ObjectMap objects_of(const MeasuredImage& image) const;
  // Absent if it has not kept a picture of that channel.
  std::optional<ChannelPicture> channel_of(const MeasuredImage& image,
                                           const std::string& channel) const;
};

// Of the picture, as yet without answers.
MeasuredImage measured_image_of(const Picture& picture);
Json to_json(const MeasuredImage& image);
MeasuredImage measured_image_from_json(const Json& json, const std::string& what);

// Errc::usage if the folder has other files, or the result of other `places`.
void begin_result(const std::filesystem::path& folder, const std::vector<std::string>& places);
// What a result keeps of one image with a map: the ending and the content of each file.
using ResultFiles = std::vector<std::pair<std::string, std::string>>;
// Any thread.
ResultFiles files_for_result(const Picture& picture, const LabelImage& map,
                             const ObjectTable& table, const std::optional<ObjectMap>& objects);
// `listed` is the list of the result's folder. Returns the paths.
std::vector<std::filesystem::path> write_result_files(ShownImages& listed, const Picture& picture,
                                                      const ResultFiles& files);
// Also removes the maps of images that it no longer has.
void finish_result(const MeasuredResult& result);

// Errc::not_found, or Errc::bad_input if it is unfinished or damaged.
MeasuredResult read_result(const std::filesystem::path& folder);

}  // namespace frag::trainer
