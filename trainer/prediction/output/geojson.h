// SPDX-License-Identifier: Apache-2.0
//
// Predictions as GeoJSON (RFC 7946) with QuPath's properties, so that they can be seen on the
// slide.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "trainer/prediction/objects/object_table.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer {

enum class OutlineForm {
  tiles,    // the area nearest to each fragment's centre, with all probabilities
  regions,  // neighbouring fragments of one class together, with their mean probability
};

// Outlines in pixels of the file at full resolution, with their class and its colour. Only the
// first angle is used. Errc::usage for regions if it is not 0, and without a footprint.
std::string geojson_of(const Picture& picture, const PicturePrediction& prediction,
                       const ModelCard& card, OutlineForm form);

// The regions of a map of pixels, along their edges. A map of over kMostOutlinedPixels is reduced
// first.
inline constexpr std::int64_t kMostOutlinedPixels = std::int64_t{1} << 23;
std::string geojson_of(const Picture& picture, const LabelImage& labels, const ModelCard& card);

// Each object as a detection, which is named by its number and has its row of the table.
void write_geojson(const std::filesystem::path& file, const Picture& picture,
                   const ObjectMap& objects, const ObjectTable& table, const ModelCard& card);

}  // namespace frag::trainer
