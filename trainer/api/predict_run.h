// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain predict` does for every kind of classifier: it opens the images, writes the table
// and tells what was left out.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/progress.h"
#include "trainer/model/predict/picture_files.h"
#include "trainer/model/predict/remark_list.h"

namespace frag::trainer {

inline constexpr const char *kPng = "png", *kOmeTiff = "ome-tiff";
inline constexpr const char *kTiles = "tiles", *kRegions = "regions";

struct PredictArguments {
  std::string weights;
  std::vector<std::string> places;
  std::string output;     // empty: the table goes to standard output
  std::string fragments;  // file to write; empty: none
  std::string maps;       // folder to write to; empty: none
  std::string map_form = kPng;
  std::string outlines;      // as `maps`
  std::string outline_form;  // empty: tiles, or regions of pixels
  std::string angles = "0";
  std::string split;
  double pixel_size = 0;  // micrometres; 0: as the images state
  bool as_cut = false;
  int views = 1;
  int threads = 0;
  std::string device = "auto";
  std::optional<Precision> precision;
  bool skip_bad = false;
  bool json = false;
  std::string channel_files;  // empty: as in training
  std::string group;          // the same
  bool shares = false;
  std::string invitation;
  // Only for a classifier of pixels.
  std::string by_group, points;  // files to write; empty: none
  std::size_t count = 200;
  std::uint64_t seed = 1;
};

class PredictRun {
 public:
  // Both must outlive it.
  PredictRun(const PredictArguments& arguments, const ModelCard& card, bool of_pixels);

  RemarkList& remarks() { return remarks_; }
  // Null unless maps or outlines are wanted.
  PictureFiles* files() { return files_ ? &*files_ : nullptr; }

  // `side_by_side` as for read_ahead().
  void read(bool side_by_side,
            const std::function<void(std::span<const Picture>, Progress&)>& take);
  // If `work` finds the image damaged, that is left out.
  void attempt(const Picture& picture, const std::function<void()>& work);
  void write_row(const std::string& line);

  // Prints `more` with --json, after `images`, and else `summary` if the table went to a file. Then
  // the remarks follow. Throws if images were left out.
  void finish(Json images, const Json& more, const std::string& summary, std::uint64_t done);

 private:
  const PredictArguments& arguments_;
  const ModelCard& card_;
  RemarkList remarks_;
  std::set<std::string> fields_;
  std::vector<std::unique_ptr<PictureSource>> sources_;
  std::optional<AtomicFile> table_;
  std::optional<PictureFiles> files_;
  std::vector<std::pair<std::string, std::string>> left_out_;  // name and reason
};

void predict_pixels(const PredictArguments& arguments);

}  // namespace frag::trainer
