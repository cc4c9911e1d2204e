// SPDX-License-Identifier: Apache-2.0
//
// What the words in names of files and folders suggest. They only add to the evidence of contents.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace frag {

// The folder of a path with its slash: "a/b/" for "a/b/1.png", and "" for "1.png".
inline std::string folder_of_name(const std::string& name) {
  return name.substr(0, name.rfind('/') + 1);
}

// Whether a word or number begins or ends at index `at`, as in "img|Tr|_|01". True at both ends.
bool is_word_border(std::string_view text, std::size_t at);
// Splits into lower-case words and numbers without leading zeros: "a/imgTr_01" gives a, img, tr, 1.
std::vector<std::string> words_of_name(std::string_view text);
// The words of `path` that `other` lacks, joined by blanks.
std::string words_beyond(const std::string& path, const std::string& other);

bool names_mask(const std::string& text);
// Whether `text` has a word like "mask", "label" or "gt". "segmented" or "stroke" may be a class.
bool names_mask_clearly(const std::string& text);
// Whether the name has a word for a specimen, as in "patient_7" and "Slide 01".
bool names_specimen(const std::string& folder);
bool names_preview(const std::string& text);
// Whether `text` has a word for a program's output, such as "predicted" or "overlay".
bool names_result(const std::string& text);
// Whether the name only says that the folder holds images, as "JPEGImages" and "data_part_1" do.
bool names_container(const std::string& folder);
// Whether the name only says that the folder holds things like "figures", "docs" or "results".
bool names_figures(const std::string& folder);

// Drops case, separators and leading zeros, to compare spellings: "p3" for "P-03" and for "p 3".
std::string bare_name(const std::string& name);

}  // namespace frag
