// SPDX-License-Identifier: Apache-2.0
//
// How labels came about, which decides whether a test on them is fair
// (docs/scientists/workbench.md). Values.
#pragma once

#include <array>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

namespace frag {

// Values of the column `how`, which tells how a label came about. Empty: no bias is known.
inline constexpr const char* kChosenImage = "chosen";  // picked by a model or by eye, not at random
inline constexpr const char* kAcceptedProposal = "accepted";
inline constexpr const char* kRandomSample = "sample";  // drawn at random; no proposal was shown
// A prediction that a person has confirmed or corrected. It is used for training, never for tests.
inline constexpr const char* kReviewedPrediction = "reviewed";

struct PastLabel {
  std::string class_name;  // empty: the image is left out
  std::string first;       // its class when a model first learned it; empty if none has
  std::string how;

  bool is_chosen() const { return how == kChosenImage || how == kAcceptedProposal; }
};

// The history of each image's label, by the image's path in a table of labels.
using LabelHistory = std::map<std::string, PastLabel, std::less<>>;

// The columns that say how labels came about, and nothing about the images.
inline constexpr std::array kHistoryColumns{"first",    "how",    "skip",       "content",
                                            "proposed", "margin", "cluster",    "map_x",
                                            "map_y",    "was",    "labelled_by"};

// Reads a table with the columns path and class, and optionally first, how and skip. Skips rows
// without a path, or without any of class, first and skip. Errors as NamedRows; Errc::not_found;
// Errc::bad_input for an unknown `how` and for a path in two rows.
LabelHistory read_label_history(const std::filesystem::path& file);
void write_label_history(const std::filesystem::path& file, const LabelHistory& history);

// Errc::bad_input about `what` unless `how` is "chosen", "accepted", "sample", "reviewed" or empty.
void check_how(const std::string& how, const std::string& what);

// A source's name without its page: "a.tif" for "a.tif#2", "a.tif#0,0,8,8" for "a.tif#2#0,0,8,8".
std::string without_page(std::string_view source);

}  // namespace frag
