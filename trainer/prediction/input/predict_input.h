// SPDX-License-Identifier: Apache-2.0
//
// Reads the images of a prediction as its options say, each with its region and its key.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/user_record.h"
#include "trainer/prediction/input/read_ahead.h"
#include "trainer/prediction/input/region.h"
#include "trainer/prediction/kept_work.h"
#include "trainer/prediction/objects/given_masks.h"

namespace frag::trainer {

struct PredictInput {
  std::vector<std::string> places;  // either of these two
  std::span<const NamedPixels> images;
  std::string weights;                 // a digest of them
  std::vector<std::string> methods{};  // as in MeasuredResult, if one is written
  GivenMasks masks{};                  // with a pattern, they take the place of a model
};

// What a task says of its predictions.
struct WayOfPredicting {
  std::string unit;
  std::int64_t side_by_side_up_to = 0;  // pixels of images that threads take one each
  std::int64_t whole_bytes = 0;  // as in PictureRules, for a model that takes no tiles; else 0
  bool can_resume = true;
  std::string to_shorten{};  // advice of its own for a long prediction
};

// The same reason, with a remedy that a prediction has.
Notice for_prediction(Notice reason);

// The kind of the notice with which a withdrawn image is left out.
inline constexpr const char* kWithdrawnImages = "withdrawn_images";

class PredictReader {
 public:
  // All must outlive it. Errors as open_pictures(); Errc::usage for an invalid option.
  PredictReader(const ModelCard& card, const PredictInput& input, const PredictOptions& options,
                const WayOfPredicting& way);

  std::size_t files() const;
  bool has_regions() const;
  std::uint16_t deep_white() const { return deep_white_; }  // as in PictureRules
  std::vector<SkippedImage> ignored() const;

  struct Calls {
    VisitSome take;
    PictureSource::LeftOut left_out;
    std::function<void()> file_done;
    // For an image whose outcome is kept. If it returns false, the image is read all the same.
    std::function<bool(const std::string& file_key, const std::string& name)> take_kept;
    // Whether to read the file with that number and size; on another thread. Empty: all.
    std::function<bool(std::size_t file, std::uint64_t bytes)> wants{};
  };
  // As read_ahead(). `kept` may be null.
  void read(KeptWork* kept, const Calls& calls) const;

  // If an image that it has read was withdrawn meanwhile, this withdraws it again from what was
  // written since, and throws Withdrawn.
  void heed_withdrawals() const;

 private:
  const bool side_by_side_, has_region_;
  const RegionRule region_;
  const bool copies_images_;  // into maps, a result or a page of points
  const Marks withdrawn_ = all_recorded_withdrawals();
  mutable std::mutex mutex_;   // guards marks_
  mutable std::string marks_;  // of the images so far, unless they were withdrawn before
  std::set<std::string> fields_;
  std::uint16_t deep_white_ = 0;
  std::vector<std::unique_ptr<PictureSource>> sources_;
};

}  // namespace frag::trainer
