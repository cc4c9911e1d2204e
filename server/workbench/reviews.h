// SPDX-License-Identifier: Apache-2.0
//
// Predictions that a person has confirmed or corrected, in reviewed.csv. The next training learns
// from them, but does not test on them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/labels/label_history.h"
#include "server/workbench/project.h"

namespace frag::workbench {

inline constexpr const char* kReviewTable = "reviewed.csv";
// A table of labels cannot name files outside its folder. So for training, this folder of the work
// folder links to all images, and its subfolder kReviewedImages to the reviewed ones.
inline constexpr const char *kJoinedImages = "joined", *kReviewedImages = "reviewed predictions";

// Fills `joined` anew with links to all in `images`. Errc::bad_input if one is named `reserved`.
void link_images(const std::filesystem::path& images, const std::filesystem::path& joined,
                 const char* reserved);

// By the names of a result's images: the `class` that a person has given, and `by` whom.
Json list_reviews(Project& project, int result);
// The table of a result. If it has reviews, the column `reviewed` has their classes, and
// `final_class` has these or else the predictions.
std::string table_with_reviews(Project& project, int result);
// `reviews` is a list of {"image", "class"}; a class of null takes one back. All or none. HttpError
// 400 unless the result is for whole files, and has these images. A class must be one of the
// model or of an earlier review, unless the review has "new": true.
void review_predictions(Project& project, int result, const Json& reviews,
                        const std::string& person);
void rename_in_reviews(Project& project, const std::string& from, const std::string& to);
bool has_reviews_of(Project& project, const std::string& class_name);
// Changes whenever the reviews do; empty if there are none.
std::string digest_of_reviews(Project& project);
// About those whose file is gone or has changed.
std::vector<std::string> notes_on_reviews(Project& project);
void remove_reviews_without_file(Project& project);

// Gives their classes to the entries that have none to learn, and adds entries for other images.
// Returns the folder in which the names of `scan` then lie, and adds the reviews to `history`.
std::filesystem::path apply_reviews(Project& project, const Settings& settings, SourceScan& scan,
                                    LabelHistory& history);

}  // namespace frag::workbench
