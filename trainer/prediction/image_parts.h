// SPDX-License-Identifier: Apache-2.0
//
// A model's work on one image, in parts. A part is an address: its number, the image and the
// options decide its result, so any thread or machine can compute it at any time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "trainer/data/parcel.h"
#include "trainer/data/part_result.h"

namespace frag::trainer {

// It changes with the numbers of parts, or the form of their results.
inline constexpr int kVersionOfParts = 1;

// Of one core, for inference.
inline double seconds_of_operations(double multiply_adds) {
  constexpr double kPerSecond = 40e9;
  return multiply_adds / kPerSecond;
}

class ImageParts {
 public:
  ImageParts() = default;
  virtual ~ImageParts() = default;
  ImageParts(const ImageParts&) = delete;
  ImageParts& operator=(const ImageParts&) = delete;

  virtual std::size_t size() const = 0;
  // What its result is kept under.
  virtual std::string name_of(std::size_t part) const { return std::to_string(part); }
  // Of one core, as estimated for a part without even regions.
  virtual double seconds_of(std::size_t part) const = 0;
  // Whether each thread should take parts of its own, instead of helping with one.
  virtual bool go_side_by_side() const { return false; }
  // With `parcel`, the model's work goes there instead, and its answer must be appended.
  virtual ComputedPart compute(std::size_t part, Parcel* parcel) const = 0;

  // False if the parts that were taken make this one needless.
  virtual bool needs(std::size_t /*part*/) const { return true; }
  // Whether its result can do that to others. Such parts come first.
  virtual bool decides(std::size_t /*part*/) const { return false; }
  // For each needed part, in ascending order.
  virtual void take(std::size_t part, const ComputedPart& result) = 0;
  // The share of the work so far that was passed over as even.
  virtual double passed_over() const = 0;
};

// Calls work(i) for each i below `count`: in turn, or `at_once` by side_by_side().
void call_each(std::size_t count, bool at_once, const std::function<void(std::size_t)>& work);
// Lets it take the result of each part that it needs. `result_of` may be called on any thread.
void take_parts(ImageParts& parts, const std::function<ComputedPart(std::size_t)>& result_of);

// A packed model as the two sides of a grid use it. Orders and answers may come from strangers, so
// Errc::bad_input says that one does not fit.
class ParcelModel {
 public:
  ParcelModel() = default;
  virtual ~ParcelModel() = default;
  ParcelModel(const ParcelModel&) = delete;
  ParcelModel& operator=(const ParcelModel&) = delete;

  virtual std::string weights() const = 0;
  // As in a JobSpec. Null if pip workers cannot run it.
  virtual Json calls() = 0;
  // Whether side_by_side() may call answer(), and compute() of its parts.
  virtual bool is_shared() const = 0;

  virtual ComputedPart answer(const Json& order, const Image& pixels) = 0;
  // After this, take() can trust the sizes in the answer.
  virtual void require_whole(const Json& order, const ComputedPart& answer) const = 0;
  // Computes a little of it again, at a place that `choice` picks. Empty if that agrees.
  virtual std::string fault_of(const Json& order, const Image& pixels, const ComputedPart& answer,
                               std::uint64_t choice) = 0;
};

}  // namespace frag::trainer
