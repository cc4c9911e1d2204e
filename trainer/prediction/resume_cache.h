// SPDX-License-Identifier: Apache-2.0
//
// Stores a prediction's work so that it can resume: the results of parts, then the outcome of each
// image. Each key covers all that decides its value, so nothing stale is ever found. Thread-safe.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "libfrag/fetch/kept_results.h"
#include "libfrag/fetch/private_folder.h"
#include "trainer/prediction/outcome.h"

namespace frag::trainer {

// Returns a key for a set of paths, which does not depend on their order or spelling.
std::string key_of_places(const std::vector<std::string>& places);

// Returns the ".partial" folder for kept work, next to an output table or within an output folder:
// one that has work on `places` already, or else the first output's. Empty if no output is an
// ordinary file or folder. Predictions of other places may share a folder of maps.
std::filesystem::path folder_to_resume(const PredictOptions& options,
                                       const std::vector<std::string>& places = {});

class ResumeCache {
 public:
  // `model` identifies the weights and how they compute. If folder_to_resume() is empty, the
  // results last only as long as this object.
  ResumeCache(const Json& model, const PredictOptions& options,
              const std::vector<std::string>& places);

  KeptResults& results() { return results_; }
  const std::string& key() const { return of_parts_; }

  struct File {
    std::string key, marks;
  };
  // Returns a key for the contents of an image's files and `region`, and their withdrawal marks.
  File identify(const PictureOrigin& origin, const std::filesystem::path& region);

  std::string key_of(const Picture& picture, const std::string& part) const;
  std::optional<ComputedPart> part(const std::string& key) const;
  void keep(const std::string& key, const std::string& marks, const ComputedPart& result);

  bool has_outcome(const std::string& file_key, const std::string& name) const;
  std::optional<ImageOutcome> outcome(const std::string& file_key, const std::string& name) const;
  // Stores an image's outcome. Its parts stay too, since they do not depend on how paths are typed.
  void keep(const Picture& picture, const ImageOutcome& outcome);

 private:
  std::string digest_of(const std::filesystem::path& file);

  std::string of_parts_;
  const std::string of_outcomes_, of_places_;
  const bool keeps_outcomes_;
  std::optional<PrivateFolder> private_;
  KeptResults results_;
  std::once_flag signed_;
};

}  // namespace frag::trainer
