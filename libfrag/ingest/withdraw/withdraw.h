// SPDX-License-Identifier: Apache-2.0
//
// Withdraws images from a dataset: their pixels and names leave it and its earlier versions, and
// later cuts skip them. The user's own files are never touched.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "libfrag/dataset/versions.h"

namespace frag {

struct WithdrawnSource {
  std::string name;  // the original one if the dataset is anonymous
  std::string split;
  bool is_earlier = false;  // only an earlier version of the dataset has it
};

struct ModelUse {
  std::filesystem::path model;
  // The withdrawn sources that the model has learned, that only chose its epoch, decay or
  // temperature, and whose use cannot be determined.
  std::vector<std::string> trained{}, validated{}, unknown{};
  std::string doubt{};  // why the use of some sources, or of all, cannot be determined
};

struct Withdrawal {
  std::string before, id;  // the dataset's old and new id; equal after a dry run
  std::vector<WithdrawnSource> sources;
  std::vector<std::string> ended;  // the ids of the local versions that hold withdrawn sources
  std::vector<ModelUse> models;    // one for each of WithdrawOptions::models
  // The withdrawal marks of all images ever withdrawn from the dataset, and of their original
  // files.
  Marks marks;
  std::vector<std::string> notes;  // warnings about what may remain of the images, and side effects
};

struct WithdrawOptions {
  std::filesystem::path dataset;
  std::vector<std::string> groups;
  std::vector<std::string> images;  // names of files, their folders, or sources
  // The folder of images, if given. Its table or paths then define `groups`, even merged ones.
  std::filesystem::path folder{};
  std::vector<std::filesystem::path> models{};  // to check for the use of these sources; only read
  bool dry_run = false;                         // writes nothing
  // Called once the sources are known, before anything changes.
  std::function<void(const Withdrawal&)> show{};
};

// Removes the named sources, their exact copies, and those of recorded_withdrawals(). The dataset
// changes in one step; if the deleting after it is interrupted, the next withdraw() or update()
// finishes it. Errc::not_found if no version has one of the names; Errc::usage if a stored file
// also has sources that are not named, or if no source would remain; other errors as update().
Withdrawal withdraw(const WithdrawOptions& options);

}  // namespace frag
