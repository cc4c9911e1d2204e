// SPDX-License-Identifier: Apache-2.0
//
// Reviews, in reviewed.csv: the predictions that a person has confirmed or corrected. An image that
// has a training label keeps that instead of a review. The next training learns from reviews, but
// does not test on them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/labels/label_history.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kReviewTable = "reviewed.csv";
// A table of labels cannot name files outside its folder. So for training, kJoinedImages in the
// work folder links to all images, and its subfolder kReviewedImages to the reviewed ones.
inline constexpr const char *kJoinedImages = "joined", *kReviewedImages = "reviewed predictions";

// Refills `joined` with a link to each entry of `images`. Errc::bad_input if one is `reserved`.
void link_images(const std::filesystem::path& images, const std::filesystem::path& joined,
                 const char* reserved);

// Whether a result can be reviewed: it has one class per whole image, read as a training reads it.
bool can_review(const Project& project, int result);
// Returns, by image name, the `class` that a person has given, `by` whom, and `is_label` for a
// training label. An uploaded file has the class of its identical copy. Empty unless can_review().
Json list_reviews(Project& project, int result);
// Stores `reviews`, a list of {"image", "class"}; a null class takes a review back. For an image
// with a training label, it corrects the label. A class must be known, unless the review has "new":
// true. HttpError 409 unless can_review(), and 400 for an unknown image; nothing changes then.
void review_predictions(Project& project, int result, const Json& reviews,
                        const std::string& person);

// Lists all reviews, also those whose result is gone: the `path` that identifies each, its `class`,
// and its `file` in an `upload` or a `folder`.
Json list_all_reviews(Project& project);
void remove_review(Project& project, const std::string& path);
// Deletes the reviews of `images`, which are names below the root, and of their uploaded copies.
void remove_reviews_of(Project& project, const std::vector<std::string>& images);
void rename_in_reviews(Project& project, const std::string& from, const std::string& to);
bool has_reviews_of(Project& project, const std::string& class_name);
bool has_reviews_in_upload(Project& project, int upload);
// Returns a digest that changes whenever the reviews do; empty if there are no reviews.
std::string digest_of_reviews(Project& project);
// Returns a message about the reviews whose file is gone or has changed; empty if there are none.
std::vector<std::string> notes_on_reviews(Project& project);
void remove_reviews_without_file(Project& project);

// Adds the reviews to `scan` and `history`: an entry without a class to learn gets the reviewed
// one, and other reviewed images become new entries. Returns the base folder of the names.
std::filesystem::path apply_reviews(Project& project, const Settings& settings, SourceScan& scan,
                                    LabelHistory& history);

}  // namespace frag::workbench
