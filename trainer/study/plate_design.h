// SPDX-License-Identifier: Apache-2.0
//
// Assigns images to specimens and conditions by a plate map and the wells and times in their names.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Sets each image's specimen and condition from the study's plate map, and returns the factors'
// titles. Absent, changing nothing, without such a map or wells in the names. With several times,
// it sets `options.paired`. Errors as read_plate_map(), and for an unclear well or plate.
std::optional<std::vector<std::string>> assign_wells(std::vector<StudyImage>& images,
                                                     StudyOptions& options);

}  // namespace frag::trainer::studies
