// SPDX-License-Identifier: Apache-2.0
//
// The files of one evaluation of a study. They get their names only when all are complete, and an
// earlier evaluation that differs moves aside as a whole. So the folder holds one evaluation, or is
// marked as unfinished. Hold the lock of the folder. All functions throw Errc::io.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <string_view>

#include "libfrag/fetch/shown_images.h"

namespace frag::trainer::studies {

// The study's record. Its key "files" lists the other files; without "images", it is unfinished.
inline constexpr const char* kStudyRecord = "study.json";
inline constexpr const char *kStudyPage = "report.html", *kStudyFigure = "figure.png";

class EvaluationFiles {
 public:
  explicit EvaluationFiles(std::filesystem::path folder) : folder_(std::move(folder)) {}
  // Removes the files that have not been committed.
  ~EvaluationFiles();
  EvaluationFiles(const EvaluationFiles&) = delete;
  EvaluationFiles& operator=(const EvaluationFiles&) = delete;

  // Registers the images' withdrawal marks. Call it before the page and the figure are written.
  void show(const std::string& marks);

  // Adds a file to the evaluation, and returns the path at which to write it.
  std::filesystem::path add(const std::string& name);
  void write(const std::string& name, std::string_view bytes);

  // Moves a differing earlier evaluation aside, and renames the files, which include kStudyRecord.
  void commit();

 private:
  std::filesystem::path unfinished(const std::string& name) const;
  void clear_earlier_evaluation();

  const std::filesystem::path folder_;
  ShownImages shown_{PlaceKind::study, folder_};
  std::string marks_;
  std::set<std::string> names_;
};

}  // namespace frag::trainer::studies
