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
#include "trainer/prediction/objects/given_masks.h"
#include "trainer/prediction/resume_cache.h"

namespace frag::trainer {

struct PredictInput {
  std::vector<std::string> places;  // paths of images, folders or datasets; or else `images`
  std::span<const NamedPixels> images;
  std::string weights;                 // a digest of the model's weights
  std::vector<std::string> methods{};  // sentences for the Methods of a study, if one follows
  GivenMasks masks{};                  // with a pattern, they take the place of a model
};

// The settings of a prediction that depend on the kind of model.
struct WayOfPredicting {
  std::string unit;
  std::int64_t side_by_side_up_to = 0;  // images of up to this many pixels get one thread each
  std::int64_t whole_bytes = 0;  // PictureRules::whole_bytes for a model without tiles; else 0
  bool can_resume = true;
  std::string to_shorten{};  // the model's own advice on how to speed up a long prediction
};

// Returns `reason`, with a remedy that only `cut` could follow replaced by advice for a prediction.
Notice for_prediction(Notice reason);

// The kind of the notice with which a withdrawn image is left out.
inline constexpr const char* kWithdrawnImages = "withdrawn_images";

class PredictReader {
 public:
  // Opens the places; the arguments must outlive it. Errc::usage, or errors as open_pictures().
  PredictReader(const ModelCard& card, const PredictInput& input, const PredictOptions& options,
                const WayOfPredicting& way);

  std::size_t files() const;
  bool has_regions() const;
  // Returns the level that is taken for white in 16-bit files; 0 if they are not rescaled.
  std::uint16_t deep_white() const { return deep_white_; }
  std::vector<SkippedImage> ignored() const;

  struct Calls {
    VisitSome take;
    PictureSource::LeftOut left_out;
    std::function<void()> file_done;
    // Called instead of reading an image whose outcome is kept. If it returns false, it is read.
    std::function<bool(const std::string& file_key, const std::string& name)> take_kept;
    // Whether to read the file with that number and size, asked on another thread. Unset: read all.
    std::function<bool(std::size_t file, std::uint64_t bytes)> wants{};
  };
  // Reads the images by read_ahead(), and passes them to `calls`. `kept` may be null.
  void read(ResumeCache* kept, const Calls& calls) const;

  // If an image was withdrawn after this reader had read it, removes it from the outputs written
  // since, and throws Withdrawn.
  void heed_withdrawals() const;

 private:
  const bool side_by_side_, has_region_;
  const RegionRule region_;
  const bool copies_images_;  // into maps, a result or a page of points
  const Marks withdrawn_ = all_recorded_withdrawals();
  mutable std::mutex mutex_;   // guards marks_
  mutable std::string marks_;  // withdrawal marks of the images read, except withdrawn ones
  std::set<std::string> fields_;
  std::uint16_t deep_white_ = 0;
  std::vector<std::unique_ptr<PictureSource>> sources_;
};

}  // namespace frag::trainer
