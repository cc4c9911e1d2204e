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
  std::string left_out{};  // why it was not measured; empty if it was
  std::string key{};       // equal for the same page and region of equal files
  std::uint32_t label = 0;
  std::optional<double> unfamiliar{};
  std::int64_t width = 0, height = 0;  // as the model saw it
  Footprint place{};
  std::vector<double> pixels{};  // by class; empty without area fractions
  std::string marks{};           // withdrawal marks of the image or group; 0.6.0 stored none
  bool has_oblong_pixels = false;
  bool is_trained_on = false;
  bool lacks_mask = false;  // it is left out because it has no mask
  std::string given{};      // the class that a person has given it in the workbench
};

struct MeasuredResult {
  std::filesystem::path folder;
  std::string model{};  // a digest of its weights
  std::string unit{};   // as Model::unit()
  std::vector<std::string> classes{}, leave_out{};
  std::vector<Colour> colours{};
  Json verdict{};                      // from the model card; null if it has none
  Json options{};                      // the options of the prediction that change its answers
  std::vector<std::string> methods{};  // a paragraph on the model, and then its references
  std::vector<std::string> warnings{}, notes{};  // on single images
  std::int64_t shrink = 1;  // the factor by which the model shrinks a map's pixels
  std::vector<MeasuredImage> images{};
  std::size_t withdrawn = 0;            // the number of images that are missing through withdrawals
  std::vector<SkippedImage> ignored{};  // files not taken for images; read_result() omits them
  bool has_tables = false;              // of objects or regions; results of 0.6.0 lack them
  Separated separated{};

  bool has_maps() const { return task_of(target_of_unit(unit)).has_maps; }
  // These read an image's map and its RGB picture, which may be smaller. They need has_maps().
  LabelImage map_of(const MeasuredImage& image) const;
  Image picture_of(const MeasuredImage& image) const;
  // Reads an image's table of objects; without `has_tables`, that of its regions, without levels.
  // The solidity of a result of 0.7.0 is measured again, so that a study has one definition.
  ObjectTable table_of(const MeasuredImage& image) const;
  // Reads an image's objects. Call it only if they are `separated`.
  ObjectMap objects_of(const MeasuredImage& image) const;
  // Reads the picture of one channel of an image; absent if the result has none.
  std::optional<ChannelPicture> channel_of(const MeasuredImage& image,
                                           const std::string& channel) const;
};

// Returns the picture's name, key, size and place, without any of the model's answers.
MeasuredImage measured_image_of(const Picture& picture);
Json to_json(const MeasuredImage& image);
MeasuredImage measured_image_from_json(const Json& json, const std::string& what);

// Prepares `folder` for a result. Errc::usage if it has other files, or a result of other `places`.
void begin_result(const std::filesystem::path& folder, const std::vector<std::string>& places);
// What a result keeps of one image with a map: the ending and the content of each file.
using ResultFiles = std::vector<std::pair<std::string, std::string>>;
// Encodes an image's map, picture, table, objects and channels, without writing them. Thread-safe.
ResultFiles files_for_result(const Picture& picture, const LabelImage& map,
                             const ObjectTable& table, const std::optional<ObjectMap>& objects);
// Writes an image's `files` into the folder of `listed`, lists them there, and returns their paths.
std::vector<std::filesystem::path> write_result_files(ShownImages& listed, const Picture& picture,
                                                      const ResultFiles& files);
// Writes the record that completes the result, and removes the files of images that it lacks.
void finish_result(const MeasuredResult& result);

// Reads a result's record. Errc::not_found, or Errc::bad_input if it is unfinished or damaged.
MeasuredResult read_result(const std::filesystem::path& folder);

}  // namespace frag::trainer
