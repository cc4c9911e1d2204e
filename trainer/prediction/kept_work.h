// SPDX-License-Identifier: Apache-2.0
//
// What a prediction keeps of its work: the results of parts, and then the outcome of each image.
// The key of each has all that decides it, so nothing stale is ever found. Thread-safe.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "libfrag/fetch/kept_results.h"
#include "libfrag/fetch/private_folder.h"
#include "trainer/prediction/outcome.h"

namespace frag::trainer {

// The same for equal places, however they are spelt.
std::string key_of_places(const std::vector<std::string>& places);

// Beside an output that is an ordinary file or folder: one that has work on these `places` already,
// or else the first. Empty if there is none. Predictions of other places may share a folder of
// maps.
std::filesystem::path folder_to_resume(const PredictOptions& options,
                                       const std::vector<std::string>& places = {});

class KeptWork {
 public:
  // `model` says which it is, and how it computes. Without a folder to resume, the results last as
  // long as this object.
  KeptWork(const Json& model, const PredictOptions& options,
           const std::vector<std::string>& places);

  KeptResults& results() { return results_; }
  const std::string& key() const { return of_parts_; }

  struct File {
    std::string key, marks;
  };
  // By its content, and by that of its file of a region.
  File identify(const PictureOrigin& origin, const std::filesystem::path& region);

  std::string key_of(const Picture& picture, const std::string& part) const;
  std::optional<ComputedPart> part(const std::string& key) const;
  void keep(const std::string& key, const std::string& marks, const ComputedPart& result);

  bool has_outcome(const std::string& file_key, const std::string& name) const;
  std::optional<ImageOutcome> outcome(const std::string& file_key, const std::string& name) const;
  // Its parts stay: the outcome has names and paths as they were typed, and they do not.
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
