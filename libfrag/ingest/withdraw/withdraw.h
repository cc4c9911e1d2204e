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
  bool is_earlier = false;  // only an earlier version has it
};

struct ModelUse {
  std::filesystem::path model;
  // Names of withdrawn sources. `validated` ones only chose an epoch, a decay or the temperature.
  std::vector<std::string> trained{}, validated{}, unknown{};
  std::string doubt{};  // why some are unknown, or why nothing can be told
};

struct Withdrawal {
  std::string before, id;  // of the dataset; equal after a dry run
  std::vector<WithdrawnSource> sources;
  std::vector<std::string> ended;  // the ids of the versions here that hold them
  std::vector<ModelUse> models;    // in the order of the options
  // Of all images that are withdrawn from the dataset, now and before, and of the files that they
  // were stripped from.
  Marks marks;
  std::vector<std::string> notes;  // what may remain of them in this dataset
};

struct WithdrawOptions {
  std::filesystem::path dataset;
  std::vector<std::string> groups;
  std::vector<std::string> images;  // names of files, their folders, or sources
  // Of the images. Its table or paths then say which are of `groups`, whatever was joined since.
  std::filesystem::path folder{};
  std::vector<std::filesystem::path> models{};  // as for seen_by_model(); only read
  bool dry_run = false;                         // writes nothing
  // Called once the sources are known, before anything changes.
  std::function<void(const Withdrawal&)> show{};
};

// Sources with the same pixels as a named one leave too, and those of recorded_withdrawals(), which
// need no names. The dataset changes in one step; if the
// deleting after it is interrupted, the next withdraw() or update() finishes it.
//
// Errc::not_found if no version has one of the names; Errc::usage if a stored file also has sources
// that are not named, or if no source would remain; other errors as update().
Withdrawal withdraw(const WithdrawOptions& options);

}  // namespace frag
