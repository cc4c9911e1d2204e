// SPDX-License-Identifier: Apache-2.0
//
// Weighs the names of folders against the other signs of classes that a folder has: masks, outlines
// and tables. docs/reference/survey.md states the rules. An object belongs to one thread.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/ingest/survey/label_source.h"
#include "libfrag/ingest/survey/label_weighing.h"
#include "libfrag/ingest/survey/survey_terms.h"

namespace frag {

class LabelSurvey {
 public:
  // `files` are all files of the folder, and `images` those that can be sources; both are sorted.
  // All arguments must outlive this object.
  LabelSurvey(const std::filesystem::path& folder, const std::vector<std::string>& files,
              const std::vector<std::string>& images, const AskedRecipe& asked,
              const LabelScope& scope);

  // Proposes the further keys, such as `values`, that the stated masks or annotations need.
  FolderSurvey complete_stated() const;
  // The stated `labels` as answers to a question, with the keys they need; none if unusable.
  std::vector<Proposal> readings_of_stated() const;

  // Searches for masks, annotations and tables. Returns the images that are masks, sorted.
  std::vector<std::string> search();
  // Chooses between `folders` and the labels that search() has found: returns proposals, or a
  // problem with its readings. Both are empty if the folders are the classes.
  FolderSurvey weigh(const FolderClasses& folders);

 private:
  LabelSource stated_source() const;
  std::vector<std::string> masks_beside() const;
  std::vector<LabelSource> rivals() const;
  FolderSurvey complete(const LabelSource& source) const;
  std::vector<Proposal> readings_of(const LabelSource& source, std::string& problem) const;
  Proposal reading_of(const LabelSource& source) const;
  std::vector<std::string> channel_marks(const LabelSource& source) const;
  std::vector<std::string> with_channels(const std::vector<std::string>& kept,
                                         const std::vector<std::string>& marks) const;
  FolderSurvey without_sources(const FolderClasses& folders) const;

  const std::filesystem::path& folder_;
  const std::vector<std::string>&files_, &all_;
  const AskedRecipe& asked_;
  const LabelScope& scope_;
  const Recipe recipe_;
  std::vector<std::string> images_;  // without further channels of a field and outputs of predict
  std::vector<LabelSource> sources_;
  std::vector<LabelSource> unread_;  // labels that were found but cannot be used
};

}  // namespace frag
