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
  // All arguments must outlive it.
  LabelSurvey(const std::filesystem::path& folder, const std::vector<std::string>& files,
              const std::vector<std::string>& images, const AskedRecipe& asked,
              const LabelScope& scope);

  // The keys that the masks or outlines of the scope's `labels` need.
  FolderSurvey complete_stated() const;
  // The same as answers to a question; none if they do not work.
  std::vector<Proposal> readings_of_stated() const;

  // Those of the images that are masks, sorted.
  std::vector<std::string> search();
  // After search(). If the folders are the classes, it has no proposal and no problem.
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
  std::vector<std::string> images_;  // without further channels, and the maps of predict
  std::vector<LabelSource> sources_;
  std::vector<LabelSource> unread_;  // those with a problem
};

}  // namespace frag
