// SPDX-License-Identifier: Apache-2.0
//
// Decides what a study may pool, once its images have their specimens. Each function logs what it
// changes, and throws a question as Errc::bad_input if only the user knows the answer.
#pragma once

#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Returns a key that is equal for copies and repeated measurements of an image. It includes the
// name of a field that shows only one class, since such fields may be equal without being copies.
std::string identity_of(const StudyImage& image);

// Throws a question if images lack masks, are pages of stacks, or have specimens of one name in
// several results, unless the options settle it. Renames such specimens if they are different.
void ask_about_pooling(std::vector<StudyImage>& images, const Study& study);

// Leaves out images whose pixels are at least three times as wide as their specimen's median.
void leave_out_overviews(std::vector<StudyImage>& images);

// Merges specimens of a condition whose images are copies or overlap. Across conditions, it warns.
void join_copied_specimens(std::vector<StudyImage>& images, const Study& study);

void name_training_images(const std::vector<StudyImage>& images);

}  // namespace frag::trainer::studies
