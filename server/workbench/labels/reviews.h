// SPDX-License-Identifier: Apache-2.0
//
// The classes that a person has given to the images of results. An image has its label, if the
// training has one, and otherwise perhaps a review in reviewed.csv: a prediction that was confirmed
// or corrected. The next training learns from reviews, but does not test on them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/labels/label_history.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kReviewTable = "reviewed.csv";
// A table of labels cannot name files outside its folder. So for training, this folder of the work
// folder links to all images, and its subfolder kReviewedImages to the reviewed ones.
inline constexpr const char *kJoinedImages = "joined", *kReviewedImages = "reviewed predictions";

// Fills `joined` anew with links to all in `images`. Errc::bad_input if one is named `reserved`.
void link_images(const std::filesystem::path& images, const std::filesystem::path& joined,
                 const char* reserved);

// Whether a result has a class for each whole file, which was read as a training would read it.
bool can_review(const Project& project, int result);
// By the names of a result's images: the `class` that a person has given, `by` whom, and `is_label`
// if it is a label. A dropped file has the class of its copy. Empty unless can_review().
Json list_reviews(Project& project, int result);
// `reviews` is a list of {"image", "class"}; a class of null takes a review back. For an image with
// a label, it corrects that. HttpError 409 unless can_review(), and 400 unless the result has these
// images; nothing changes then. A class must be one of the model or of a person, unless the review
// has "new": true.
void review_predictions(Project& project, int result, const Json& reviews,
                        const std::string& person);

// All reviews, also those whose result is gone: the `path` that identifies each, its `class`, and
// its `file` in an `upload` or a `folder`.
Json list_all_reviews(Project& project);
void remove_review(Project& project, const std::string& path);
// Also those of dropped copies. `images` are names below the root.
void remove_reviews_of(Project& project, const std::vector<std::string>& images);
void rename_in_reviews(Project& project, const std::string& from, const std::string& to);
bool has_reviews_of(Project& project, const std::string& class_name);
bool has_reviews_in_upload(Project& project, int upload);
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
