// SPDX-License-Identifier: Apache-2.0
//
// The TaskMeasures of a class per pixel: the overlap of maps and labels, and the error of the area
// fractions (docs/reference/pixels.md).
#pragma once

#include "trainer/evaluation/verdict/measures.h"

namespace frag::trainer::of_pixels {

extern const TaskMeasures kMeasures;

// Maps with a lower mean IoU are graded as weak.
inline constexpr double kGoodIou = 0.7;

// Whether the tested labels have two classes or more. If not, a map of one class would pass.
bool tells_classes_apart(const Verdict& verdict);
// Names the classes that the mean IoU leaves out, as "the class pore"; empty if all count.
std::string omitted_text(const Verdict& verdict);
// The table of results with a row per class, header first. Empty if no image was tested.
std::vector<std::vector<std::string>> class_rows(const Verdict& verdict);
// The table of each class's errors in number and size of regions, header first; empty if untested.
std::vector<std::vector<std::string>> size_rows(const Verdict& verdict);
inline constexpr const char* kCaptionOfSizes =
    "How the number and the sizes of regions in the maps differ from the masks";

std::string sentence_on_learning(const LearnedOn& more);

// These implement the members of TaskMeasures with the same names; measures.h describes them.
std::vector<std::string> sentences(const Verdict& verdict);
std::vector<std::string> short_sentences(const Verdict& verdict);
std::vector<std::string> details(const Verdict& verdict);
Json keys(const Verdict& verdict);
Verdict read(const Json& figures, const std::vector<std::string>& classes, const std::string& what);
std::string table(const Trial& trial, const Verdict& verdict);

}  // namespace frag::trainer::of_pixels
